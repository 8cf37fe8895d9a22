import { allowsDataLoss } from '../../api/annotations.ts';
import type { HeldData } from '../state/observation.ts';

type Container = { readonly volumeMounts?: readonly { readonly name: string; readonly readOnly?: boolean }[] };

/** The fields of a Pod that say which folders of its Node it writes to. */
export type PodWithFolders = {
  readonly metadata: {
    readonly namespace?: string;
    readonly annotations?: Readonly<Record<string, string>>;
    readonly ownerReferences?: readonly { readonly kind: string }[];
  };
  readonly spec?: {
    readonly nodeName?: string;
    readonly containers?: readonly Container[];
    readonly volumes?: readonly { readonly name: string; readonly hostPath?: { readonly path: string; readonly type?: string } }[];
  };
  readonly status?: { readonly phase?: string };
};

/** Folders through which a Pod reaches its Node's system, and in which it keeps nothing. */
const ofSystem =
  /^\/(bin|boot|dev|etc|lib|lib64|proc|run|sbin|sys|tmp|usr(?!\/(local|share)\/(?!s?bin|lib|ca-cert|zoneinfo))|opt\/cni|var\/(cache|log|run|tmp)|var\/lib\/(calico|cni|containerd|docker|kubelet))?(\/|$)/;

/** Returns the folders of its Node that a Pod mounts by `hostPath` and may write to. A DaemonSet's or static Pod has them on every Node. */
export function pathsOf({ metadata, spec = {} }: PodWithFolders): readonly string[] {
  const { containers = [], volumes = [] } = spec;
  const isOfNode = metadata.ownerReferences?.some(({ kind }) => kind === 'DaemonSet' || kind === 'Node') === true;
  if (isOfNode) return [];
  const mounts = containers.flatMap(({ volumeMounts = [] }) => volumeMounts);
  return volumes.flatMap(({ name, hostPath }) => {
    const isWritten = mounts.some((mount) => mount.name === name && mount.readOnly !== true);
    if (hostPath === undefined || !isWritten || ofSystem.test(hostPath.path) || /Socket|Device/.test(hostPath.type ?? '')) return [];
    return hostPath.path;
  });
}

/** Returns the data that a Pod has in such folders, unless it has succeeded. */
export function foldersOf(pod: PodWithFolders): readonly HeldData[] {
  const { metadata, spec: { nodeName } = {}, status } = pod;
  if (nodeName === undefined || status?.phase === 'Succeeded') return [];
  const claims = pathsOf(pod).map((path) => `hostPath ${path} of Namespace ${metadata.namespace ?? 'default'}`);
  return claims.length === 0 ? [] : [{ nodes: [nodeName], claims, ...(allowsDataLoss(metadata.annotations) && { scratch: true }) }];
}
