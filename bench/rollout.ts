import { releaseBefore } from '../api/kubernetes-releases.mjs';
import { versions } from '../node-image/versions.mjs';
import { startInstallation } from './installation.ts';
import { measureRollout, measureSimulatedRollout, measureSimulatedUpgrade, measureUpgrade } from './measure-rollout.ts';
import { summarizeRollouts } from './rollout-results.ts';
import { describeRun, inRounds, printTable, readFlags, removeOnSignals, say, writeResults } from './run-bench.ts';
import { runCommand } from './run-command.ts';
import { parseSize } from './size.ts';

/**
 * Measures how long it takes to replace Machines on this machine, and how much of that is Slipway's own time. With
 * --rounds 0, only simulated Machines are replaced.
 *
 *   npm run bench:rollout -- --rounds 3 --size 3+2 --port 19350 --ui-port 19351
 *
 * With --against, it compares an upgrade in Docker with the same upgrade by another checkout instead:
 *
 *   npm run bench:rollout -- --against ../older-checkout --from vX.Y.Z --to vX.Y.Z
 */
const versionFlags: Record<'from' | 'to', string> = { from: releaseBefore, to: versions.kubernetes };
const flags = readFlags({ rounds: 3, size: '3+2', against: '', ...versionFlags, port: 19_350, 'ui-port': 19_351 });
const size = parseSize(flags.size);
if (size.workers === 0) throw new RangeError(`--size takes at least one worker, not ${flags.size}: there would be none to replace`);

async function measureRollouts(): Promise<void> {
  await using installation = await startInstallation(flags);
  const rounds = await inRounds(flags.rounds, () => measureRollout(installation, size));
  const upgrade = await measureSimulatedUpgrade(installation, size);
  say(`simulated upgrade: ${JSON.stringify(upgrade)}`);
  const results = { ...(await describeRun()), rounds, upgrade, simulated: await measureSimulatedRollout(installation) };
  const rows = summarizeRollouts(results).map(({ what, aim, value, met }) => [what, aim, value, met]);
  printTable(['MEDIANS', 'AIM', 'MEASURED', 'MET'], rows);
  await writeResults(results, 'rollout');
}

async function upgradeWith(checkout?: string): Promise<number> {
  await using installation = await startInstallation(flags, checkout);
  return await measureUpgrade(installation, size, flags);
}

async function compareUpgrades(checkout: string): Promise<void> {
  const against = (await runCommand('git', ['-C', checkout, 'rev-parse', '--short', 'HEAD'])).output.trim();
  const rounds = await inRounds(flags.rounds, async () => {
    const [theirs, ours] = [await upgradeWith(checkout), await upgradeWith()];
    return { seconds: { ours, theirs }, ratio: ours / theirs };
  });
  const { date, machine } = await describeRun();
  await writeResults({ date, machine, size, from: flags.from, to: flags.to, against, rounds }, 'upgrade');
}

removeOnSignals();
await (flags.against === '' ? measureRollouts() : compareUpgrades(flags.against));
