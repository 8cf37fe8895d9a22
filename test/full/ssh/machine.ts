import { execFile } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { existsSync, readFileSync } from 'node:fs';
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import Docker from 'dockerode';
import { vi } from 'vitest';
import type { CommandRunner, SshTarget } from '../../../activities/seams/command-runner.ts';
import { createSshCommandRunner, type SshLimits } from '../../../activities/ssh/command-runner.ts';
import { waitForSsh } from '../../../activities/ssh/wait-for-ssh.ts';
import { nodeImage, versions } from '../../../api/versions.mjs';
import { findFreePorts } from '../../e2e/harness/free-ports.ts';
import { describeOwner, ownerLabel } from '../../e2e/harness/owner.ts';
import { createKeyPair, type KeyPair } from '../../integration/ssh/in-process-server.ts';
import { missingCapabilities } from '../../../activities/docker/capabilities.ts';

/** A real machine with systemd and an SSH server, in a network of its own. */
export type TestMachine = AsyncDisposable & {
  readonly target: SshTarget;
  readonly container: Docker.Container;
  readonly makeRunner: (limits?: Partial<SshLimits>) => CommandRunner;
  /** Runs a command in the machine without SSH, and returns its standard output. */
  readonly look: (script: string) => Promise<string>;
  readonly waitUntilUp: (onProgress?: (waitingFor: string) => void) => Promise<void>;
};

/** Retries the function `look` until it no longer throws, for at most ten minutes. */
export const eventually = <T>(look: () => Promise<T>): Promise<T> => vi.waitFor(look, { timeout: 600_000, interval: 50 });

export async function startMachine(): Promise<TestMachine> {
  const docker = new Docker();
  const name = `slipway-contract-ssh-${randomBytes(4).toString('hex')}`;
  const labels = { [ownerLabel]: describeOwner() };
  const [clientKey, hostKey] = [createKeyPair(), createKeyPair()];

  const network = await docker.createNetwork({ Name: name, Labels: labels });
  // Without a fixed port, Docker would assign another one after a restart.
  const [port = 0] = await findFreePorts(1);
  const specification = {
    name,
    Hostname: 'demo-cp-x2f9',
    Image: nodeImage(versions.kubernetes),
    Env: ['container=docker'],
    Labels: labels,
    ExposedPorts: { '22/tcp': {} },
    HostConfig: {
      CapAdd: ['ALL'],
      CapDrop: [
        ...(missingCapabilities(readFileSync('/proc/self/status', 'utf8'), readFileSync('/proc/sys/kernel/cap_last_cap', 'utf8')) ?? []),
      ],
      SecurityOpt: ['seccomp=unconfined', 'apparmor=unconfined'],
      MaskedPaths: [],
      ReadonlyPaths: [],
      DeviceCgroupRules: ['a *:* rwm'],
      CgroupnsMode: 'private',
      Tmpfs: { '/run': '', '/tmp': '' },
      Binds: existsSync('/lib/modules') ? ['/lib/modules:/lib/modules:ro'] : [],
      NetworkMode: name,
      PortBindings: { '22/tcp': [{ HostIp: '127.0.0.1', HostPort: String(port) }] },
    },
  };
  const container = await docker.createContainer(specification);
  const remove = async (): Promise<void> => {
    await container.remove({ force: true, v: true });
    await network.remove();
  };

  const look = async (script: string): Promise<string> => {
    const { stdout } = await promisify(execFile)('docker', ['exec', container.id, 'sh', '-c', script]);
    return stdout;
  };
  const makeRunner = (limits: Partial<SshLimits> = {}): CommandRunner =>
    createSshCommandRunner({
      keys: { clientKey: async () => clientKey.privateKey, hostKey: async () => hostKey.publicKey },
      limits,
    });

  try {
    await putKeys(container, clientKey, hostKey);
    await container.start();
    const target = { clusterUid: name, machine: 'demo-cp-x2f9', machineUid: 'machine-1', host: '127.0.0.1', port, user: 'root' };
    return {
      target,
      container,
      makeRunner,
      look,
      waitUntilUp: async (onProgress = () => undefined) => {
        const runner = makeRunner();
        const { signal } = new AbortController();
        await waitForSsh({ runner, target, signal, timeoutMs: 600_000, onProgress });
        await runner.close();
      },
      [Symbol.asyncDispose]: remove,
    };
  } catch (error) {
    await remove();
    throw error;
  }
}

/** Writes the keys before the start, as Slipway does, so that the SSH server finds its host key. */
async function putKeys(container: Docker.Container, clientKey: KeyPair, hostKey: KeyPair): Promise<void> {
  const folder = await mkdtemp(join(tmpdir(), 'slipway-keys-'));
  await mkdir(join(folder, 'root/.ssh'), { recursive: true, mode: 0o700 });
  await mkdir(join(folder, 'etc/ssh'), { recursive: true });
  await writeFile(join(folder, 'root/.ssh/authorized_keys'), `${clientKey.publicKey}\n`, { mode: 0o600 });
  await writeFile(join(folder, 'etc/ssh/ssh_host_ed25519_key'), hostKey.privateKey, { mode: 0o600 });
  const tar = execFile('tar', ['-C', folder, '--owner=0', '--group=0', '-cf', '-', 'root/.ssh', 'etc/ssh/ssh_host_ed25519_key'], {
    encoding: 'buffer',
  });
  const chunks: Buffer[] = [];
  tar.stdout?.on('data', (chunk: Buffer) => chunks.push(Buffer.from(chunk)));
  await once(tar, 'close');
  await container.putArchive(Buffer.concat(chunks), { path: '/' });
  await rm(folder, { recursive: true });
}
