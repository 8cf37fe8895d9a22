import { existsSync } from 'node:fs';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { abilitiesOf } from '../../api/provider-abilities.ts';
import { providerOf } from '../../api/provider-name.ts';
import type { ParsedManifest } from '../../api/read/parse-manifest.ts';
import { currentCaller } from '../../client/actor.ts';
import { sealSecrets } from '../../client/change/seal-secrets.ts';
import { sendApply } from '../../client/change/send-apply.ts';
import { startSimulatorFor } from '../../client/change/start-simulator.ts';
import { ConflictError } from '../../client/errors.ts';
import { planInventory, describeComing } from '../../client/hosts/plan-inventory.ts';
import { shellWord } from '../../client/shell-word.ts';
import { findCluster } from '../../client/temporal/clusters.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { toolPath } from '../../config/tool-paths.mjs';
import { type ApplyRequest, specificationHash } from '../../domain/commands/apply.ts';
import type { CommandAccepted } from '../../domain/commands/command.ts';
import { hasChanges, hasDrifted, type ClusterPlan } from '../../domain/plan/cluster-plan.ts';
import { confirmOrRefuse } from '../confirm.ts';
import { exitCodeOf } from '../exit-codes.ts';
import type { ApplyFlags, ConfirmedApplyFlags } from '../flags.ts';
import { terminalDialog } from '../hosts/terminal-dialog.ts';
import { renderNext } from '../render/next.ts';
import { renderInventoryChanges, renderPlan } from '../render/plan.ts';
import { colorsFor, writeStory, writeSuccess } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';
import { followAnswer, followOthers } from './carry-out.ts';
import { requestPlan, agreeToLose } from './change-after-plan.ts';
import { awaitFirstBackup } from '../backup/first-backup.ts';
import { needsBackups } from '../../domain/backup/wanted-schedule.ts';
import { hashOfApply } from './show-plan.ts';
import { planSettling } from './settle-installation.ts';
import { heedOtherFleets } from '../fleet/other-fleets.ts';
import { listPlannedHosts } from '../../domain/commands/planned-hosts.ts';

/** Safety fields of an apply request: the revision and plan that the user saw, and whether --force was given. */
type ChangeRequest = Pick<ApplyRequest, 'force' | 'seenRevision' | 'seenSpecification' | 'plan' | 'mayLose' | 'hosts'>;

/** The cluster workflow's answer to an apply; undefined if the user declined the plan. */
export type Applied = CommandAccepted | undefined;

/**
 * Prints the plan for a manifest, asks for confirmation, applies the manifest and shows the progress.
 * @throws UsageError if confirmation is needed but there is no terminal and no --yes
 */
export async function applyAfterPlan(manifest: ParsedManifest, flags: ConfirmedApplyFlags, source: string): Promise<Applied> {
  const { cluster: desired } = manifest;
  return withTemporal(async (session) => {
    const inventory = await planInventory(session, [manifest], source, terminalDialog());
    await startSimulatorFor(session, desired);
    const sealed = await sealSecrets(session, desired);
    const force = defined({ force: flags.force, outsideWindow: flags.outsideWindow });
    const plan = await requestPlan(
      session,
      { cluster: desired.name, command: 'apply', request: { desired: sealed, ...force }, ...describeComing([manifest]) },
      flags,
    );
    const hash = await hashOfApply(session, manifest, plan, inventory);
    if (flags.plan !== undefined && hash !== flags.plan) throw otherPlan(`cluster ${desired.name}`, { wanted: flags.plan, now: hash });
    if (plan.action === 'change') await heedOtherFleets(session, [desired.name], {});
    const agreement = agreeToLose(plan, flags);
    const settling = await planSettling(session, plan.action === 'create' ? [sealed] : []);
    const changesCluster = hasChanges(plan) || agreement.mayLose !== undefined;
    if (changesCluster || inventory.changes.length > 0) {
      writeStory(renderPlan(plan, colorsFor(process.stderr), { ...flags, hash, changesInventory: inventory.changes.length > 0 }));
      const beside = [...inventory.changes, ...settling.changes];
      if (beside.length > 0) writeStory(renderInventoryChanges(beside, colorsFor(process.stderr), flags));
      const confirmed = await confirmOrRefuse({
        yes: flags.yes,
        question: 'Apply these changes?',
        what: changesCluster ? `cluster ${desired.name} would change` : 'the inventory would change',
      });
      if (!confirmed) {
        writeStory('nothing was changed');
        return undefined;
      }
    }
    await settling.carryOut();
    await inventory.carryOut();
    const startedAt = Date.now();
    const applied = await carryOut(session, {
      desired: sealed,
      flags,
      changeRequest: { ...force, ...agreedTo(plan), ...agreement },
      drifted: hasDrifted(plan),
    });
    if (applied.result === 'unchanged' && hasDrifted(plan)) {
      writeStory(renderPlan(plan, colorsFor(process.stderr), flags));
      process.exitCode = exitCodeOf('differs');
    }
    if (plan.action === 'create' && needsBackups(sealed) && flags.detach !== true) await awaitFirstBackup(session, desired.name);
    if (plan.action !== 'create' && applied.result !== 'unchanged') await followOthers(session, desired.name, { ...flags, startedAt });
    return applied;
  });
}

