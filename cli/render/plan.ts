import { describeClaims } from '../../domain/state/machine-data.ts';
import type { ClusterPlan } from '../../domain/plan/cluster-plan.ts';
import type { ProjectedStep } from '../../domain/plan/project-step.ts';
import { describeMembership } from '../../domain/quorum/membership.ts';
import type { StepKind } from '../../domain/state/step.ts';
import type { DataLossFlags } from '../flags.ts';
import type { Colors } from '../terminal.ts';
import { countEqualRows, type CountedRow } from './equal-rows.ts';
import { asTyped } from './next.ts';
import { counted, paintLines, segment, type Line, type Style } from './text.ts';
import { renderTree, type TreeNode } from './tree.ts';

/**
 * Formats a plan: the changes, then each step with its reason and any effect on etcd's quorum. Identical steps are shown as a count unless
 * `wide` is set.
 */
export function renderPlan(
  plan: ClusterPlan,
  colors: Colors,
  { wide = false, allowDataLoss }: { readonly wide?: boolean } & DataLossFlags = {},
): string {
  const blocks: readonly (readonly Line[])[] = [
    [headline(plan)],
    (plan.drift ?? []).flatMap(({ subject, reasons, next }) => [
      [segment(`  ! ${subject}: ${reasons.join('; ')}`, 'yellow')],
      ...next.map((command) => [segment(`      ${asTyped(command)}`)]),
    ]),
    plan.changes.map((change) => [segment('  ~ ', 'yellow'), segment(change)]),
    stepLines(plan.steps, wide),
    plan.order === undefined ? [] : [[segment(`  plan ${plan.order.hash}`, 'dim')]],
    (plan.waits ?? []).map(({ subject, reasons }) => [segment(`  ○ ${subject} first waits: ${reasons.join('; ')}`, 'dim')]),
    [...(plan.gates ?? []), ...(plan.holds ?? [])].map((gate) => [segment(`  ○ ${gate}`, 'yellow')]),
    dataLines(plan, allowDataLoss === true),
    plan.waiting.map(({ subject, reasons }) => [segment(`  ○ ${subject} waits: ${reasons.join('; ')}`, 'yellow')]),
  ];
  return paintLines(blocks.flat(), colors);
}

function dataLines({ data = [] }: ClusterPlan, isAgreed: boolean): readonly Line[] {
  const lines = data.map(({ machine, claims, gone }): Line => {
    const named = describeClaims(claims, claims.length);
    if (isAgreed) return [segment(`  ! ${machine} is deleted with the data of ${named}`, 'red')];
    const fate =
      gone === true ? `is gone with the data of ${named}` : `holds the data of ${named}: its removal waits until that is moved or deleted`;
    return [segment(`  ○ ${machine} ${fate}`, 'yellow')];
  });
  return lines.length === 0 || isAgreed
    ? lines
    : [...lines, [segment('    To give this data up and start with empty volumes: --allow-data-loss')]];
}

function headline({ cluster, action, reasons, steps, waiting, drift = [] }: ClusterPlan): Line {
  const name = segment(`Cluster/${cluster}`, 'bold');
  const count = counted(steps.length, 'step');
  switch (action) {
    case 'create':
      return [name, segment(` would be created in ${count}:`)];
    case 'change':
      if (steps.length > 0) return [name, segment(` would change in ${count}:`)];
      return [name, segment(waiting.length > 0 ? ' would change, and wait:' : ' would change only in its stored specification:')];
    case 'resume':
      return [name, segment(` would continue (${reasons.join('; ')}) in ${count}:`)];
    case 'attach':
      return [name, segment(`: ${reasons.join('; ')}`)];
    case 'unchanged':
      return drift.length === 0
        ? [name, segment(' is up to date: nothing to do', 'green')]
        : [name, segment(' has an unchanged specification, but parts of it are missing:')];
    case 'refuse':
      return [name, segment(` would be refused:\n  ${reasons.join('\n  ')}`, 'red')];
  }
}

