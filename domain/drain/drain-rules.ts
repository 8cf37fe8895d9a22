import { selectsMachine, selectsPod, type DrainRule } from '../../api/drain-rule.ts';
import { labelsOfCluster, labelsOfMachines } from '../../api/machine-labels.ts';
import { canonicalHash } from '../rollout/canonical-hash.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import type { Machine } from '../state/machine.ts';
import { findOwner, ownerOf } from '../state/owner.ts';
import type { DrainPod } from './drain-pod.ts';

/** What decides how a Node's Pods are drained, besides the Pods themselves. */
export type DrainPolicy = {
  /** The MachineDrainRules that select the Machine, sorted by name. */
  readonly rules: readonly DrainRule[];
  /** Labels of Namespaces by name. Needed only if a rule has a namespaceSelector. */
  readonly namespaces?: ReadonlyMap<string, Readonly<Record<string, string>>>;
};

/** How a drain treats a Pod. `source` names the label or rule that says so, for messages; undefined: neither does. */
export type Treatment = Pick<DrainRule, 'behavior' | 'order'> & { readonly source?: string };

const drainLabel = 'cluster.x-k8s.io/drain';

/**
 * Returns the MachineDrainRules that select a Machine. If the manifest no longer has the Machine's owner, the selectors are matched
 * against the labels in `previous`.
 */
export function drainRulesOf(
  { desired, previous }: Pick<ClusterState, 'desired' | 'previous'>,
  machine: Pick<Machine, 'role' | 'owner'>,
): readonly DrainRule[] {
  const owner = findOwner(desired, machine) ?? findOwner(previous ?? desired, machine);
  const labels = {
    machine: labelsOfMachines(desired.name, ownerOf(machine), owner?.machineMetadata.labels),
    cluster: labelsOfCluster({ name: desired.name, labels: desired.metadata.labels }),
  };
  return (desired.drainRules ?? []).filter(({ machines }) => selectsMachine(machines, labels));
}

/** Returns a hash by which the cluster workflow notices that a waiting drain has outdated rules. Undefined: there are no rules. */
export function hashRules(rules: readonly DrainRule[] = []): string | undefined {
  return rules.length === 0 ? undefined : canonicalHash(rules);
}

export function needsNamespaces(rules: readonly DrainRule[]): boolean {
  return rules.some(({ pods = [] }) => pods.some(({ namespaceSelector }) => namespaceSelector !== undefined));
}

/**
 * Returns how a drain treats a Pod: as its label says, else as the first rule that selects it. Like Cluster API, ignores the case of the
 * label's value, and a value that it does not know.
 */
export function findTreatment({ labels = {}, namespace }: DrainPod, { rules, namespaces }: DrainPolicy): Treatment {
  const value = labels[drainLabel]?.toLowerCase();
  if (value === 'skip') return { behavior: 'Skip', source: `label ${drainLabel}` };
  if (value === 'wait-completed' || value === 'waitcompleted') return { behavior: 'WaitCompleted', source: `label ${drainLabel}` };
  // Kubernetes gives every Namespace this label. Adding it here covers a Namespace that is newer than the list.
  const ofNamespace = { 'kubernetes.io/metadata.name': namespace, ...namespaces?.get(namespace) };
  const rule = rules.find(({ pods }) => selectsPod(pods, { pod: labels, namespace: ofNamespace }));
  return rule === undefined
    ? { behavior: 'Drain' }
    : { behavior: rule.behavior, order: rule.order ?? 0, source: `MachineDrainRule ${rule.name}` };
}
