import type { AddonConditions } from '../../domain/status/addons.ts';
import type { Condition } from '../../domain/state/conditions.ts';
import type { ClusterConditions, OwnerConditions } from '../../domain/status/cluster-conditions.ts';
import type { MachineConditions } from '../../domain/status/machine-conditions.ts';
import { formatAge } from './age.ts';
import { asTyped } from './next.ts';
import { segment, type Line, type Segment, type Style } from './text.ts';
import { renderTree, type TreeNode } from './tree.ts';

/** Conditions that `slipway describe` always shows, because they exist only while something is in progress, paused, wrong or unusual. */
const alwaysShown: ReadonlySet<string> = new Set([
  'RollingOut',
  'RolloutPaused',
  'Paused',
  'MaintenanceWindowOpen',
  'Managed',
  'MachinesPresent',
  'EtcdHasQuorum',
  'CertificatesCurrent',
  'VersionSupported',
  'LoadBalancerComplete',
  'HostsAnswer',
  'CloudIntact',
  'ControlPlanesApart',
  'PortsClosed',
  'PodTrafficEncrypted',
  'SoftwareCurrent',
  'ProbesSucceed',
]);

const header = ['NAME', 'READY', 'STATUS', 'REASON', 'SINCE', 'MESSAGE'];

/**
 * Renders a cluster's control plane, MachineDeployments and Machines as a tree with their conditions, like `clusterctl describe`. With
 * `grouping`, sibling Machines in the same state share one line, except a Machine whose conditions were requested.
 */
export function renderDescription(described: {
  readonly name: string;
  readonly conditions: ClusterConditions;
  readonly addons?: readonly AddonConditions[];
  /** Whether the cluster could be recovered from its backups; undefined if this was not checked. */
  readonly backups?: Condition;
  /** Which conditions to show: "none", "all", or those of one object such as "Machine/demo-cp-x2f9k". */
  readonly show: string;
  readonly grouping: boolean;
  readonly now: number;
  /** A message that would pass this column goes below its row. */
  readonly width?: number;
}): readonly Line[] {
  const { name, conditions, addons = [], backups, show, grouping, now, width } = described;
  const toNode = (label: string, facts: { ready: string; conditions: readonly Condition[]; children: readonly TreeNode[] }): TreeNode => {
    const [summary, ...rest] = facts.conditions;
    const shown = rest
      .filter(({ type }) => show === 'all' || show === label || alwaysShown.has(type))
      .map((part) => conditionNode(part, now));
    return {
      cells: [
        segment(label, 'bold'),
        segment(facts.ready),
        ...(summary === undefined ? [] : conditionCells(summary, `${summary.type}: ${summary.status}`, now)),
      ],
      children: [...shown, ...facts.children],
    };
  };
  const machineNode = ({ machine, conditions: own }: MachineConditions): TreeNode =>
    toNode(`Machine/${machine.name}`, { ready: `${own[0]?.status === 'True' ? 1 : 0}/1`, conditions: own, children: [] });
  // Failed preflight checks are always shown, because they prevent a change. Successful ones are shown only on request.
  const preflightNodes = ({ kind, name: owner, preflight }: OwnerConditions): readonly TreeNode[] =>
    preflight
      .filter(({ status }) => status !== 'True' || show === 'all' || show === `${kind}/${owner}`)
      .map((check) => conditionNode(check, now));
  const ownerNode = (owner: OwnerConditions): TreeNode =>
    toNode(`${owner.kind}/${owner.name}`, {
      ready: `${owner.ready}/${owner.desired}`,
      conditions: owner.conditions,
      children: [
        ...preflightNodes(owner),
        ...groupAlike(owner.machines, (machine) => grouping && show !== 'all' && show !== `Machine/${machine}`).flatMap((alike) =>
          alike.length === 1 ? alike.map(machineNode) : groupNode(alike, now),
        ),
      ],
    });
  const owners = [conditions.controlPlane, ...conditions.machineDeployments].map(ownerNode);
  const added = addons.map(({ kind, name: addon, pods, conditions: own }) =>
    toNode(`${kind}/${addon}`, { ready: pods === undefined ? '' : `${pods.available}/${pods.wanted}`, conditions: own, children: [] }),
  );
  const kept = backups === undefined ? [] : [toNode('Backups', { ready: '', conditions: [backups], children: [] })];
  return renderTree(
    [toNode(`Cluster/${name}`, { ready: '', conditions: conditions.conditions, children: [...owners, ...added, ...kept] })],
    header,
    width,
  );
}

/** Groups Machines whose summary conditions are equal. A group takes the place of its first Machine in the tree. */
function groupAlike(machines: readonly MachineConditions[], mayGroup: (name: string) => boolean): readonly MachineConditions[][] {
  const groups = Map.groupBy(machines, ({ machine: { name }, conditions: [summary] }) =>
    mayGroup(name) && summary !== undefined ? JSON.stringify([summary.status, summary.reason, summary.message]) : name,
  );
  return [...groups.values()];
}

/** Returns one line for a group of Machines, such as "3 Machines...", with the names of the first two and the latest condition change. */
function groupNode(alike: readonly MachineConditions[], now: number): TreeNode {
  const names = alike.map(({ machine }) => machine.name).sort();
  const ready = alike.filter(({ conditions }) => conditions[0]?.status === 'True').length;
  const [summary] = alike.map(({ conditions }) => conditions[0]).toSorted((a, b) => (b?.since ?? 0) - (a?.since ?? 0));
  const seen = `See ${names.slice(0, 2).join(', ')}${names.length > 2 ? ', ...' : ''}`;
  const message = summary === undefined || summary.message === '' ? seen : `${summary.message.replace(/\.$/, '')}. ${seen}`;
  const cells = summary === undefined ? [] : conditionCells({ ...summary, message }, `${summary.type}: ${summary.status}`, now);
  return { cells: [segment(`${alike.length} Machines...`, 'bold'), segment(`${ready}/${alike.length}`), ...cells], children: [] };
}

function conditionNode(part: Condition, now: number): TreeNode {
  return { cells: [segment(part.type, 'dim'), segment(''), ...conditionCells(part, part.status, now)], children: [] };
}

function conditionCells(part: Condition, status: string, now: number): readonly Segment[] {
  return [
    segment(status, statusStyle(part)),
    segment(part.reason),
    segment(part.since === undefined ? '-' : formatAge(now - part.since)),
    segment(asTyped(part.message.replaceAll(/\s+/g, ' ')), 'dim'),
  ];
}

function statusStyle({ type, status }: Condition): Style {
  // Conditions such as Paused and RollingOut are yellow whatever their status, because True does not mean healthy for them.
  if (alwaysShown.has(type) && type !== 'PodTrafficEncrypted' && type !== 'ControlPlanesApart') return 'yellow';
  if (status === 'True') return 'green';
  return status === 'False' ? 'red' : 'yellow';
}
