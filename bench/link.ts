/**
 * Brings Kubernetes' software to six hosts, with this checkout and with another, over a link from the worker of 40 Mbit/s and over one
 * without a limit. It needs root and `tc`. Both checkouts send the same software file.
 *
 *   npm run bench:link -- --checkout ../last-release
 */
import { execFile } from 'node:child_process';
import { stat } from 'node:fs/promises';
import { promisify } from 'node:util';
import { versions } from '../api/versions.mjs';
import { findSoftwareFiles } from '../config/software-files.mjs';
import { softwareDir } from '../config/tool-paths.mjs';
import { docker, readInside } from '../test/e2e/harness/docker.ts';
import { startHomeLab } from '../test/full/hosts/home-lab.ts';
import { startInstallation, thisCheckout } from './installation.ts';
import { describeRun, printTable, readFlags, removeOnSignals, say, writeResults } from './run-bench.ts';

const flags = readFlags({ checkout: '', rates: 'none,none,40mbit', port: 19_372, 'ui-port': 19_373 });
const name = 'bench-link';
const tc = async (words: string): Promise<string> => (await promisify(execFile)('tc', words.split(' '))).stdout;

/** Returns the time until all hosts have unpacked the software, and how many times the file has crossed the link. */
async function deliver(checkout: string, rate: string) {
  await using installation = await startInstallation(flags, checkout);
  const { slipway, root } = installation;
  await using lab = await startHomeLab(root, { count: 6, label: name });
  await slipway(...lab.importHosts);
  const { output } = await slipway('generate', 'cluster', name, '--infrastructure', 'ssh', '--worker-machine-count', '5');
  // What this computer sends passes the queue of the hosts' bridge. What they send to each other does not.
  const { NetworkSettings } = await docker.getContainer(lab.hosts[0]?.name ?? '').inspect();
  const queue = `dev br-${Object.values(NetworkSettings.Networks)[0]?.NetworkID.slice(0, 12)}`;
  await tc(`qdisc add ${queue} root ${rate === 'none' ? 'pfifo limit 10000' : `tbf rate ${rate} burst 256k latency 100ms`}`);
  const began = performance.now();
  await slipway(...(await lab.write(output)), '--detach');
  const wait = 'cd /var/lib/slipway; until [ -e host/unpacked ] || [ -e host/software ]; do sleep 0.2; done';
  await Promise.all(lab.hosts.map((host) => readInside(host.name, `mkdir -p /var/lib/slipway; timeout 900 sh -c '${wait}'`)));
  const seconds = (performance.now() - began) / 1000;
  const sent = Number(/Sent (\d+)/.exec(await tc(`-s qdisc show ${queue}`))?.[1]);
  const [file = ''] = findSoftwareFiles(
    { version: versions.kubernetes, architecture: process.arch === 'x64' ? 'amd64' : 'arm64' },
    softwareDir(),
  );
  return { seconds, files: sent / (await stat(file)).size };
}

removeOnSignals();
const sides = [{ side: 'ours', checkout: thisCheckout }, ...(flags.checkout === '' ? [] : [{ side: 'theirs', checkout: flags.checkout }])];
const rounds = [];
for (const rate of flags.rates.split(',')) {
  for (const { side, checkout } of sides) {
    rounds.push({ side, rate, ...(await deliver(checkout, rate)) });
    say(JSON.stringify(rounds.at(-1)));
  }
}
printTable(
  ['CHECKOUT', 'LIMIT', 'TIME', 'FILES SENT'],
  rounds.map(({ side, rate, seconds, files }) => [side, rate, `${seconds.toFixed(1)} s`, files.toFixed(2)]),
);
await writeResults({ ...(await describeRun()), rounds }, 'link');