const marks: Readonly<Record<StepKind, { readonly mark: string; readonly style: Style; readonly verb: string }>> = {
  EnsureInfrastructure: { mark: '+', style: 'green', verb: 'prepare network, endpoint and keys' },
  ProvisionMachine: { mark: '+', style: 'green', verb: 'provision' },
  InitControlPlane: { mark: '+', style: 'green', verb: 'kubeadm init' },
  PrepareControlPlane: { mark: '+', style: 'green', verb: 'prepare to join the control plane' },
  JoinControlPlane: { mark: '+', style: 'green', verb: 'join the control plane' },
  JoinWorker: { mark: '+', style: 'green', verb: 'join' },
  InstallAddons: { mark: '+', style: 'green', verb: 'apply the add-ons' },
  AwaitResourceSets: { mark: '~', style: 'yellow', verb: 'wait for the workloads of ClusterResourceSets' },
  InstallRelease: { mark: '+', style: 'green', verb: 'install or upgrade the Helm release' },
  UninstallRelease: { mark: '-', style: 'red', verb: 'uninstall the Helm release, with its volumes' },
  StopControlPlane: { mark: '-', style: 'red', verb: 'stop the remains of the old control plane' },
  RestoreControlPlane: { mark: '+', style: 'green', verb: 'restore the control plane from the backup' },
  TakeBackup: { mark: '+', style: 'green', verb: 'take a backup' },
  UploadConfig: { mark: '~', style: 'yellow', verb: "upload kubeadm's configuration" },
  UpgradeMachine: { mark: '~', style: 'yellow', verb: 'upgrade in place' },
  UpgradeAddons: { mark: '~', style: 'yellow', verb: 'upgrade CoreDNS, kube-proxy and flannel' },
  UpdateNodes: { mark: '~', style: 'yellow', verb: 'bring labels and taints of Nodes up to date' },
  ConfigureDetector: { mark: '~', style: 'yellow', verb: 'install or remove node-problem-detector on Machines' },
  ConfigureEgress: { mark: '~', style: 'yellow', verb: 'set the proxy and registries on Machines, and restart containerd' },
  ConfigureLogin: { mark: '~', style: 'yellow', verb: 'set the login by OIDC; API servers that had none restart, one at a time' },
  RotateSecretsKey: { mark: '~', style: 'yellow', verb: 'rotate the key that encrypts Secrets, and rewrite all Secrets' },
  RemoveMachine: { mark: '-', style: 'red', verb: 'remove' },
  UncordonNode: { mark: '~', style: 'yellow', verb: 'uncordon its Node' },
  RestartMachine: { mark: '~', style: 'yellow', verb: 'restart' },
  PatchMachine: { mark: '~', style: 'yellow', verb: 'if it has updates: drain, update, reboot if required, uncordon' },
  UpdateImage: { mark: '~', style: 'yellow', verb: 'drain, boot the new image once, keep it if the Node is Ready' },
  RenewCertificates: { mark: '~', style: 'yellow', verb: "renew the control plane's certificates" },
  DefragmentEtcd: { mark: '~', style: 'yellow', verb: 'compact and defragment etcd' },
  RemoveEtcdMember: { mark: '-', style: 'red', verb: 'remove an etcd member without a Machine' },
  DeleteCluster: { mark: '-', style: 'red', verb: 'delete everything' },
};

function stepLines(steps: readonly ProjectedStep[], wide: boolean): readonly Line[] {
  const rows = wide ? steps.map((step) => stepRow(step)) : countEqualRows(steps.map(countedStep));
  return renderTree(rows).map((line) => [segment('  '), ...line]);
}

function countedStep(step: ProjectedStep): CountedRow {
  const same = JSON.stringify({ ...step, machine: undefined, round: undefined });
  const ofMany = (count: number): TreeNode => stepRow({ ...step, machine: `${count} Machines of ${step.owner}` });
  return { row: stepRow(step), ofMany, ...(step.machine === undefined ? {} : { equalBy: same }) };
}

function stepRow(step: ProjectedStep): TreeNode {
  const { mark, style, verb } = marks[step.kind];
  const { quorum } = step;
  return {
    cells: [
      segment(`${mark} ${step.machine ?? step.release ?? 'cluster'}`, style),
      segment(verb),
      segment(quorum === undefined ? '' : describeChange(quorum)),
      segment(step.reasons.join('; '), 'dim'),
    ],
    children: [],
  };
}

/** Formats etcd's membership before and after a planned step; only the membership after it if the step creates the first member. */
function describeChange({ before, after }: NonNullable<ProjectedStep['quorum']>): string {
  return before.voters === 0 ? describeMembership(after) : `${describeMembership(before)} → ${describeMembership(after)}`;
}
