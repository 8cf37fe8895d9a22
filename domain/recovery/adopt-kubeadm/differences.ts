import { isMap } from '../../../api/read/manifest-document.ts';
import type { ManifestProblem } from '../../../api/read/manifest-problem.ts';
import { partOf } from './endpoint.ts';
import type { KubeadmCluster, KubeadmHost } from './facts.ts';
import { flagsByHand } from './flags-by-hand.ts';
import { ownKubeletSettings } from './kubelet-settings.ts';
import type { NodeGroup } from './worker-groups.ts';

/** Something that the cluster has and that new Machines created by Slipway would lack, with advice. */
export type Difference = { readonly message: string; readonly next: string };

/** Folders that exist on every Machine or are created when needed. */
const everywhere = /^\/(etc\/(ssl|pki|ca-certificates|localtime|kubernetes\/pki)|usr\/(local\/)?share\/ca-certificates|var\/log)(\/|$)/;

export function findDifferences({
  cluster,
  hosts,
  owners,
  unsaid,
  isFixed,
}: {
  readonly cluster: KubeadmCluster;
  readonly hosts: readonly KubeadmHost[];
  readonly owners: ReadonlyMap<string, NodeGroup>;
  readonly unsaid: readonly ManifestProblem[];
  /** True if the API is reached at the address of the only control plane. */
  readonly isFixed: boolean;
}): readonly Difference[] {
  const { configuration, kubelet, nodes } = cluster;
  const [byHand, files, settings] = [flagsByHand(cluster, hosts), listHostFiles(configuration), ownKubeletSettings(kubelet).others];
  const runtimes = nodes.filter(({ runtime }) => !runtime.startsWith('containerd://'));
  return [
    ...(isFixed
      ? [
          {
            message:
              "it is reached at its only control plane's own address: that one can then never be replaced, and so neither upgraded nor joined by others",
            next: 'Give it an endpoint of its own before it is taken over, if that matters: controlPlaneEndpoint of kubeadm.',
          },
        ]
      : []),
    ...unsaid.map(({ path, value, message, expected }) => ({
      message: `${path.replace(/^.*?kubeadmConfigSpec\./, '')}${value === undefined ? '' : ` (${value})`} cannot be said in a manifest: ${message}`,
      next: `It holds until the control plane is upgraded. Instead: ${expected}`,
    })),
    ...(byHand.length === 0
      ? []
      : [
          {
            message: `flags that kubeadm does not know of, which a new control plane lacks: ${byHand.join('; ')}`,
            next: 'Add them to extraArgs of the KubeadmControlPlane.',
          },
        ]),
    ...(files.length === 0
      ? []
      : [
          {
            message: `files of the control planes that a new one lacks: ${files.join(', ')}`,
            next: 'Add them to files of the KubeadmControlPlane before it grows or is upgraded: its API server would not start.',
          },
        ]),
    ...(settings.length === 0
      ? []
      : [
          {
            message: `settings of all kubelets that hold until the control plane is upgraded: ${settings.join(', ')}`,
            next: 'Nothing, where new Machines may do without; else a file and postKubeadmCommands of the manifest can set them.',
          },
        ]),
    ...[...owners].flatMap(([name, { single }]) =>
      single.length === 0
        ? []
        : [
            {
              message: `not all Machines of ${name} have these, and new ones will not: ${single.join(', ')}`,
              next: 'Nothing, unless Pods ask for them.',
            },
          ],
    ),
    ...(runtimes.length === 0
      ? []
      : [
          {
            message: `${runtimes.map(({ name, runtime }) => `${name} runs ${runtime}`).join(', ')}: new Machines have containerd`,
            next: 'Nothing, unless Pods need the other runtime.',
          },
        ]),
  ];
}

/** Returns files on the control planes that their static Pods mount, apart from kubeadm's own. */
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
