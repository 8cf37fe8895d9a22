import { startTestHosts } from '../test/full/hosts/test-hosts.ts';
import { compareHosts, type HostRound, perHost } from './host-results.ts';
import { startInstallation } from './installation.ts';
import { createOnHosts, measureJoin } from './measure-hosts.ts';
import { describeRun, parseWhole, print, printTable, readFlags, removeOnSignals, say, writeResults } from './run-bench.ts';

/**
 * Measures what it costs to turn hosts into workers, with few and with many at the same time. The hosts are systemd
 * containers on this machine that SSH reaches, with real kubelets.
 *
 *   npm run bench:hosts -- --counts 2,10 --rounds 3 --port 19350 --ui-port 19351
 */
const flags = readFlags({ counts: '2,10', rounds: 3, port: 19_350, 'ui-port': 19_351 });
const counts = flags.counts.split(',').map((count) => parseWhole('counts', count));

removeOnSignals();
await using installation = await startInstallation(flags);
const lent = await startTestHosts({ count: 1 + Math.max(...counts), label: 'bench-hosts' });
await using _hosts = { [Symbol.asyncDispose]: () => lent.remove() };
await createOnHosts(installation, lent);
// The first join also extracts the software from its image, so it is not measured.
await measureJoin(installation, lent, 1);
const rounds: HostRound[] = [];
for (let round = 1; round <= flags.rounds; round += 1) {
  for (const count of counts) {
    rounds.push(await measureJoin(installation, lent, count));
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
