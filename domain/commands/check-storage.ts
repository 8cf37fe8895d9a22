import { findDifferences } from '../../api/compare/find-differences.ts';
import type { DesiredCluster, ExtraArgs } from '../../api/desired-cluster.ts';
import { etcdOverrides, etcdPrefix, findEncryptionFile } from '../kubeadm/storage-arguments.ts';
import { templateHash } from '../rollout/machine-template.ts';
import { isInitialized, type ClusterState } from '../state/cluster-state.ts';
import { controlPlanesOf } from '../state/machine.ts';

/**
 * Returns why API servers of this specification would not find or decrypt what the cluster has stored; undefined if they would. The keys in
 * an EncryptionConfiguration are secrets, so the plan compares them in an activity if `changesOwnEncryption` is true.
 */
export function checkStorage(state: ClusterState, desired: DesiredCluster): string | undefined {
  if (!hasStored(state)) return undefined;
  return checkEtcd(argumentsOf(state.desired), argumentsOf(desired)) ?? checkEncryptionFile(state, desired);
}

/** True if the specification adds, changes or removes the EncryptionConfiguration of the manifest, and the cluster has stored objects. */
export function changesOwnEncryption(state: ClusterState, desired: DesiredCluster): boolean {
  return hasStored(state) && !hasSameFile(state.desired, desired);
}

const hasStored = (state: ClusterState): boolean => state.phase === 'Provisioned' || isInitialized(state);
const argumentsOf = ({ controlPlane }: DesiredCluster): ExtraArgs => controlPlane.clusterConfiguration.apiServer.extraArgs;
const hasSameFile = (a: DesiredCluster, b: DesiredCluster): boolean =>
  findDifferences(findEncryptionFile(a.controlPlane), findEncryptionFile(b.controlPlane)).length === 0;

/** Resources that may move to another etcd without their objects, because these expire or are renewed anyway. */
const shortLived: ReadonlySet<string> = new Set(['/events', 'events.k8s.io/events', 'coordination.k8s.io/leases']);

function checkEtcd(before: ExtraArgs, after: ExtraArgs): string | undefined {
  const [from, to] = [etcdPrefix(before), etcdPrefix(after)];
  if (from !== to) {
    return `the API server's argument etcd-prefix cannot change from ${from} to ${to}, because new API servers would find no stored object. Keep it, or create a new cluster`;
  }
  const [old, next] = [etcdOverrides(before), etcdOverrides(after)];
  const moved = [...new Set([...old.keys(), ...next.keys()])].filter(
    (resource) => !shortLived.has(resource) && !(old.get(resource) ?? []).some((server) => next.get(resource)?.includes(server)),
  );
  return moved.length === 0
    ? undefined
    : `the API server's argument etcd-servers-overrides would move ${moved.join(', ')} to another etcd, which lacks the stored objects. Only Events and Leases can move. If only the addresses of an etcd change, keep one old address in this apply`;
}

function checkEncryptionFile(state: ClusterState, desired: DesiredCluster): string | undefined {
  if (!changesOwnEncryption(state, desired)) return undefined;
  const [before, after] = [state.desired, desired].map(({ controlPlane }) => findEncryptionFile(controlPlane));
  const subject = "the API server's argument encryption-provider-config";
  if (after?.isMounted === false && before?.isMounted === true) {
    return `${subject}: no volume of the API server has ${after.path}, so new API servers would lack the keys. Keep the file's folder in extraVolumes`;
  }
  if (after?.parts.length === 0) {
    return `${subject}: the KubeadmControlPlane's files has no ${after.path}, so Slipway cannot check that new API servers can read what is stored. Put the EncryptionConfiguration there`;
  }
  // The plan compares the new EncryptionConfiguration only with the one in `state.desired`. That comparison would miss any other version,
  // whether a control plane still runs with it or an abort would restore it from `previous`.
  const { previous = state.desired } = state;
  const known = hasSameFile(previous, state.desired) || hasSameFile(previous, desired) ? [previous, state.desired] : [];
  const isKnown = controlPlanesOf(state.machines).every((machine) =>
    known.some((each) => templateHash(each, machine) === machine.template),
  );
  return isKnown
    ? undefined
    : `${subject} and its file cannot change before an earlier change of the control plane is complete. Wait for that change, or abort it (slipway resume operation ID --abort)`;
}
