import { execFile, spawn, type ChildProcess } from 'node:child_process';
import { createHash } from 'node:crypto';
import { existsSync } from 'node:fs';
import { mkdtemp, readFile, rename, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { promisify } from 'node:util';
import { readHostKey } from '../../../activities/hosts/read-host-key.ts';
import { basePackages } from '../../../setup/debian-packages.mjs';
import { cacheDir } from '../../../config/tool-paths.mjs';
import { versions } from '../../../api/versions.mjs';
import { readInside, docker } from '../../e2e/harness/docker.ts';
import { note } from '../../e2e/harness/note.ts';
import { until, untilTrue } from '../../e2e/harness/until.ts';
import type { TestHosts } from './test-hosts.ts';

const execute = promisify(execFile);
const recipe = fileURLToPath(new URL('virtual-host-image.sh', import.meta.url));
const ofServers = ['udev', 'apparmor', 'unattended-upgrades', 'needrestart'];
const ofEveryHost = 'systemd-sysv udev dbus openssh-server sudo procps kmod iproute2 iptables nftables curl'.split(' ');
/** What differs by architecture. The arm64 host has no container runtime, and few packages, because an emulator installs them. */
const kinds = {
  amd64: {
    qemu: ['qemu-system-x86_64'],
    terminal: 'ttyS0',
    packages: [...basePackages.filter((name) => name !== 'haproxy'), ...ofServers],
    wrapper: [],
  },
  arm64: {
    qemu: ['qemu-system-aarch64', '-machine', 'virt', '-cpu', 'cortex-a72'],
    terminal: 'ttyAMA0',
    packages: ofEveryHost,
    wrapper: ['bash', fileURLToPath(new URL('run-with-arm64.sh', import.meta.url))],
  },
} as const;
type Architecture = keyof typeof kinds;
/** Kernel options that speed up a QEMU guest: it keeps the TSC clock on a busy host, and QEMU can reuse translated code. */
const forEmulation = 'no_timer_check tsc=reliable mitigations=off norandmaps';

export type VirtualHost = {
  /** Name of the bridge that carries all its packets. */
  readonly bridge: string;
  /** Starts the virtual machine with `last` as the last octet of its IP address. Returns the address when sshd answers. */
  readonly boot: (last: number) => Promise<string>;
  /** Runs `sudo reboot`. The machine then stays silent until `boot`, like a server whose firmware checks its memory. */
  readonly reboot: () => Promise<void>;
  /** Waits until the machine has shut down for a reboot. */
  readonly untilDown: () => Promise<void>;
  /** Runs a script as root over SSH, and returns its standard output. @throws if it fails */
  readonly run: (script: string) => Promise<string>;
  readonly whileFrozen: <T>(work: () => Promise<T>) => Promise<T>;
  readonly remove: () => void;
};

/**
 * Creates a QEMU virtual machine with the same network, user and SSH key as the other test hosts. It needs no KVM. Its disk and its console
 * log are stored in `folder`. Each name in `emptyDisks` becomes a disk of 4 GiB at /dev/disk/by-id/virtio-NAME.
 */
export async function createVirtualHost(
  lent: TestHosts,
  {
    folder,
    keyFile,
    emptyDisks = [],
    architecture = 'amd64',
  }: { readonly folder: string; readonly keyFile: string; readonly emptyDisks?: readonly string[]; readonly architecture?: Architecture },
): Promise<VirtualHost> {
  const { qemu, terminal } = kinds[architecture];
  await execute('sh', ['-ec', `[ "$(id -u)" = 0 ]; command -v ${qemu[0]}; command -v mmdebstrap`]).catch((cause: unknown) => {
    throw new Error('the virtual host needs root, and: apt-get install qemu-system-x86 qemu-system-arm qemu-user-static mmdebstrap', {
      cause,
    });
  });
  const image = await buildImage(architecture);
  await execute('cp', ['--sparse=always', join(image, 'disk.img'), folder]);
  for (const name of emptyDisks) await execute('truncate', ['--size=4G', join(folder, `${name}.img`)]);
  const bridge = `br-${(await docker.getNetwork(lent.network).inspect()).Id.slice(0, 12)}`;
  await writeFile(join(folder, 'plug-in'), `#!/bin/sh\nip link set "$1" master ${bridge} up\n`, { mode: 0o755 });
  const gateway = await readInside(lent.hosts[0]?.name ?? '', "ip -4 route show default | cut -d ' ' -f 3");
  let machine: ChildProcess | undefined;
  let address = '';

  const run = async (script: string): Promise<string> => {
    const options = [
      '-F',
      'none',
      '-i',
      keyFile,
      '-oBatchMode=yes',
      '-oServerAliveInterval=30',
      `-oUserKnownHostsFile=${join(folder, 'known-hosts')}`,
    ];
    const running = execute('ssh', [...options, `${lent.user}@${address}`, 'sudo sh -e']);
    running.child.stdin?.end(script);
    return (await running).stdout.trim();
  };

  const untilDown = (): Promise<void> => untilTrue('the virtual host to shut down', () => machine?.exitCode === 0);

  return {
    bridge,
    run,
    untilDown,
    async boot(last) {
      address = gateway.replace(/\d+$/, String(last));
      const given = `lend.address=${address}/24 lend.gateway=${gateway} lend.key=${btoa(`${lent.key.publicKey}\n`)}`;
      const args = [
        ['--pdeathsig', 'KILL', 'nice', '-n', '5', ...qemu, '-accel', 'tcg', '-m', '2048', '-nodefaults', '-no-reboot'],
        ['-display', 'none', '-serial', 'file:console.log', '-device', 'virtio-rng-pci'],
        ['-kernel', join(image, 'vmlinuz'), '-initrd', join(image, 'initrd.img')],
        ['-append', `root=/dev/vda rw console=${terminal} net.ifnames=0 ${forEmulation} ${given}`],
        ['-drive', 'file=disk.img,format=raw,if=virtio,cache=unsafe'],
        ...emptyDisks.map((name, index) => [
          '-drive',
          `file=${name}.img,format=raw,if=none,id=${name},cache=unsafe`,
          '-device',
          // A high PCI slot keeps the system's disk at /dev/vda.
          `virtio-blk-pci,drive=${name},serial=${name},addr=${10 + index}`,
        ]),
        [
          '-netdev',
          'tap,id=lan,script=./plug-in,downscript=no',
          '-device',
          `virtio-net-pci,netdev=lan,mac=52:54:00:12:34:${last.toString(16).padStart(2, '0')}`,
        ],
      ];
      machine = spawn('setpriv', args.flat(), { cwd: folder, stdio: ['ignore', 'inherit', 'inherit'] });
      const { publicLine } = await until('sshd of the virtual host', () => readHostKey({ host: address, port: 22, timeoutMs: 30_000 }));
      await writeFile(join(folder, 'known-hosts'), `${address} ${publicLine}\n`);
      await until('a login to the virtual host', () => run('true'));
      note(`the virtual host is up at ${address}`);
      return address;
    },
    async reboot() {
      await run('systemd-run --quiet --on-active=2 --timer-property=AccuracySec=1 reboot');
      await untilDown();
    },
    async whileFrozen(work) {
      machine?.kill('SIGSTOP');
      return work().finally(() => machine?.kill('SIGCONT'));
    },
    remove: () => void machine?.kill('SIGKILL'),
  };
}

/** Returns the image's folder in set-up's cache. Builds it if its recipe has changed. */
async function buildImage(architecture: Architecture): Promise<string> {
  const { packages, wrapper } = kinds[architecture];
  const args = [versions.debian, [...packages, `linux-image-cloud-${architecture}`].join(','), architecture];
  const hash = createHash('sha256')
    .update(await readFile(recipe))
    .update(args.join(' '))
    .digest('hex');
  const image = join(cacheDir(), `virtual-host-${hash.slice(0, 12)}`);
  if (existsSync(image)) return image;
  note(`building ${image}`);
  const work = await mkdtemp(`${image}.part-`);
  await execute('nice', [...wrapper, 'bash', recipe, work, ...args], { maxBuffer: 16 * 1024 * 1024 });
  await rename(work, image);
  return image;
}
