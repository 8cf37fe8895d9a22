import { apiServerArgument, startHomeLab } from '../test/full/hosts/home-lab.ts';
import { startInstallation } from './installation.ts';
import { describeRun, inRounds, print, readFlags, removeOnSignals, writeResults } from './run-bench.ts';
import { median } from './statistics.ts';

/**
 * Measures the seconds that a new argument of the API servers takes, in place and by replacement, in turns on one cluster. The hosts are
 * local systemd containers, `--spare` more than the control planes.
 *
 *   npm run bench:settings -- --rounds 3 --replicas 3 --spare 1 --port 19370 --ui-port 19371
 */
const flags = readFlags({ rounds: 3, replicas: 3, spare: 1, port: 19_370, 'ui-port': 19_371 });
const { replicas, spare } = flags;

removeOnSignals();
await using installation = await startInstallation(flags);
const { slipway, root } = installation;
await using lab = await startHomeLab(root, { count: replicas + spare, label: 'bench-settings' });
await slipway(...lab.importHosts);
const options = ['--infrastructure', 'ssh', '--control-plane-machine-count', String(replicas), '--virtual-address', lab.freeAddress(200)];
const { output: generated } = await slipway('generate', 'cluster', '--long', 'bench-settings', ...options);
await slipway(...(await lab.write(generated)));

let hours = 1;
async function measure(way: 'in-place' | 'replace'): Promise<number> {
  const edits = {
    ...apiServerArgument('event-ttl', `${(hours += 1)}h`),
    'KubeadmControlPlane metadata.annotations': { 'slipway.dev/upgrade': way },
  };
  return (await slipway(...(await lab.write(generated, edits)))).seconds;
}

const rounds = await inRounds(flags.rounds, async () => ({ inPlace: await measure('in-place'), replaced: await measure('replace') }));
print(
  `in place, over replacement: ${median(rounds.map(({ inPlace, replaced }) => inPlace / replaced)).toFixed(2)} (aimed at: at most 0.50)`,
);
await writeResults({ ...(await describeRun()), replicas, spare, rounds }, 'settings');