export function otherPlan(where: string, { wanted, now }: { readonly wanted: string; readonly now: string | undefined }): ConflictError {
  return new ConflictError({
    what: `--plan ${wanted} does not match the current plan, which has ${now === undefined ? 'no hash: it has no steps, or not all are known in advance' : `the hash ${now}`}`,
    where,
    unchanged: 'nothing was changed',
    next: ['slipway plan -f FILE   (shows what would be done now, and its hash)'],
  });
}

/**
 * Creates a cluster and shows the progress. Repeating it continues the create, and changes no cluster that exists.
 * @throws ConflictError if a cluster of that name differs
 */
export async function createCluster(desired: DesiredCluster, flags: ApplyFlags): Promise<CommandAccepted> {
  const { name } = desired;
  return withTemporal(async (session) => {
    await startSimulatorFor(session, desired);
    const sealed = await sealSecrets(session, desired);
    const found = await findCluster(session, name);
    // The cluster's workflow refuses the request if somebody creates or changes the cluster meanwhile.
    const asNew = { seenSpecification: specificationHash(undefined) };
    if (found === undefined) {
      await (await planSettling(session, [sealed])).carryOut();
      const created = await carryOut(session, { desired: sealed, flags, changeRequest: asNew });
      if (needsBackups(sealed) && flags.detach !== true) await awaitFirstBackup(session, name);
      return created;
    }
    const plan = await requestPlan(session, { cluster: name, command: 'apply', request: { desired: sealed } }, flags);
    if (plan.action === 'change' || (plan.action === 'resume' && found.phase === 'Provisioned')) {
      throw new ConflictError({
        what: `cluster ${name} already exists, and differs`,
        unchanged: 'nothing was changed',
        evidence: [...plan.changes, ...(plan.action === 'resume' ? plan.reasons : [])].join('\n'),
        next: [`slipway generate cluster ${name} … | slipway apply -f -   (changes it after a plan)`, `slipway delete cluster ${name}`],
      });
    }
    return carryOut(session, { desired: sealed, flags, changeRequest: agreedTo(plan) });
  });
}

/** Returns the revision and plan that the user confirmed, so that the cluster workflow refuses the apply if either has changed. */
function agreedTo({ revision, order, steps }: ClusterPlan): ChangeRequest {
  return defined({ seenRevision: revision, plan: order, hosts: listPlannedHosts(steps) });
}

async function carryOut(
  session: TemporalSession,
  request: {
    readonly desired: DesiredCluster;
    readonly flags: ApplyFlags;
    readonly changeRequest: ChangeRequest;
    readonly drifted?: boolean;
  },
): Promise<CommandAccepted> {
  const { desired, flags, changeRequest, drifted = false } = request;
  const accepted = await sendApply(session, {
    desired,
    isPlanned: true,
    ...defined({ host: flags.host }),
    onFailure: flags.onFailure ?? 'block',
    ...currentCaller(),
    ...changeRequest,
  });
  if (accepted.placedOn !== undefined) writeStory(describePlace(desired, accepted.placedOn, flags));
  // Does not report the cluster as "unchanged" if some of its Machines are missing, because that would contradict the printed plan.
  if (accepted.result !== 'unchanged') writeStory(accepted.message);
  else if (!drifted) writeSuccess(accepted.message);
  await followAnswer(session, { cluster: desired.name, answer: accepted }, flags);
  return accepted;
}

function describePlace(desired: DesiredCluster, host: string, flags: ApplyFlags): string {
  const why = flags.host === undefined ? ', which has the fewest clusters of all suitable hosts' : '';
  const reach =
    providerOf(desired.controlPlane.infrastructure) === 'docker' ? '. Run kubectl and slipway ssh on that host to reach it' : '';
  return `cluster ${desired.name} will run on provider host ${host}${why}${reach}`;
}

/** Prints the commands that a user typically needs after an apply. */
export function tellNextCommands({ name: cluster, controlPlane }: DesiredCluster, applied: Applied, { detach }: ApplyFlags): void {
  if (applied === undefined || applied.result === 'unchanged') return;
  const isCreate = applied.operationId.startsWith(`${cluster}-create-`);
  const installed = [toolPath('kubectl', { kubernetesVersion: controlPlane.version }), toolPath('kubectl')];
  const kubectl = installed.find((path) => existsSync(path)) ?? 'kubectl';
  const access = abilitiesOf(controlPlane.infrastructure).hasApi
    ? [
        `slipway get kubeconfig ${cluster} -f ${cluster}.kubeconfig`,
        `${shellWord(kubectl)} --kubeconfig ${cluster}.kubeconfig get nodes -o wide`,
      ]
    : [];
  const commands =
    detach === true
      ? [`slipway watch cluster ${cluster}`, `slipway describe cluster ${cluster}`]
      : [`slipway describe cluster ${cluster}`, ...(isCreate ? [...access, `slipway delete cluster ${cluster}`] : [])];
  writeStory(renderNext(commands));
}
