/**
 * Times the README's first cluster, from the first command to three Ready control planes. The laptop has empty caches and a link of 40
 * Mbit/s; the hosts reach the stand-ins for upstream's sites without a limit. It needs root and `tc`.
 *
 *   npm run bench:laptop -- --checkout ../last-release
 */
import { mkdtemp, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cacheDir } from '../config/tool-paths.mjs';
import { lendParts, makeLaptop, pretendQueue } from '../test/full/first-run/laptop.ts';
import { allProjects, installUnpinned, publishOwnBuilds } from '../test/full/first-run/published.ts';
import { startHomeLab } from '../test/full/hosts/home-lab.ts';
import { startSites } from '../test/integration/setup/support/sites.ts';
import { describeRun, print, printTable, readFlags, removeOnSignals, say, writeResults } from './run-bench.ts';

const flags = readFlags({ checkout: '', rate: '40mbit' });
const folder = await mkdtemp(join(tmpdir(), 'slipway-bench-'));
const files = join(folder, 'sites');

type Side = { readonly name: string; readonly command: string; readonly start: string; readonly hasEverything?: true };

async function measure({ name, command, start, hasEverything }: Side) {
  await using lab = await startHomeLab(folder, { count: 3, label: 'bench-laptop' });
  await Promise.all(lab.hosts.map((host) => pretendQueue(host.name)));
  using sites = await startSites(files, lab.freeAddress(1));
  const link = hasEverything ? { env: { SLIPWAY_SOFTWARE: 'file' } } : { rate: flags.rate };
  await using laptop = await makeLaptop({ command, mirror: sites.url, lab, ...link });
  if (hasEverything) await lendParts(laptop.home, cacheDir(), ['software', 'temporal', 'temporal-server', 'ui-server']);
  // The last release needs apt and a compiler. It takes this computer's Go, whose download is not in its time.
  const tools = start.includes('setup') ? `PATH=$PATH:${process.env['PATH']}; ` : '';
  const began = performance.now();
  const lap = async (script: string) => ({ output: await laptop.sh(script), at: (performance.now() - began) / 1000 });
  const started = await lap(tools + start);
  const generate = `generate cluster lab --infrastructure ssh --control-plane-machine-count 3 --virtual-address ${lab.freeAddress(200)}`;
  const added = await lap(`slipway host add node1 node2 node3; slipway ${generate} > lab.yaml`);
  // Times the last init or join, which ends when its Node is Ready. `apply` itself also waits for the first backup.
  let seconds = 0;
  await laptop.sh('slipway apply -f lab.yaml --yes', (line) => {
    if (/ (init|join): done/.test(line)) seconds = (performance.now() - began) / 1000;
  });
  const [, minutes = 0, rest = 0] = /set-up: done in (?:(\d+)m)?([\d.]+)s/.exec(started.output) ?? [];
  const result = {
    name,
    seconds,
    setUp: Number(minutes) * 60 + Number(rest),
    create: seconds - added.at,
    megabytes: (await laptop.countSent()) / 1e6,
  };
  say(JSON.stringify(result));
  return result;
}

removeOnSignals();
try {
  const [command] = await Promise.all([installUnpinned(folder), publishOwnBuilds(files, allProjects)]);
  const ours = await measure({ name: 'ours', command, start: 'slipway up' });
  const alone = await measure({ name: 'ours, with everything at hand', command, start: 'slipway up', hasEverything: true });
  const earlier = {
    name: 'theirs',
    command: join(flags.checkout, 'cli/bin.mjs'),
    start: 'slipway setup --only tools --only hosts --only server; slipway up',
  };
  const rounds = [ours, alone, ...(flags.checkout === '' ? [] : [await measure(earlier)])];
  printTable(
    ['CHECKOUT', 'IN ALL', 'SET-UP', 'CREATE', 'SENT'],
    rounds.map(({ name, seconds, setUp, create, megabytes }) => [
      name,
      ...[seconds, setUp, create].map((each) => `${each.toFixed(0)} s`),
      `${megabytes.toFixed(1)} MB`,
    ]),
  );
  print(`to the create alone and Temporal's download: ${(ours.seconds / (alone.create + ours.setUp)).toFixed(2)} (aim: at most 1.25)`);
  if (rounds[2] !== undefined) print(`to theirs: ${(ours.seconds / rounds[2].seconds).toFixed(2)} (aim: at most 0.30)`);
  await writeResults({ ...(await describeRun()), rounds }, 'laptop');
} finally {
  await rm(folder, { recursive: true });
}
