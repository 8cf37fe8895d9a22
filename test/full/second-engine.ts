import { execFile, spawn } from 'node:child_process';
import { once } from 'node:events';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { connect, createServer } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { finished, pipeline } from 'node:stream/promises';
import { promisify } from 'node:util';
import Docker from 'dockerode';
import { findDaemon } from '../../setup/docker-daemon.mjs';
import { docker } from '../e2e/harness/docker.ts';
import { until } from '../e2e/harness/until.ts';

export type SecondEngine = {
  readonly docker: Docker;
  /** Address of the second Docker engine, as a value for DOCKER_HOST. */
  readonly address: string;
  /** Command prefix that runs a program in the second Docker engine's network namespace. */
  readonly enter: readonly string[];
  readonly remove: () => Promise<void>;
};

/** A script that listens on loopback ports in the second engine's network, and forwards each to the Unix socket FOLDER/PORT. */
const relayScript = `const net = require('node:net');
const [folder, ...ports] = process.argv.slice(1);
for (const port of ports) {
  net.createServer((near) => require('node:stream').pipeline(near, net.connect(folder + '/' + port), near, () => {})).listen(port, '127.0.0.1');
}`;

/**
 * Starts a second Docker engine with a network, a loopback and a host name of its own, and copies images to it. From
 * that network only `ports` of this host's loopback can be reached. Needs root.
 */
export async function startSecondEngine(wanted: {
  readonly images: readonly string[];
  readonly ports: readonly number[];
}): Promise<SecondEngine> {
  const folder = await mkdtemp(join(tmpdir(), 'slipway-engine-'));
  const socketPath = join(folder, 'docker.sock');
  const relays = wanted.ports.map((port) =>
    createServer((near) => void pipeline(near, connect(port, '127.0.0.1'), near).catch(() => undefined)).listen(join(folder, String(port))),
  );
  await writeFile(join(folder, 'daemon.json'), JSON.stringify({ 'data-root': join(folder, 'data'), hosts: [`unix://${socketPath}`] }));
  // Mounts an empty /run to hide the host's Docker engine and containerd. Killing `unshare` ends all processes of the second engine.
  const script = `mount -t tmpfs tmpfs /run; hostname second; ip link set lo up
    node=$1 relay=$2 dockerd=$3 folder=$4; shift 4
    "$node" --eval "$relay" "$folder" "$@" &
    "$dockerd" --config-file "$folder/daemon.json" >"$folder/log" 2>&1 &
    wait`;
  const namespaces = ['--net', '--uts', '--pid', '--fork', '--kill-child', '--mount-proc'];
  const values = [process.execPath, relayScript, findDaemon() ?? 'dockerd', folder, ...wanted.ports.map(String)];
  const holder = spawn('unshare', [...namespaces, 'sh', '-ec', script, 'sh', ...values], { stdio: ['ignore', 'ignore', 'inherit'] });
  const ended = once(holder, 'exit');
  const second = new Docker({ socketPath });
  const remove = async (): Promise<void> => {
    // Removes the containers through the engine first, because their cgroups would remain after the engine is killed.
    for (const { Id } of await second.listContainers({ all: true }).catch(() => [])) await second.getContainer(Id).remove({ force: true });
    holder.kill('SIGKILL');
    await ended;
    for (const relay of relays) relay.close();
    await rm(folder, { recursive: true, force: true, maxRetries: 10 });
  };
  try {
    await until('the second engine to answer', () => second.version(), { timeoutMs: 180_000 });
    for (const image of wanted.images) await finished((await second.loadImage(await docker.getImage(image).get())).resume());
  } catch (error) {
    const { stdout: log } = await promisify(execFile)('tail', [join(folder, 'log')]).catch(() => ({ stdout: '' }));
    await remove();
    throw new Error(`the second engine did not start:\n${log}`, { cause: error });
  }
  return { docker: second, address: `unix://${socketPath}`, enter: ['nsenter', `--target=${holder.pid}`, '--net'], remove };
}
