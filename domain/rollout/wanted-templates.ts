import { knownReleases } from '../../api/kubernetes-releases.mjs';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { mayHaveJoined, type Machine } from '../state/machine.ts';
import { once } from '../state/once.ts';
import { controlPlaneVersion, type EffectiveVersion } from '../version/effective-versions.ts';
import { isOlder, oldestVersion } from '../version/oldest-version.ts';
import { canonicalHash } from './canonical-hash.ts';
import { controlPlaneTemplate, olderEtcdTemplate, workerTemplate, type MachineTemplate } from './machine-template.ts';
import type { ClusterState } from '../state/cluster-state.ts';
import { KEY_NAMES, countRotations } from '../../api/rotate-keys.ts';

export type WantedTemplates = {
  readonly controlPlane: MachineTemplate;
  /** Templates by the name of their MachineDeployment. */
  readonly workers: ReadonlyMap<string, MachineTemplate>;
};

/**
 * Returns the templates for new Machines. A kubelet must never be newer than an API server that it may talk to. Workers
 * therefore get the version of the oldest control plane until all are upgraded.
 */
export function wantedTemplates({ desired, machines }: Pick<ClusterState, 'desired' | 'machines'>): WantedTemplates {
  return byDesired(desired)(machines);
}

/** Caches the templates, because one planning round asks for them many times. */
const byDesired = once((desired: DesiredCluster) => once((machines: readonly Machine[]) => findTemplates(desired, machines)));

function findTemplates(desired: DesiredCluster, machines: readonly Machine[]): WantedTemplates {
  const { controlPlane, machineDeployments } = desired;
  const oldest = oldestServing(machines);
  const { version, olderEtcd } = nextVersion({ desired, machines });
  return {
    controlPlane: (olderEtcd === true ? olderEtcdTemplate : controlPlaneTemplate)(controlPlane, version),
    workers: new Map(
      machineDeployments.map((deployment) => [
        deployment.name,
        workerTemplate(deployment, oldest !== undefined && isOlder(oldest, deployment.version) ? oldest : deployment.version),
      ]),
    ),
  };
}

/**
 * Returns the control plane's next version: one minor version at a time, with an etcd patch update first if needed. Machines in Deleting do
 * not count. The version's availability was already checked when the change was accepted.
 */
export function nextVersion({ desired, machines }: Pick<ClusterState, 'desired' | 'machines'>): EffectiveVersion {
  const staying = machines.filter(({ role, phase }) => role === 'worker' || phase !== 'Deleting');
  return controlPlaneVersion({ desired, machines: staying, known: knownReleases });
}

/**
 * Returns the version of the oldest API server that a kubelet may talk to. One in Deleting counts, because it serves
 * until it is gone.
 */
export function oldestServing(machines: readonly Machine[]): string | undefined {
  return oldestVersion(machines.filter((machine) => machine.role === 'control-plane' && mayHaveJoined(machine)));
}

/** Returns the ID of a rollout: a hash of all desired templates and rollout.after dates. An approval is valid for one such ID. */
export function rolloutId({ controlPlane, machineDeployments, rotateKeys }: DesiredCluster): string {
  const workers = machineDeployments.map((deployment) => [
    deployment.name,
    { hash: workerTemplate(deployment, deployment.version).hash, after: deployment.rollout?.after },
  ]);
  return canonicalHash([
    controlPlaneTemplate(controlPlane, controlPlane.version).hash,
    controlPlane.rollout?.after,
    Object.fromEntries(workers),
    ...(rotateKeys === undefined ? [] : KEY_NAMES.map((name) => countRotations(rotateKeys, name))),
  ]);
}
