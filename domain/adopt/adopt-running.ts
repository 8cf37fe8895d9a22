import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { releaseHash } from '../helm/plan-releases.ts';
import { hasBreakfixTaint } from '../node/breakfix-taint.ts';
import { isCordonedBySlipway } from '../node/cordon.ts';
import type { NamedNode } from '../node/node-drift.ts';
import { newestSeed } from '../rollout/keep-keys.ts';
import { templateHash } from '../rollout/machine-template.ts';
import { wantedPublished } from '../rollout/published.ts';
import { startOperation } from '../state/accept-command.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { controlPlanesOf, hasJoined, isStaying, type Machine } from '../state/machine.ts';
import { findOwner, kindOf, mapOwners } from '../state/owner.ts';
import { newestVersion, oldestVersion } from '../version/oldest-version.ts';
import { withoutReturn } from '../steps/take-back.ts';
import { stateOfLostCluster, type FoundMachine, type LostCluster } from '../recovery/lost-cluster.ts';

/** A Node of the running cluster. `place` is where Slipway can log in to it; undefined if it knows no such host or has no key. */
export type RunningNode = NamedNode & {
  readonly version: string;
  readonly place?: Pick<Machine, 'uid' | 'address' | 'sshPort' | 'ssh' | 'ordered' | 'failureDomain' | 'runsSlipway'>;
};

type Question = {
  readonly backup: Pick<LostCluster, 'desired' | 'machines'> & { readonly createdAt: number };
  readonly nodes: readonly RunningNode[];
  /** Number of the key with which the API servers encrypt Secrets. Undefined: they have none of Slipway's. */
  readonly secretsKey?: number;
  readonly leavesUnknown: boolean;
  /** What messages call `backup`. Defaults to "the backup". */
  readonly source?: string;
};

/** `reasons` are the obstacles of a refusal, or else the changes since the backup. `keptAside` are the Machines in breakfix. */
export type RunningAdoption = Pick<LostCluster, 'desired' | 'machines'> & {
  readonly action: 'adopt' | 'refuse';
  readonly reasons: readonly string[];
  readonly keptAside: readonly Machine[];
};

/** Brings a backup's Machines and specification up to date with the running cluster, so that the planner finds nothing to take back. */
export function decideRunningAdoption({ backup, nodes, secretsKey, leavesUnknown, source = 'the backup' }: Question): RunningAdoption {
  const [changes, obstacles]: [string[], string[]] = [[], []];
  const [machines, keptAside]: [Machine[], Machine[]] = [[], []];
  const keyed = withSecretsKey(backup.desired, secretsKey);
  if (keyed !== backup.desired) changes.push(`Secrets are written with key ${secretsKey} now`);
  for (const node of nodes) {
    const known = backup.machines.find(({ name }) => name === node.name);
    const machine = machineOf(node, known, { desired: keyed, createdAt: backup.createdAt });
    const subject = `Machine ${node.name}${known === undefined ? `, which is not in ${source},` : ''}`;
    if (typeof machine !== 'string') {
      (hasBreakfixTaint(node.taints) ? keptAside : machines).push(machine);
      if (known === undefined) changes.push(`${subject} is adopted too`);
    } else if (leavesUnknown && (known?.role ?? roleOf(node)) === 'worker') {
      changes.push(`${subject} keeps running without Slipway, because ${machine}`);
    } else obstacles.push(`${subject} cannot be managed, because ${machine}`);
  }
  if (obstacles.length === 0 && controlPlanesOf(machines).length === 0) obstacles.push('the cluster has no Node of a control plane');
  const gone = backup.machines.filter(({ name }) => !nodes.some((node) => node.name === name));
  changes.push(...gone.map(({ name }) => `Machine ${name} of ${source} has no Node, and is left out`));
  const desired = mapOwners(keyed, (wanted, { role, name }) => {
    const isOwn = (machine: Machine): boolean => machine.role === role && machine.owner === name;
    const own = machines.filter(isOwn);
    // An even number of control planes rounds up, because rounding down would delete one.
    const replicas = role === 'control-plane' && own.length % 2 === 0 ? own.length + 1 : own.length;
    const version = newestVersion(own) ?? wanted.version;
    if (replicas !== wanted.replicas) changes.push(`${kindOf(role)}/${name}: replicas ${wanted.replicas} → ${replicas}`);
    if (version !== wanted.version) changes.push(`${kindOf(role)}/${name}: version ${wanted.version} → ${version}`);
    return { ...wanted, replicas, version };
  });
  const found = { desired, machines, keptAside };
  return obstacles.length > 0 ? { ...found, action: 'refuse', reasons: obstacles } : { ...found, action: 'adopt', reasons: changes };
}

/** Describes a machine as its Node would. */
export function asNode({ name, version, role, owner, ...place }: FoundMachine): RunningNode {
  const annotations = { 'cluster.x-k8s.io/owner-kind': kindOf(role), 'cluster.x-k8s.io/owner-name': owner };
  return { name, version, place, annotations, labels: {}, taints: [] };
}

/**
 * Fills in what `nodes` lack from the provider's machines (`found`). A Node without owner annotations gets those of its machine. A machine
 * without a Node is added if it had joined, or if it is a control plane and none has a Node. Adoption then keeps it for remediation.
 */
