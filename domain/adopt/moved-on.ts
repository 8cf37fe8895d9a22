import { isProtected } from '../../api/annotations.ts';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster, DesiredMachineDeployment } from '../../api/desired-cluster.ts';
import type { FoundMachine } from '../recovery/lost-cluster.ts';
import { existingMachines } from '../state/breakfix.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { controlPlanesOf, type Machine } from '../state/machine.ts';
import { canonicalHash } from '../rollout/canonical-hash.ts';

/** What Slipway writes into a cluster after each change, so that an older copy of the store can tell that it is one (ADR 52). */
export type ClusterMark = Pick<ClusterState, 'operationCount' | 'revision' | 'version'> & {
  /** Template hashes of the Machines, by `keyOf`. */
  readonly templates: Readonly<Record<string, string>>;
  /** `ring` is `changedAt` of the cluster's key ring. Undefined in marks of 0.4.0 and earlier. */
  readonly keys?: { readonly ring: number };
  /** True if the cluster is protected from deletion, so that an older copy of the store does not end that. */
  readonly isProtected?: true;
};

/** Shortens a Machine's name, because Kubernetes limits the size of annotations. */
const keyOf = ({ name }: Machine): string => canonicalHash(name).slice(0, 8);

export function markOf({ operationCount, revision, version, machines, desired }: ClusterState): ClusterMark {
  const templates = machines.flatMap((machine) => (machine.template === undefined ? [] : [[keyOf(machine), machine.template] as const]));
  return {
    operationCount,
    revision,
    version,
    templates: Object.fromEntries(templates),
    ...(isProtected(desired.metadata) && { isProtected: true }),
  };
}

/** Returns a text that differs between two states if the later one needs a new mark. Health reports and notices need none. */
export function progressOf({ operationCount, revision, rollouts, operations, machines, keys }: ClusterState): string {
  const ofMachines = machines.map(({ name, template, phase }) => [name, template, phase === 'Running']);
  return JSON.stringify([operationCount, revision, rollouts?.said?.count, operations.map(({ phase }) => phase), ofMachines, keys]);
}

export const hasRetiredKeys = 'its keys were rotated, and the store has the old ones';

/** What a cluster shows of itself. `answers` is false if its API does not tell whether it has a mark. `machines` may be unreadable too. */
export type Shown = {
  readonly answers?: boolean;
  readonly mark?: ClusterMark;
  /** True if the store uses a key that the list beside the backups names as rotated out. */
  readonly usesRetiredKey?: boolean;
  readonly machines?: readonly Pick<FoundMachine, 'name' | 'role'>[];
};

/**
 * Decides whether a cluster has changed since a state was saved. Unknown workers count only while the mark cannot be read, because
 * `adopt --leave-unknown` leaves some.
 * @param states the store's state before and after the cluster was read, because a running workflow may save meanwhile
 */
export function decideMovedOn(
  [before, state]: readonly [ClusterState, ClusterState],
  { answers = true, mark, usesRetiredKey, machines = [] }: Shown,
): { readonly action: 'hold' | 'trust'; readonly reasons: readonly string[] } {
  const known = new Set([before, state].flatMap(existingMachines).map(({ name }) => name));
  // Compares the operations first, because each continuation raises the version by more than a cluster may have gained.
  const isMarkLater = mark !== undefined && (mark.operationCount - state.operationCount || mark.version - state.version) > 0;
  const reasons = [
    ...(isMarkLater
      ? [`it has reached operation ${mark.operationCount} and revision ${mark.revision}, and the store knows an earlier state of it`]
      : []),
    ...(usesRetiredKey ? [hasRetiredKeys] : []),
    ...(answers ? controlPlanesOf(machines) : machines).flatMap(({ name, role }) =>
      known.has(name) ? [] : [`the store does not know its ${role} Machine ${name}`],
    ),
  ];
  return { action: reasons.length === 0 ? 'trust' : 'hold', reasons };
}

/** Gives each Machine the template that the cluster's mark names, so that the newest manifest replaces none that has it already. */
export function withMarkedTemplates(machines: readonly Machine[], mark: ClusterMark | undefined): readonly Machine[] {
  return machines.map((machine) => {
    const template = mark?.templates[keyOf(machine)];
    if (template === undefined || template === machine.template) return machine;
    const { parts: _parts, upgrading: _upgrading, ...changed } = machine;
    return { ...changed, template };
  });
}

/** Adds an empty MachineDeployment for each unknown name. It holds the pool's Machines until the user applies the newest manifest. */
export function withPools(desired: DesiredCluster, names: readonly string[]): DesiredCluster {
  const { controlPlane, machineDeployments } = desired;
  const { version, infrastructure, safeguards } = machineDeployments[0] ?? controlPlane;
  const unknown = [...new Set(names)].filter((name) => !machineDeployments.some((pool) => pool.name === name));
  const added = unknown.map((name): DesiredMachineDeployment => ({
    name,
    replicas: 0,
    version,
    infrastructure,
    machineMetadata: { labels: {}, annotations: {} },
    nodeRegistration: { kubeletExtraArgs: {}, ignorePreflightErrors: [] },
    bootstrap: { files: [], users: [], preKubeadmCommands: [], postKubeadmCommands: [] },
    ...defined({ safeguards }),
  }));
  return { ...desired, machineDeployments: [...machineDeployments, ...added] };
}
