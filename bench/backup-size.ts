import { applyGenerated, deleteAtEnd, readState } from './by-slipway.ts';
import { startInstallation } from './installation.ts';
import { describeRun, printTable, readFlags, removeOnSignals, say, writeResults } from './run-bench.ts';
import { runCommand } from './run-command.ts';
import { type Memory, watchMemory } from './watch-memory.ts';

/**
 * Measures the worker's memory while a large etcd is backed up, verified and recovered. etcd's default quota is 2 GiB.
 *
 *   npm run bench:backup-size -- --megabytes 1000 --port 19340 --ui-port 19341
 */
const flags = readFlags({ megabytes: 1000, port: 19_340, 'ui-port': 19_341 });

const cluster = 'bench-backup-size';
/** Permitted growth of the worker's memory in MiB. A backup is streamed, so it must not be held in memory. */
const aim = 150;

const pki = '/etc/kubernetes/pki/etcd';
const etcdctl = `etcdctl --endpoints=https://127.0.0.1:2379 --cacert=${pki}/ca.crt --cert=${pki}/server.crt --key=${pki}/server.key`;

type Measured = { readonly what: string; readonly seconds: number; readonly memory: Memory };

removeOnSignals();
await using installation = await startInstallation(flags);
await using _cluster = deleteAtEnd(installation, cluster);
await applyGenerated(installation, cluster, { controlPlanes: 1, workers: 0 });
const [machine] = (await readState(installation.client, cluster)).machines;
if (machine === undefined) throw new Error(`${cluster} has no Machine`);
const measured: Measured[] = [];
const command = async (what: string, ...args: readonly string[]): Promise<void> => {
  const { result, memory } = await watchMemory(installation, () => installation.slipway(...args));
  measured.push({ what, seconds: result.seconds, memory });
  say(`${what}: ${result.seconds.toFixed(1)} s, worker ${memory.before.toFixed(0)} → at most ${memory.most.toFixed(0)} MiB`);
};
await command('backup, empty', 'backup', 'create', cluster);
const databaseBytes = await fillEtcd(machine.name, flags.megabytes);
say(`etcd's database has ${databaseBytes} bytes`);
await command('backup', 'backup', 'create', cluster);
await command('verify', 'backup', 'verify', cluster);
await runCommand('docker', ['rm', '--force', '--volumes', machine.name]);
await command('recover', 'recover', `cluster/${cluster}`, '--yes');

const rows = measured.map(({ what, seconds, memory }) => [
  what,
  seconds.toFixed(1),
  memory.before.toFixed(0),
  memory.most.toFixed(0),
  memory.growth.toFixed(0),
  memory.growth <= aim ? 'yes' : 'no',
]);
printTable(['WHAT', 'SECONDS', 'MIB BEFORE', 'AT MOST', 'GROWTH', `<= ${aim}`], rows);
await writeResults({ ...(await describeRun()), databaseBytes, measured }, 'backup-size');

/**
 * Fills etcd with values of 1 MB each. They are random, so that they cannot be compressed, and their keys are outside the API server's
 * prefix, so that no watch cache holds them.
 * @returns the size of etcd's database afterwards, in bytes
 */
async function fillEtcd(container: string, megabytes: number): Promise<number> {
  const inside = (script: string) => runCommand('docker', ['exec', container, 'sh', '-ec', script]);
  await inside(
    `i=0; while [ "$i" -lt ${megabytes} ]; do head -c 1000000 /dev/urandom | ${etcdctl} put "/slipway-bench/$i" >/dev/null; i=$((i + 1)); done`,
  );
  return Number((await inside('stat -c %s /var/lib/etcd/member/snap/db')).output);
}
