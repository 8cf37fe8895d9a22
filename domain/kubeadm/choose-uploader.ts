import { hasJoined, type Machine } from '../state/machine.ts';

/** The Machine that uploads kubeadm's ClusterConfiguration, and an existing Node to name in kubeadm's configuration file. */
export type Uploader = { readonly machine: Machine; readonly node: string };

/**
 * Chooses the Machine whose kubeadm uploads the ClusterConfiguration. Prefers a Machine of the Kubernetes version being uploaded, even if
 * it has not joined yet, because its kubeadm knows all fields. Else uses the newest Machine; kubeadm can upload the configuration of a
 * later version too.
 * @param retries each retry moves on to another control plane. The preferred one may be switched off, and remediation does not restart a
 * Machine that has not joined.
 */
export function chooseUploader(machines: readonly Machine[], version: string, retries = 0): Uploader | undefined {
  const controlPlanes = machines.filter(({ role }) => role === 'control-plane');
  const joined = controlPlanes.filter(hasJoined).toSorted((a, b) => b.createdAt - a.createdAt);
  const [newest] = joined;
  if (newest === undefined) return undefined;
  const ofVersion = controlPlanes.filter((machine) => machine.version === version);
  const best = ofVersion.find(hasJoined) ?? ofVersion.find(({ phase }) => phase === 'Provisioned' || phase === 'Bootstrapping');
  const inTurn = [...new Set([best ?? newest, ...joined])];
  return { machine: inTurn[retries % inTurn.length] ?? newest, node: newest.name };
}
