import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import { isReachedAtMachine } from '../../../api/own-endpoint.ts';
import { describeCluster } from './manifest.ts';
import { findDifferences, type Difference } from './differences.ts';
import { endpointOf } from './endpoint.ts';
import type { KubeadmFacts } from './facts.ts';
import { findObstacles, type Installation, type Obstacle } from './obstacles.ts';
import { settleManifest } from './settle-manifest.ts';
import type { NodeGroup } from './worker-groups.ts';

export type KubeadmAdoption = {
  readonly action: 'adopt' | 'refuse';
  /** Why the cluster cannot be adopted. Empty: it can. */
  readonly reasons: readonly Obstacle[];
  readonly differences: readonly Difference[];
  /** The cluster as Slipway would manage it. Undefined: it could not be described. */
  readonly described?: { readonly manifest: string; readonly desired: DesiredCluster; readonly owners: ReadonlyMap<string, NodeGroup> };
};

/** Name that kubeadm gives to a cluster if the user gives none. */
const usualName = 'kubernetes';

/** Returns the name that the user gave, else the cluster's name in kubeadm's configuration. */
export function nameOf({ cluster }: KubeadmFacts, wanted?: string): string {
  const known = cluster?.configuration['clusterName'];
  return wanted ?? (typeof known === 'string' && known !== '' ? known : usualName);
}

/** Decides whether Slipway can manage an existing kubeadm cluster, and describes it as a manifest. */
export function decideAdoption(facts: KubeadmFacts, { name, ...installation }: Installation & { readonly name: string }): KubeadmAdoption {
  const { cluster, hosts } = facts;
  const reasons = findObstacles(facts, installation);
  const endpoint = cluster === undefined ? undefined : endpointOf({ cluster, hosts });
  if (cluster === undefined || endpoint === undefined) return { action: 'refuse', reasons, differences: [] };
  const { documents, owners } = describeCluster(name, cluster, hosts, endpoint);
  const settled = settleManifest(documents);
  if (!('problems' in settled)) {
    const { text: manifest, desired, unsaid } = settled;
    const differences = [...findDifferences(cluster, hosts, { owners, unsaid, isFixed: isReachedAtMachine(desired) })];
    return { action: reasons.length === 0 ? 'adopt' : 'refuse', reasons, differences, described: { manifest, desired, owners } };
  }
  const differences = [...findDifferences(cluster, hosts, { owners, unsaid: [], isFixed: false })];
  // Obstacles in the cluster itself are reported first, because they explain the problem better than errors in the
  // generated manifest.
  const refused = settled.problems.map(({ path, message, expected }) => ({
    message: `no manifest can describe the cluster: ${path}: ${message}`,
    next: `In a manifest: ${expected}.`,
  }));
  return { action: 'refuse', reasons: reasons.length === 0 ? refused : reasons, differences };
}
