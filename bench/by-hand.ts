import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import Docker from 'dockerode';
import { flannelObjects } from '../activities/addons/flannel.ts';
import { machineRights, type EngineLimits } from '../activities/docker/container-spec.ts';
import { createEngineLimits } from '../activities/docker/engine-limits.ts';
import { flannelImage, haproxyImage, nodeImage, releaseOf, versions } from '../api/versions.mjs';
import { runCommand } from './run-command.ts';
import type { Size } from './size.ts';

const script = (file: string): string => join(import.meta.dirname, 'by-hand', file);

export type ByHand = AsyncDisposable & {
  /** Creates a cluster and deletes it again. Returns the seconds until all its Nodes were Ready. */
  readonly measure: (size: Size) => Promise<number>;
};

/** Prepares the baseline: clusters made with plain kubeadm, in containers with the images and privileges of Slipway's Machines. */
export async function prepareByHand(): Promise<ByHand> {
  const folder = await mkdtemp(join(tmpdir(), 'slipway-bench-by-hand-'));
  const addon = join(folder, 'network-addon.json');
  const items = flannelObjects({ podCIDR: '10.244.0.0/16', image: flannelImage, apiServer: { address: 'API_SERVER', port: 6443 } });
  await writeFile(addon, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
  const limits = await createEngineLimits(new Docker())({ image: nodeImage(), labels: {}, signal: AbortSignal.timeout(60_000) });
  const release = releaseOf();
  const env = {
    ...process.env,
    TMPDIR: folder,
    NODE_IMAGE: nodeImage(),
    HAPROXY_IMAGE: haproxyImage,
    KUBERNETES_VERSION: versions.kubernetes,
    NETWORK_ADDON: addon,
    RUN_FLAGS: runFlags(limits).join(' '),
    ...(release.etcdImageTagIsDefault ? {} : { ETCD_IMAGE_TAG: release.etcdImageTag }),
  };
  const name = 'bench-by-hand';
  const remove = () => runCommand(script('delete.sh'), [name], env);
  return {
    async measure({ controlPlanes, workers }) {
      await remove();
      try {
        return (await runCommand(script('create.sh'), [name, String(controlPlanes), String(workers)], env)).seconds;
      } finally {
        await remove();
      }
    },
    [Symbol.asyncDispose]: () => rm(folder, { recursive: true }),
  };
}

/** Returns the container privileges of Slipway's Machines as flags of `docker run`. */
function runFlags(limits: EngineLimits): readonly string[] {
  const rights = machineRights(limits);
  return [
    ...list(rights.CapAdd, 'cap-add'),
    ...list(rights.CapDrop, 'cap-drop'),
    ...list([...(rights.SecurityOpt ?? []), 'systempaths=unconfined'], 'security-opt'),
    ...(limits.kernelLog ? ['--device=/dev/kmsg'] : []),
    `--cgroupns=${rights.CgroupnsMode}`,
    ...(limits.remapsUsers ? ['--userns=host'] : []),
    ...(limits.kernelModules ? ['--volume=/lib/modules:/lib/modules:ro'] : []),
  ];
}

function list(values: readonly string[] | undefined, flag: string): readonly string[] {
  return (values ?? []).map((value) => `--${flag}=${value}`);
}