export function completeNodes(nodes: readonly RunningNode[], { machines, found }: Pick<LostCluster, 'machines' | 'found'>) {
  const joined = new Map(
    machines.filter((machine) => hasJoined(machine) && isStaying(machine)).map(({ name, version }) => [name, version]),
  );
  const others = new Map(
    found.map((machine) => [machine.name, asNode({ ...machine, version: joined.get(machine.name) ?? machine.version })]),
  );
  const owned = nodes.map((node) => ({ ...node, annotations: { ...others.get(node.name)?.annotations, ...node.annotations } }));
  for (const { name } of nodes) others.delete(name);
  const lacksControlPlane = !owned.some((node) => roleOf(node) === 'control-plane');
  return [
    ...owned,
    ...[...others.values()].filter((node) => joined.has(node.name) || (lacksControlPlane && roleOf(node) === 'control-plane')),
  ];
}

/**
 * Returns the names of Nodes that have Slipway's owner annotation, but neither a stored Machine nor a machine at the provider. Returns none
 * on hosts, because their list comes from the store too, or if the provider lists no control plane.
 */
export function leftNodes(nodes: readonly NamedNode[], { machines, found }: Pick<LostCluster, 'machines' | 'found'>): readonly string[] {
  if (controlPlanesOf(found).length === 0 || found.some(({ ssh }) => ssh !== undefined)) return [];
  const named = new Set([...machines, ...found].map(({ name }) => name));
  return nodes.filter((node) => !named.has(node.name) && ownerNameOf(node) !== undefined).map(({ name }) => name);
}

export function ownerNameOf({ annotations }: NamedNode): string | undefined {
  return annotations['cluster.x-k8s.io/owner-name'];
}

export function roleOf({ labels, annotations }: NamedNode): Machine['role'] {
  const isOwned = annotations['cluster.x-k8s.io/owner-kind'] === kindOf('control-plane');
  return isOwned || 'node-role.kubernetes.io/control-plane' in labels ? 'control-plane' : 'worker';
}

/** Returns a Node's Machine, or why it can have none. A newer Machine gets the backup's time, so that its certificates are renewed early. */
function machineOf(
  node: RunningNode,
  known: Machine | undefined,
  { desired, createdAt }: { readonly desired: DesiredCluster; readonly createdAt: number },
): Machine | string {
  const { name, version, place } = node;
  if (place === undefined) {
    return known?.ssh === undefined ? 'Slipway has no login for it' : `the inventory lacks its host ${known.ssh.host}`;
  }
  const role = known?.role ?? roleOf(node);
  const owner = known?.owner ?? (role === 'worker' ? (ownerNameOf(node) ?? '') : desired.controlPlane.name);
  const infrastructure = findOwner(desired, { role, owner })?.infrastructure;
  if (infrastructure === undefined) return 'the backup lacks its MachineDeployment';
  const base: Machine = known ?? {
    ...place,
    name,
    role,
    owner,
    version,
    infrastructure,
    phase: 'Running',
    createdAt,
    phaseSince: createdAt,
  };
  // A removal that the backup caught may have been taken back since.
  const { deletion: _deletion, drained: _drained, runsSlipway: _before, ...staying } = withoutReturn(base);
  const machine: Machine = {
    ...staying,
    ...place,
    version,
    phase: 'Running',
    ...(isCordonedBySlipway(node) && { cordonedForPatch: true }),
  };
  if (known?.version === version) return machine;
  const { upgrading: _upgrading, etcd: _etcd, ...changed } = machine;
  return { ...changed, ...defined({ template: templateHash(desired, machine) }) };
}

function withSecretsKey(desired: DesiredCluster, secretsKey: number | undefined): DesiredCluster {
  const { controlPlane } = desired;
  if (secretsKey === undefined || secretsKey === controlPlane.secretsKey) return desired;
  const safeguards = { ...controlPlane.safeguards, secretsEncryption: true };
  const seed = secretsKey === 0 ? newestSeed(desired) : 0;
  return { ...desired, ...(seed > 0 && { secretsSeed: seed }), controlPlane: { ...controlPlane, secretsKey, safeguards } };
}

/** A running cluster with the Machines and specification of `decideRunningAdoption`. */
export type RunningCluster = LostCluster & Pick<RunningAdoption, 'keptAside'> & { readonly changes: readonly string[] };

/**
 * Returns the state of a cluster that is adopted from its backup. Everything in the specification counts as delivered. The cluster is
 * paused, because a later change of its manifest may have left no trace, and a repair would take that change back.
 */
export function stateOfRunningCluster(
  running: RunningCluster,
  caller: { readonly actor: string; readonly reason?: string; readonly now: number },
): ClusterState {
  const { desired, machines, keptAside, changes } = running;
  const { actor, now } = caller;
  const helmReleases = desired.helmReleases?.map((release) => {
    const { releaseName, namespace, options, reconcileStrategy } = release;
    return { releaseName, namespace, options, ...defined({ reconcileStrategy }), hash: releaseHash(release), workloads: [] };
  });
  const breakfix = keptAside.map((machine) => ({ machine, since: now, actor, reason: 'it was in breakfix when the cluster was adopted' }));
  const state: ClusterState = {
    ...stateOfLostCluster(running, caller),
    machines,
    revision: running.revision + 1,
    infrastructureReady: true,
    published: wantedPublished(desired, { version: oldestVersion(controlPlanesOf(machines)) ?? desired.controlPlane.version }),
    paused: running.sayings?.paused ?? { actor, at: now, reason: 'adopted from a backup, whose manifest may be outdated' },
    ...defined({ helmReleases, breakfix: breakfix.length === 0 ? undefined : breakfix }),
  };
  const started = startOperation(state, { verb: 'adopt', onFailure: 'block', changes, ...caller });
  return {
    ...started,
    phase: 'Provisioned',
    operations: started.operations.map((each) => ({ ...each, phase: 'Succeeded', endedAt: now })),
  };
}
