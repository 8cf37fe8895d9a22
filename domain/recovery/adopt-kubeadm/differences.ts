import { isMap } from '../../../api/read/manifest-document.ts';
import type { ManifestProblem } from '../../../api/read/manifest-problem.ts';
import { partOf } from './endpoint.ts';
import type { KubeadmCluster, KubeadmHost } from './facts.ts';
import { flagsByHand, readArguments } from './flags-by-hand.ts';
import { ownKubeletSettings } from './kubelet-settings.ts';
import { recognizeSafeguards } from './safeguards.ts';
import type { NodeGroup } from './worker-groups.ts';
import { ADD_ENDPOINT } from '../../../api/own-endpoint.ts';

/** A feature of a cluster to adopt that Machines created by Slipway would lack, with advice for the user. */
export type Difference = { readonly message: string; readonly next: string };

/** Matches folders that static Pods may mount without harm to an adoption: every Machine has them, or creates them when needed. */
const everywhere = /^\/(etc\/(ssl|pki|ca-certificates|localtime|kubernetes\/pki)|usr\/(local\/)?share\/ca-certificates|var\/log)(\/|$)/;

type Described = {
  readonly owners: ReadonlyMap<string, NodeGroup>;
  readonly unsaid: readonly ManifestProblem[];
  /** True if the API is reached at the address of the only control plane. */
  readonly isFixed: boolean;
};

export function* findDifferences(cluster: KubeadmCluster, hosts: readonly KubeadmHost[], described: Described): Iterable<Difference> {
  if (described.isFixed) {
    yield {
      message:
        "the cluster's endpoint is the address of its only control plane, which therefore cannot be replaced, upgraded or joined by others yet",
      next: `${ADD_ENDPOINT}.`,
    };
  }
  for (const { path, value, message, expected } of described.unsaid) {
    yield {
      message: `${path.replace(/^.*?kubeadmConfigSpec\./, '')}${value === undefined ? '' : ` (${value})`} cannot be expressed in a manifest: ${message}`,
      next: `The setting stays until the control plane is upgraded. Instead: ${expected}`,
    };
  }
  const byHand = flagsByHand(cluster, hosts);
  if (byHand.length > 0) {
    yield {
      message: `flags that are not in kubeadm's configuration, so a new control plane would lack them: ${byHand.join('; ')}`,
      next: 'Add them to extraArgs of the KubeadmControlPlane.',
    };
  }
  const { safeguards, configuration } = recognizeSafeguards(cluster.configuration, hosts);
  const files = [...listHostFiles(configuration), ...listArgumentFiles(configuration)];
  if (files.length > 0) {
    yield {
      message: `files on the control planes that a new control plane would lack: ${files.join(', ')}`,
      next: 'Add them to files of the KubeadmControlPlane before you scale or upgrade it; otherwise a new API server cannot start.',
    };
  }
  const { serverTLSBootstrap: _ofSafeguard, ...others } = cluster.kubelet;
  const settings = ownKubeletSettings('kubeletServingCertificates' in safeguards ? others : cluster.kubelet).others;
  if (settings.length > 0) {
    yield {
      message: `kubelet settings that last only until the control plane is upgraded: ${settings.join(', ')}`,
      next: 'If new Machines need these settings, set them with files and postKubeadmCommands in the manifest.',
    };
  }
  for (const [name, { single }] of described.owners) {
    if (single.length === 0) continue;
    yield {
      message: `not all Machines of ${name} have these labels or kubelet flags, and new Machines will not get them: ${single.join(', ')}`,
      next: 'No action is needed, unless Pods select Nodes by these labels.',
    };
  }
  const runtimes = cluster.nodes.filter(({ runtime }) => !runtime.startsWith('containerd://'));
  if (runtimes.length > 0) {
    yield {
      message: `${runtimes.map(({ name, runtime }) => `${name} runs ${runtime}`).join(', ')}: new Machines have containerd`,
      next: 'No action is needed, unless Pods depend on the other container runtime.',
    };
  }
}

/** Returns the host paths that the control plane's static Pods mount through `extraVolumes` and that a new Machine would lack. */
function listHostFiles(configuration: KubeadmCluster['configuration']): readonly string[] {
  const volumes = ['apiServer', 'controllerManager', 'scheduler'].flatMap((component): readonly unknown[] => {
    const { extraVolumes } = partOf(configuration, component);
    return Array.isArray(extraVolumes) ? extraVolumes : [];
  });
  const paths = volumes.flatMap((volume) =>
    isMap(volume) && typeof volume['hostPath'] === 'string' && volume['pathType'] !== 'DirectoryOrCreate' ? [volume['hostPath']] : [],
  );
  return [...new Set(paths)].filter((path) => !everywhere.test(path)).toSorted();
}

/** Returns the API server's configuration files in the folders where Slipway keeps its own. No volume of `listHostFiles` reveals them. */
function listArgumentFiles(configuration: KubeadmCluster['configuration']): readonly string[] {
  const values = readArguments(partOf(configuration, 'apiServer')['extraArgs']).map(([, value]) => String(value));
  return values.filter((value) => /^\/etc\/kubernetes\/(pki|slipway)\/.+\.ya?ml$/.test(value));
}
