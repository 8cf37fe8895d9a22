import { appendFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { toolPath } from '../config/tool-paths.mjs';
import { chartProxy, startChartRepository } from '../test/chart-repository.ts';
import { findHelm } from '../workers/set-up.ts';
import { deleteAtEnd } from './by-slipway.ts';
import { startInstallation } from './installation.ts';
import { describeRun, inRounds, print, readFlags, removeOnSignals, writeResults } from './run-bench.ts';
import { runCommand } from './run-command.ts';
import { median } from './statistics.ts';

/**
 * Measures the seconds that a release takes until it is available: with `helm install --wait`, and with a whole `slipway apply` that adds
 * `--releases` of them, its plan and download included. `unchanged` is an apply that has nothing to do.
 *
 *   npm run bench:helm -- --rounds 3 --releases 3 --port 19360 --ui-port 19361
 */
const flags = readFlags({ rounds: 3, releases: 3, port: 19_360, 'ui-port': 19_361 });
const cluster = 'bench-helm';

removeOnSignals();
await findHelm();
await using installation = await startInstallation(flags);
await using _cluster = deleteAtEnd(installation, cluster);
using cleanUp = new DisposableStack();
const repository = cleanUp.adopt(await startChartRepository([{ version: '1.0.0' }]), ({ stop }) => stop());
const { slipway, root } = installation;
const [manifest, kubeconfig] = [join(root, 'cluster.yaml'), join(root, 'kubeconfig')];
await writeFile(manifest, (await slipway('generate', 'cluster', cluster, '--worker-machine-count', '1')).output);
await slipway('apply', '-f', manifest, '--yes');
await slipway('get', 'kubeconfig', cluster, '-f', kubeconfig);

let count = 0;
const rounds = await inRounds(flags.rounds, async () => {
  const names = Array.from({ length: flags.releases }, () => `release-${(count += 1)}`);
  let byHand = 0;
  for (const name of names) {
    const args = [
      'install',
      `hand-${name}`,
      'probe',
      `--repo=${repository.url}`,
      '--version=1.0.0',
      '--wait',
      `--kubeconfig=${kubeconfig}`,
    ];
    byHand += (await runCommand(toolPath('helm'), args, { HOME: root })).seconds;
    await appendFile(manifest, `---\n${stringify(chartProxy(name, { repoURL: repository.url, version: '1.0.0' }))}`);
  }
  const { seconds } = await slipway('apply', '-f', manifest, '--yes');
  const unchanged = await slipway('apply', '-f', manifest, '--yes');
  return { byHand: byHand / names.length, slipway: seconds / names.length, unchanged: unchanged.seconds };
});
const extra = (perApply: (round: (typeof rounds)[number]) => number): string =>
  median(rounds.map((round) => round.slipway - perApply(round) / flags.releases - round.byHand)).toFixed(1);
print(`a release takes ${extra(() => 0)} s more than by hand, or ${extra((round) => round.unchanged)} s without what every apply takes`);
await writeResults({ ...(await describeRun()), releases: flags.releases, rounds }, 'helm');
