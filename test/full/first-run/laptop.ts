import { randomBytes } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { foldersOnPath, runCommand } from '../../../setup/run-command.mjs';
import { checkout } from '../../../setup/survey.mjs';
import { docker, readInside } from '../../e2e/harness/docker.ts';
import type { startHomeLab } from '../hosts/home-lab.ts';

type Lab = Awaited<ReturnType<typeof startHomeLab>>;

/** All that the user finds on PATH, beside Node.js, Slipway and ssh. */
const programs = ['sh', 'env', 'tar', 'gzip', 'ssh-keygen'];

const find = (program: string): string =>
  foldersOnPath()
    .map((folder) => join(folder, program))
    .find(existsSync) ?? program;

/**
 * Makes a computer with empty caches that has `command` as `slipway`, but neither Go, Docker nor a C compiler. With a `lab`, it has a link
 * of its own to the hosts' network, with that rate in both directions, and `ssh node1` works. Needs root.
 */
export async function makeLaptop(options: {
  readonly command: string;
  readonly mirror: string;
  readonly lab?: Lab;
  readonly rate?: string;
  readonly env?: Readonly<Record<string, string>>;
}) {
  const { command, mirror, lab, rate = '10gbit' } = options;
  await using undo = new AsyncDisposableStack();
  const [home, name] = [await mkdtemp(join(tmpdir(), 'slipway-laptop-')), `lap${randomBytes(3).toString('hex')}`];
  undo.defer(() => rm(home, { recursive: true, force: true }));
  const bin = join(home, 'bin');
  await mkdir(bin);
  await Promise.all(programs.map((program) => symlink(find(program), join(bin, program))));
  await Promise.all([symlink(process.execPath, join(bin, 'node')), symlink(command, join(bin, 'slipway'))]);
  if (lab !== undefined) {
    await letSshIn(home, lab);
    await connect(name, lab, rate);
    undo.defer(async () => void (await runCommand('ip', ['netns', 'delete', name])));
  }
  const env = { HOME: home, PATH: bin, NO_COLOR: '1', SLIPWAY_NO_SERVICE: '1', SLIPWAY_MIRROR: mirror, ...options.env };
  const variables = Object.entries({ DOCKER_HOST: `unix://${home}/no-docker.sock`, ...env }).map((variable) => variable.join('='));
  const [first, ...enter] = lab === undefined ? ['env'] : ['nsenter', `--net=/run/netns/${name}`, 'env'];
  /** Runs a script in the user's home, and returns all that it prints. */
  const sh = (script: string, onLine: (line: string) => void = () => undefined): Promise<string> =>
    runCommand(first, [...enter, '-i', ...variables, 'sh', '-ec', `exec 2>&1; ${script}`], {
      cwd: home,
      onLine,
      log: join(checkout, 'test-output', 'laptop.log'),
    });
  undo.defer(async () => void (await sh('[ ! -e .slipway ] || slipway down')));
  /** Returns the bytes that have left the laptop. */
  const countSent = async (): Promise<number> =>
    Number(/Sent (\d+)/.exec(await runCommand('tc', ['-n', name, '-s', 'qdisc', 'show', 'dev', 'eth0']))?.[1]);
  const kept = undo.move();
  return { home, sh, countSent, [Symbol.asyncDispose]: () => kept.disposeAsync() };
}

async function letSshIn(home: string, { hosts, key }: Lab): Promise<void> {
  const [config, keyFile] = [join(home, 'ssh_config'), join(home, 'key')];
  const names = hosts.map(({ address }, index) => `Host node${index + 1}\nHostName ${address}\n`).join('');
  const all = `Host *\nUser lender\nIdentityFile ${keyFile}\nStrictHostKeyChecking accept-new\nUserKnownHostsFile ${home}/known_hosts\n`;
  await writeFile(config, names + all);
  await writeFile(keyFile, key.privateKey, { mode: 0o600 });
  // ssh ignores HOME.
  await writeFile(join(home, 'bin/ssh'), `#!/bin/sh\nexec /usr/bin/ssh -F ${config} "$@"\n`, { mode: 0o755 });
}

async function connect(name: string, lab: Lab, rate: string): Promise<void> {
  const { NetworkSettings } = await docker.getContainer(lab.hosts[0]?.name ?? '').inspect();
  const { NetworkID = '', IPPrefixLen } = Object.values(NetworkSettings.Networks)[0] ?? {};
  const shaped = `root tbf rate ${rate} burst 256k latency 100ms`;
  const script = `ip netns add ${name}
ip link add ${name} master br-${NetworkID.slice(0, 12)} up type veth peer name eth0 netns ${name}
ip -n ${name} address add ${lab.freeAddress(100)}/${IPPrefixLen} dev eth0
ip -n ${name} link set lo up; ip -n ${name} link set eth0 up; ip -n ${name} route add default via ${lab.freeAddress(1)}
tc qdisc add dev ${name} ${shaped}; tc -n ${name} qdisc add dev eth0 ${shaped}`;
  await runCommand('sh', ['-ec', script]);
}

/** Lets a host say that its kernel has nftables' `queue`, as distributions' kernels do. The stand-in for upstream's image works without. */
export function pretendQueue(host: string): Promise<string> {
  const modprobe = `#!/bin/sh\n[ "$1" = nft_queue ] || exec /usr/sbin/modprobe "$@"`;
  return readInside(host, `echo '${modprobe}' >/usr/local/sbin/modprobe; chmod 0755 /usr/local/sbin/modprobe`);
}

/** Gives a laptop the programs that it would have to compile, from this computer's cache. */
export async function lendParts(home: string, from: string, parts: readonly string[]): Promise<void> {
  for (const part of parts) {
    const path = join(home, '.cache/slipway', part);
    await mkdir(dirname(path), { recursive: true });
    await symlink(join(from, part), path);
  }
}
