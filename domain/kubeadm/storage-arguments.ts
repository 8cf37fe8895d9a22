import type { DesiredControlPlane, ExtraArgs, HostPathMount } from '../../api/desired-cluster.ts';
import type { SecretValue } from '../../api/secrets/secret-value.ts';
import { KUBEADM_MOUNTS } from '../../api/validation/arguments.ts';
import { asFolder } from '../../api/validation/paths.ts';

/** Arguments of the API server that decide where it finds stored objects, and whether it can decrypt them. */
export const storageArguments = ['encryption-provider-config', 'etcd-prefix', 'etcd-servers-overrides'] as const;

const valuesOf = (args: ExtraArgs, name: (typeof storageArguments)[number]): readonly string[] => [args[name] ?? []].flat();

/** Returns the folder of etcd's keys that has all objects, without a final slash, for example "/registry". */
export function etcdPrefix(args: ExtraArgs): string {
  return asFolder(valuesOf(args, 'etcd-prefix').at(-1) ?? '/registry');
}

/** Returns the servers of resources that are stored in another etcd, by group and resource, for example "/events". */
export function etcdOverrides(args: ExtraArgs): ReadonlyMap<string, readonly string[]> {
  const overrides = valuesOf(args, 'etcd-servers-overrides').flatMap((value) => value.split(',').filter((part) => part !== ''));
  return new Map(overrides.map((override) => override.split('#')).map(([resource = '', servers = '']) => [resource, servers.split(';')]));
}

/** The file that a manifest's own argument encryption-provider-config names. */
export type EncryptionFile = {
  /** Path on the Machine. If no volume has the file, the argument's value. */
  readonly path: string;
  readonly isMounted: boolean;
  /** The content, in the parts that `files` of the manifest write and append. Empty if the file gets onto Machines in another way. */
  readonly parts: readonly SecretValue[];
};

const kubeadmMounts = KUBEADM_MOUNTS['kube-apiserver'].map((path) => ({ hostPath: path, mountPath: path }));

/** Returns the control plane's own EncryptionConfiguration; undefined if it has no argument encryption-provider-config. */
export function findEncryptionFile({ clusterConfiguration: { apiServer }, bootstrap }: DesiredControlPlane): EncryptionFile | undefined {
  const inPod = asFolder(valuesOf(apiServer.extraArgs, 'encryption-provider-config').at(-1) ?? '');
  if (inPod === '') return undefined;
  const mounted = findHostPath(inPod, apiServer.extraVolumes);
  const path = mounted ?? inPod;
  const files = bootstrap.files.filter((file) => file.path === path);
  const first = files.findLastIndex(({ append }) => !append);
  // Text that is only appended counts as the whole file, because a new Machine has none before.
  return { path, isMounted: mounted !== undefined, parts: files.slice(Math.max(0, first)).map(({ content }) => content) };
}

/** Returns where the Machine has a file of the API server's Pod. Undefined: no volume has it. */
export function findHostPath(inPod: string, volumes: readonly Pick<HostPathMount, 'hostPath' | 'mountPath'>[]): string | undefined {
  const [volume] = [...volumes, ...kubeadmMounts]
    .map(({ hostPath, mountPath }) => ({ from: asFolder(hostPath), to: asFolder(mountPath) }))
    .filter(({ to }) => `${inPod}/`.startsWith(`${to}/`))
    .toSorted((a, b) => b.to.length - a.to.length);
  return volume && volume.from + inPod.slice(volume.to.length);
}

/** Returns the command with which a user stores all objects of a resource again, with the provider that writes now. */
export function rewriteCommand(resource: string): string {
  return `kubectl get ${resource.startsWith('*') ? 'RESOURCE' : resource} --all-namespaces -o json | kubectl replace -f -`;
}
