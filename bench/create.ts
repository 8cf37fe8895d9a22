import { defined } from '../api/defined.ts';
import { prepareByHand } from './by-hand.ts';
import { startInstallation } from './installation.ts';
import { measureCreate, type Measured } from './measure-create.ts';
import { renderReport } from './report.ts';
import type { CreateResults } from './results.ts';
import { describeRun, readFlags, removeOnSignals, say, writeResults } from './run-bench.ts';
import { formatSize, parseSize, type Size } from './size.ts';

/**
 * Measures how long the creation of a cluster takes: kubeadm by hand and Slipway by turns, on this machine with the
 * same image.
 *
 *   npm run bench:create -- --sizes 1+1,3+3 --rounds 3 --idle-minutes 3 --port 19330 --ui-port 19331 [--peer PROGRAM]
 */
const flags = readFlags({ sizes: '1+1,3+3', rounds: 3, 'idle-minutes': 3, port: 19_330, 'ui-port': 19_331, peer: '' });
const sizes = flags.sizes.split(',').map(parseSize);
const peer = flags.peer === '' ? undefined : flags.peer;

removeOnSignals();
await using byHand = await prepareByHand();
await using installation = await startInstallation(flags);
const empty = await installation.workerMemory();
const measured = new Map(sizes.map((size): [Size, Measured[]] => [size, []]));
for (let round = 1; round <= flags.rounds; round += 1) {
  for (const size of sizes) {
    const idleMinutes = round === flags.rounds && size === sizes.at(-1) ? flags['idle-minutes'] : 0;
    const result = await measureCreate({ byHand, installation, size, handFirst: round % 2 === 1, peer, idleMinutes });
    measured.get(size)?.push(result);
    say(`round ${round}, ${formatSize(size)}: ${JSON.stringify({ ...result.round, path: undefined })}`);
  }
}

const all = [...measured.values()].flat();
const results: CreateResults = {
  ...(await describeRun()),
  sizes: [...measured].map(([size, each]) => ({ size: formatSize(size), rounds: each.map(({ round }) => round) })),
  workerMemory: { empty, most: Math.max(empty, ...all.map(({ workerMemory }) => workerMemory)) },
  ...defined({ idleTasksPerMinute: all.at(-1)?.idleTasksPerMinute }),
};
process.stdout.write(renderReport(results));
await writeResults(results, 'create');
