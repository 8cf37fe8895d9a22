import { writeFile } from 'node:fs/promises';
import { loadavg } from 'node:os';
import { join } from 'node:path';
import { parseAllDocuments } from 'yaml';
import { versions } from '../api/versions.mjs';
import { readInside } from '../test/e2e/harness/docker.ts';
import { startTestHosts } from '../test/full/hosts/test-hosts.ts';
import { applyManifest, scaleBySlipway } from './by-slipway.ts';
import { compareHosts, perHost, type HostRound } from './host-results.ts';
import { startInstallation } from './installation.ts';
import { readContainersCpu } from './process-cost.ts';
import { describeRun, parseWhole, print, printTable, readFlags, removeOnSignals, say, writeResults } from './run-bench.ts';

/**
 * Measures the cost of joining SSH hosts to a cluster as worker Machines, first a few and then many at once. The hosts are local systemd
 * containers with real kubelets.
 *
 *   npm run bench:hosts -- --counts 2,10 --rounds 3 --port 19350 --ui-port 19351
 */
const flags = readFlags({ counts: '2,10', rounds: 3, port: 19_350, 'ui-port': 19_351 });
const counts = flags.counts.split(',').map((count) => parseWhole('counts', count));

const name = 'bench-hosts';

/** Script that removes the programs and images that Slipway has put on a host. The distribution's packages stay. */
const forgetSoftware = 'systemctl stop containerd; rm -rf /var/lib/slipway /var/lib/containerd/*; systemctl start containerd';

removeOnSignals();
await using installation = await startInstallation(flags);
const lent = await startTestHosts({ count: 1 + Math.max(...counts), label: name });
await using _hosts = { [Symbol.asyncDispose]: () => lent.remove() };
await createOnHosts();
// The first join of a host is an unmeasured warm-up, because the worker then verifies the software file.
await measureJoin(1);
const rounds: HostRound[] = [];
for (let round = 1; round <= flags.rounds; round += 1) {
  for (const count of counts) {
    rounds.push(await measureJoin(count));
    say(`round ${round}: ${JSON.stringify(rounds.at(-1))}`);
  }
}

const rows = perHost(rounds).map(({ count, ...costs }) => [
  String(count),
  ...[costs.cpu, costs.workerCpu, costs.hostCpu, costs.seconds].map((value) => `${value.toFixed(1)} s`),
]);
printTable(['HOSTS AT ONCE', 'CPU A HOST', 'OF THE WORKER', 'OF THE HOST', 'WALL A HOST'], rows);
const { ratio, met } = compareHosts(rounds);
print(`CPU of a host among many, over one among few: ${ratio.toFixed(2)} (aimed at: at most 1.20, ${met ? 'met' : 'not met'})`);
await writeResults({ ...(await describeRun()), rounds }, 'hosts');

/** Creates a cluster with the first host as control plane. The other hosts stay free for workers. */
async function createOnHosts(): Promise<void> {
  const { slipway, root } = installation;
  const { hosts, user, key } = lent;
  const [keyFile, list] = [join(root, 'owner-key'), join(root, 'hosts.csv')];
  await writeFile(keyFile, key.privateKey, { mode: 0o600 });
  await writeFile(
    list,
    `address,user,name,key file,pool\n${hosts.map((host, index) => `${host.address},${user},${host.name},${keyFile},${index === 0 ? 'control-plane' : 'workers'}\n`).join('')}`,
  );
  await slipway('host', 'import', '-f', list, '--trust-on-first-use');
  const options = ['--infrastructure', 'ssh', '--kubernetes-version', versions.kubernetes, '--worker-machine-count', '0'];
  const documents = [...parseAllDocuments((await slipway('generate', 'cluster', '--long', name, ...options)).output)];
  for (const template of documents.filter((document) => document.get('kind') === 'SSHMachineTemplate')) {
    const pool = String(template.getIn(['metadata', 'name'])).endsWith('-control-plane') ? 'control-plane' : 'workers';
    template.setIn(['spec', 'template', 'spec', 'pool'], pool);
  }
  await applyManifest(installation, name, documents.map(String).join('---\n'));
}

/** Measures `count` hosts joining the cluster at the same time, and then resets the hosts for the next round. */
async function measureJoin(count: number): Promise<HostRound> {
  const workers = lent.hosts.slice(1);
  const [load = Number.NaN] = loadavg();
  const cost = async () => ({
    worker: (await installation.workerCost()).cpuSeconds,
    hosts: await readContainersCpu(workers.map((host) => host.name)),
  });
  const deployment = `machinedeployment/${name}-md-0`;
  const before = await cost();
  const seconds = await scaleBySlipway(installation, deployment, count);
  const after = await cost();
  await scaleBySlipway(installation, deployment, 0);
  await Promise.all(workers.map((host) => readInside(host.name, forgetSoftware)));
  return { count, seconds, workerCpu: after.worker - before.worker, hostCpu: after.hosts - before.hosts, load };
}
