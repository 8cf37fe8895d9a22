import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { withUsersOf } from '../access/host-users.ts';
import { templateHash } from '../rollout/machine-template.ts';
import type { FieldOverride } from '../state/cluster-state.ts';
import { type Machine, joinedControlPlanes } from '../state/machine.ts';
import type { Recovery } from '../state/recovery.ts';
import { keepSchedule } from '../backup/wanted-schedule.ts';
import { goBack } from './go-back.ts';
import { keepKeys } from '../rollout/keep-keys.ts';
import type { NewestKeys } from './newest-keys.ts';
import { isOlder } from '../version/oldest-version.ts';
import { isReachedAtMachine } from '../../api/own-endpoint.ts';

/** The metadata of a backup and the cluster specification stored in it, from which a recovery starts. */
export type Restorable = Recovery['backup'] & {
  readonly desired: DesiredCluster;
  /** Fields of `desired` that commands such as `scale` had set. Undefined: none. */
  readonly overrides?: readonly FieldOverride[];
  /** True if no Node had been Ready when the backup was taken. The etcd snapshot may then lack the network add-on. */
  readonly beforeAddons?: true;
  /** Set if flannel's configuration in the snapshot uses WireGuard. */
  readonly encryptsPods?: true;
  /** Kubernetes version of each Machine that had joined, by name. Undefined: not known. */
  readonly nodes?: Readonly<Record<string, string>>;
  /** The keys that the restored cluster gets. Undefined: it is managed here, and keeps those that it has. */
  readonly keys?: NewestKeys;
};

/**
 * Returns the specification with the control plane set to the Kubernetes version that ran when the backup was taken. Newer workers are
 * lowered to that version, because no kubelet may be newer than the API server.
 */
export function atVersions(desired: DesiredCluster, version: string): DesiredCluster {
  const machineDeployments = desired.machineDeployments.map((deployment) => ({
    ...deployment,
    version: isOlder(version, deployment.version) ? version : deployment.version,
  }));
  return { ...desired, controlPlane: { ...desired.controlPlane, version }, machineDeployments };
}

/** Returns the specification of a cluster that is recovered under its own name. It keeps its endpoint, runtime, rotated keys and protection. */
export function restoredSpecification(current: DesiredCluster, backup: Restorable): DesiredCluster {
  const { endpoint, runtime, firewall } = current;
  const { endpoint: _former, ...rest } = atVersions(goBack(keepSchedule(backup.desired, current), current), backup.kubernetesVersion);
  const desired = { ...keepKeys(rest, backup.keys?.numbers ?? rest), ...defined({ endpoint, runtime, firewall }) };
  return isReachedAtMachine(desired) ? { ...desired, controlPlane: { ...desired.controlPlane, replicas: 1 } } : desired;
}

/**
 * Returns the specification that a backup's Machines ran. The backup that precedes a rollout already holds the new specification, whose
 * templates may be what the user wants to get away from. They are taken from the newest revision that a control plane was made of.
 * @param revisions the backup's specifications, oldest first
 */
export function specificationThatRan(
  { desired, machines, kubernetesVersion }: Pick<Restorable, 'desired' | 'kubernetesVersion'> & { readonly machines: readonly Machine[] },
  revisions: readonly DesiredCluster[],
): DesiredCluster {
  const oldest = joinedControlPlanes(machines).filter(({ version }) => version === kubernetesVersion);
  const ran = (candidate: DesiredCluster): boolean =>
    candidate.controlPlane.version === kubernetesVersion && oldest.some((machine) => machine.template === templateHash(candidate, machine));
  const before = ran(desired) ? undefined : revisions.findLast(ran);
  if (before === undefined) return desired;
  // Replicas and the key of Secrets change without new Machines, so the snapshot may already have the new ones.
  const { replicas, secretsKey } = desired.controlPlane;
  const templates = {
    ...desired,
    controlPlane: { ...before.controlPlane, replicas, ...(before.controlPlane.secretsKey !== undefined && defined({ secretsKey })) },
    machineDeployments: desired.machineDeployments.map((pool) => ({
      ...(before.machineDeployments.find(({ name }) => name === pool.name) ?? pool),
      replicas: pool.replicas,
    })),
  };
  return withUsersOf(templates, desired);
}
