import { writeFile } from 'node:fs/promises';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { isMap, parseAllDocuments } from 'yaml';
import { versions } from '../node-image/versions.mjs';
import { docker, readInside } from '../test/e2e/harness/docker.ts';
import type { TestHosts } from '../test/full/hosts/test-hosts.ts';
import type { HostRound } from './host-results.ts';
import type { Installation } from './installation.ts';

const name = 'bench-hosts';

/** Script that removes the programs and images that Slipway has put on a host. The distribution's packages stay. */
const forgetSoftware = 'systemctl stop containerd; rm -rf /var/lib/slipway /var/lib/containerd/*; systemctl start containerd';

/** Creates a cluster with the first host as control plane. The other hosts stay free for workers. */
export async function createOnHosts({ slipway, root }: Installation, { hosts, user, key }: TestHosts): Promise<void> {
  const [keyFile, list, manifest] = [join(root, 'owner-key'), join(root, 'hosts.csv'), join(root, `${name}.yaml`)];
  await writeFile(keyFile, key.privateKey, { mode: 0o600 });
  await writeFile(
    list,
    `address,user,name,key file,pool\n${hosts.map((host, index) => `${host.address},${user},${host.name},${keyFile},${index === 0 ? 'control-plane' : 'workers'}\n`).join('')}`,
  );
  await slipway('host', 'import', '-f', list, '--trust-on-first-use');
  const flags = ['--infrastructure', 'ssh', '--kubernetes-version', versions.kubernetes, '--worker-machine-count', '0'];
  const { output } = await slipway('generate', 'cluster', name, ...flags);
  const documents = parseAllDocuments(output);
  if (!Array.isArray(documents)) throw new Error('nothing was generated');
  for (const document of documents) {
    if (!isMap(document.contents) || document.get('kind') !== 'SSHMachineTemplate') continue;
    document.setIn(
      ['spec', 'template', 'spec', 'pool'],
      String(document.getIn(['metadata', 'name'])).endsWith('-control-plane') ? 'control-plane' : 'workers',
    );
  }
  await writeFile(manifest, documents.map(String).join('---\n'));
  await slipway('apply', '-f', manifest, '--yes', '--on-failure', 'block');
}

/** Lets `count` hosts join at the same time, and then restores them to their state before. */
export async function measureJoin({ slipway, workerCost }: Installation, { hosts }: TestHosts, count: number): Promise<HostRound> {
  const workers = hosts.slice(1);
  const [load = Number.NaN] = loadavg();
  const cost = async () => ({
    worker: (await workerCost()).cpuSeconds,
    hosts: (await Promise.all(workers.map((host) => readCpuSeconds(host.name)))).reduce((sum, each) => sum + each, 0),
  });
  const scale = (replicas: number) => slipway('scale', `machinedeployment/${name}-md-0`, '--replicas', String(replicas), '--yes');
  const before = await cost();
  const { seconds } = await scale(count);
  const after = await cost();
  await scale(0);
  await Promise.all(workers.map((host) => readInside(host.name, forgetSoftware)));
  return { count, seconds, workerCpu: after.worker - before.worker, hostCpu: after.hosts - before.hosts, load };
}

/** Returns the CPU seconds of everything in a container since its start. */
async function readCpuSeconds(container: string): Promise<number> {
  const {
    cpu_stats: {
      cpu_usage: { total_usage: nanoseconds },
    },
  } = await docker.getContainer(container).stats({ stream: false, 'one-shot': true });
  return nanoseconds / 1e9;
}
