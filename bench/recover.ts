import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { joinedControlPlanes } from '../domain/state/machine.ts';
import { toolPath } from '../config/tool-paths.mjs';
import { untilTrue } from '../test/e2e/harness/until.ts';
import { applyGenerated, deleteAtEnd, readState } from './by-slipway.ts';
import { startInstallation, type Installation } from './installation.ts';
import { describeRun, inRounds, print, readFlags, removeOnSignals, writeResults } from './run-bench.ts';
import { runCommand } from './run-command.ts';

type Round = {
  /** Seconds of `slipway backup create` for an empty cluster. */
  readonly backup: number;
  /** Seconds from the start of `slipway recover` until the endpoint's API server is ready. */
  readonly serving: number;
  /** Seconds until the recovered cluster has three etcd members again. */
  readonly threeMembers: number;
  /** Seconds until `slipway recover` has ended. */
  readonly all: number;
};

const cluster = 'bench-recover';
const polling = { everyMs: 250, timeoutMs: 15 * 60_000 };

/**
 * Measures how long a recovery in place takes after two of three control planes were removed for good.
 *
 *   npm run bench:recover -- --rounds 3 --port 19340 --ui-port 19341
 */
const flags = readFlags({ rounds: 3, port: 19_340, 'ui-port': 19_341 });

async function measure(installation: Installation): Promise<Round> {
  const { slipway, client, root } = installation;
  const kubeconfig = join(root, `${randomUUID()}.kubeconfig`);
  await using _cluster = deleteAtEnd(installation, cluster);
  await applyGenerated(installation, cluster, { controlPlanes: 3, workers: 1 });
  const members = async () => joinedControlPlanes((await readState(client, cluster)).machines).map(({ name }) => name);
  await slipway('get', 'kubeconfig', cluster, '-f', kubeconfig);
  const isReady = (): Promise<boolean> =>
    runCommand(toolPath('kubectl'), ['--kubeconfig', kubeconfig, '--request-timeout', '2s', 'get', '--raw', '/readyz']).then(
      ({ output }) => output === 'ok',
      () => false,
    );
  const { seconds: backup } = await slipway('backup', 'create', `cluster/${cluster}`);
  const old = await members();
  for (const name of old.slice(1)) await runCommand('docker', ['rm', '--force', '--volumes', name]);
  await untilTrue('the API server to be gone', async () => !(await isReady()), polling);
  const startedAt = performance.now();
  const since = (): number => (performance.now() - startedAt) / 1000;
  const [serving, threeMembers, all] = await Promise.all([
    untilTrue('the API server', isReady, polling).then(since),
    untilTrue('three members', async () => (await members()).filter((name) => !old.slice(1).includes(name)).length === 3, polling).then(
      since,
    ),
    slipway('recover', `cluster/${cluster}`, '--yes').then(since),
  ]);
  return { backup, serving, threeMembers, all };
}

removeOnSignals();
await using shared = await startInstallation(flags);
const rounds = await inRounds(flags.rounds, () => measure(shared));
print(JSON.stringify(rounds, undefined, 2));
await writeResults({ ...(await describeRun()), rounds }, 'recover');
