import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { connect } from '../client/client.ts';
import { localHome } from '../client/local/home.ts';
import { isRunning, runningRecord } from '../client/local/process-record.ts';
import { startInstallation, thisCheckout } from './installation.ts';
import { runCommand } from './run-command.ts';
import { simulatedManifest } from './simulated-manifest.ts';
import { createClusters } from './create-clusters.ts';

export type Scene = Awaited<ReturnType<typeof openScene>>;

const cluster = 'main';
const restSeconds = 40;

/** Starts an installation with the simulator, and returns what bench/commands.ts does with its cluster "main". */
export async function openScene(port: number) {
  await using started = new AsyncDisposableStack();
  const installation = started.use(await startInstallation({ port, 'ui-port': port + 1 }));
  const { root, env, slipway, client } = installation;
  await slipway('up', '--simulator-speed', '100');
  process.env['SLIPWAY_HOME'] = root;
  const typed = await connect();
  started.defer(() => typed.close());
  const [manifest, changed] = [join(root, 'main.yaml'), join(root, 'changed.yaml')];
  /** Exit code 1 only says that something differs. */
  const time = async (...args: readonly string[]) =>
    (await runCommand(process.execPath, [join(thisCheckout, 'cli/slipway.mjs'), ...args], env, 1)).seconds;
  const running = started.move();
  let replicas = 3;

  return {
    root,
    client,
    typed,
    cluster,
    manifest,
    slipway,
    time,
    plan: () => time('plan', '-f', changed),
    rollOut: () => time('apply', '-f', changed, '--yes'),
    /** Creates one more small cluster, and returns the seconds of its deletion. */
    createAndDelete: async (): Promise<number> => {
      const name = `passing-${Date.now()}`;
      await createClusters(client, { names: [name], parallel: 1, workers: 1 });
      return time('delete', 'cluster', name, '--yes');
    },
    async apply(workers: number): Promise<void> {
      // A /14 has a /24 for each of a thousand Nodes.
      const text = simulatedManifest(cluster, { controlPlanes: 3, workers }).replace(/[\d.]+\/16/, '10.244.0.0/14');
      await writeFile(manifest, text);
      await writeFile(changed, text.replace(/^ {4}spec: \{\}$/m, '    spec: {preKubeadmCommands: [echo new]}'));
      await slipway('apply', '-f', manifest, '--yes');
    },
    /** Scales by one, and returns the seconds from the operation's end until the CLI has exited, or the client's `follow` has returned. */
    async lateness(by: 'cli' | 'client'): Promise<number> {
      const machineDeployment = `${cluster}-md-0`;
      replicas = 7 - replicas;
      if (by === 'cli') await slipway('scale', `md/${machineDeployment}`, '--replicas', String(replicas), '--yes');
      else await typed.follow(await typed.scale({ cluster, machineDeployment }, replicas));
      const seenAt = Date.now();
      return (seenAt - Date.parse((await typed.get(cluster))?.operation?.endedAt ?? '')) / 1000;
    },
    async coresAtRest(): Promise<number> {
      await delay(restSeconds * 1000);
      const before = await installation.workerCost();
      await delay(restSeconds * 1000);
      return ((await installation.workerCost()).cpuSeconds - before.cpuSeconds) / restSeconds;
    },
    /** Returns the seconds of `up` after the worker and Temporal have been stopped. The simulator keeps its clusters meanwhile. */
    async restartWorker(): Promise<number> {
      for (const name of ['worker', 'web-ui', 'temporal'] as const) {
        const record = runningRecord(localHome(env), name);
        if (record === undefined) continue;
        process.kill(record.pid);
        while (isRunning(record)) await delay(50);
      }
      return time('up', '--port', String(port), '--ui-port', String(port + 1));
    },
    [Symbol.asyncDispose]: () => running.disposeAsync(),
  };
}
