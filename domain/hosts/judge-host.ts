import { tooOldContainerd } from './containerd-scripts.ts';
import type { Host, HostEntry } from './host.ts';
import type { HostFacts } from './host-facts.ts';
import { fail, warn, type HostFinding } from './host-finding.ts';
import { judgeAmongOthers, type Installation, type SeenHost } from './judge-among-others.ts';
import { judgeCluster, judgePorts } from './judge-leftovers.ts';
import { judgeKernel } from './judge-kernel.ts';

type Question = HostEntry & {
  readonly facts: HostFacts;
  readonly installation: Installation;
  /** All hosts of the inventory, in any order. May include this host. */
  readonly others: readonly SeenHost[];
};

const supported: Readonly<Record<string, readonly string[]>> = { debian: ['12', '13'], ubuntu: ['22.04', '24.04'] };
export const supportedSystems = 'Debian 12 or 13, or Ubuntu 22.04 or 24.04';

/** Debian packages that contain the required tools, by tool. */
const packages: Readonly<Record<string, string>> = { ip: 'iproute2', ss: 'iproute2', sysctl: 'procps', pgrep: 'procps' };

const gibibyte = 1024;
const needed = { memoryMiB: 700, diskMiB: 3 * gibibyte, runMiB: 16 };
/** Minimum that kubeadm requires for a control plane. */
const controlPlane = { cpus: 2, memoryMiB: 1700 };
/** The kubelet's default threshold for free space on the disk with its images. */
const evictionPercent = 15;
const roomyDiskMiB = 10 * gibibyte;

/**
 * Returns all problems of a host at once, both failures that prevent a Machine and warnings. Does not report what
 * Slipway itself has installed on a host in use.
 */
export function judgeHost({ host, claim, facts, installation, others }: Question): readonly HostFinding[] {
  const isClaimed = claim !== undefined;
  return [
    ...judgeSystem(facts, installation),
    ...judgeContainerd(facts, host),
    ...judgeSize(facts),
    ...judgeDiskPressure(facts),
    ...judgeKernel(facts, { isClaimed }),
    ...judgeCluster(facts, { isClaimed, name: host.name }),
    ...judgePorts(facts, { isClaimed }),
    ...judgeNetwork(facts),
    ...judgeAmongOthers(
      { host, facts, installation },
      others.filter((other) => other.host.name !== host.name),
    ),
  ];
}

function judgeSystem({ system, systemd, architecture, missingTools }: HostFacts, installation: Installation): readonly HostFinding[] {
  const isSupported = supported[system.id]?.includes(system.version) === true;
  const missingPackages = [...new Set(missingTools.flatMap((tool) => packages[tool] ?? []))];
  return [
    ...(isSupported ? [] : [fail('system', `it runs ${system.name}, which is not supported`, `Take a host with ${supportedSystems}.`)]),
    ...(systemd
      ? []
      : [fail('system', 'its init system is not systemd, which Slipway needs to start the kubelet', 'Start it with systemd.')]),
    ...(architecture === installation.architecture
      ? []
      : [
          fail(
            'architecture',
            `the host is ${architecture}, but Slipway's programs are built for ${installation.architecture}`,
            `Use a host that is ${installation.architecture}, or run Slipway's worker on a machine that is ${architecture}.`,
          ),
        ]),
    ...(missingPackages.length === 0
      ? []
      : [
          fail(
            'tools',
            `it lacks ${missingTools.filter((tool) => tool in packages).join(', ')}`,
            `On the host: sudo apt-get install ${missingPackages.join(' ')}`,
          ),
        ]),
    ...(isSupported && missingTools.includes('apt-get')
      ? [
          fail(
            'tools',
            'it lacks apt-get, which installs what a Machine needs',
            `Take a host with ${supportedSystems} as they are installed.`,
          ),
        ]
      : []),
  ];
}

function judgeContainerd({ containerd: { installed, offered } }: HostFacts, { packageRepository }: Host): readonly HostFinding[] {
  // Ignores the containerd version that the host's package sources offer if its pool has a package repository, which replaces them.
  const version = installed === '' && packageRepository === undefined ? offered : installed;
  if (!tooOldContainerd.test(version)) return [];
  return [
    fail(
      'tools',
      `${installed === '' ? 'its package sources offer' : 'it has'} containerd ${version}, and the kubelet needs 1.6 or newer`,
      "Add the distribution's updates to its package sources (Ubuntu 22.04: jammy-updates), then on the host: sudo apt-get update && sudo apt-get install containerd",
    ),
  ];
}

/** Warns if free disk space is below the kubelet's default eviction threshold. It is no failure, because a manifest can change that. */
function judgeDiskPressure({ diskMiB, diskSizeMiB }: HostFacts): readonly HostFinding[] {
  const percent = Math.floor((100 * diskMiB) / diskSizeMiB);
  return diskMiB >= needed.diskMiB && percent < evictionPercent
    ? [
        warn(
          'disk',
          `${percent} % of the disk of /var/lib are free: below ${evictionPercent} % the kubelet evicts Pods and takes no new ones`,
          'Free some disk space, or set eviction-hard in kubeletExtraArgs.',
        ),
      ]
    : [];
}

function judgeSize({ cpus, memoryMiB, diskMiB, runMiB, swapMiB, cgroups }: HostFacts): readonly HostFinding[] {
  const forWorkers = 'Use the host only for workers, or give it more.';
  const podsSwap =
    cgroups.version === 1
      ? 'Pods can be swapped out, and then answer slowly'
      : 'Pods use no swap, but the kubelet and containerd may be swapped out, so a Node that is short of memory can appear lost';
  return [
    ...(cpus < controlPlane.cpus
      ? [warn('cpu', `${cpus} CPU: too few for a control plane, which needs ${controlPlane.cpus}`, forWorkers)]
      : []),
    ...(memoryMiB < needed.memoryMiB
      ? [
          fail(
            'memory',
            `${memoryMiB} MiB of memory: a worker needs ${needed.memoryMiB}, a control plane ${controlPlane.memoryMiB}`,
            'Give the host more, or use another one.',
          ),
        ]
      : memoryMiB < controlPlane.memoryMiB
        ? [warn('memory', `${memoryMiB} MiB of memory: too little for a control plane, which needs ${controlPlane.memoryMiB}`, forWorkers)]
        : []),
    ...(diskMiB < needed.diskMiB
      ? [
          fail(
            'disk',
            `${describeSize(diskMiB)} free below /var/lib: Kubernetes and its images need ${describeSize(needed.diskMiB)}`,
            'Free some space, or give the host a larger disk.',
          ),
        ]
      : diskMiB < roomyDiskMiB
        ? [
            warn(
              'disk',
              `${describeSize(diskMiB)} free below /var/lib: container images will fill that soon`,
              `Have ${describeSize(roomyDiskMiB)} free.`,
            ),
          ]
        : []),
    ...(runMiB < needed.runMiB
      ? [
          fail(
            'disk',
            `${runMiB} MiB free in /run, where Slipway stages a Machine's files: ${needed.runMiB} are needed`,
            'Free some: du -xh /run',
          ),
        ]
      : []),
    ...(swapMiB > 0
      ? [
          warn(
            'swap',
            `swap is on (${describeSize(swapMiB)}): ${podsSwap}`,
            'On the host: sudo swapoff -a, and take its line out of /etc/fstab.',
          ),
        ]
      : []),
  ];
}

function judgeNetwork({ nodeAddress, hasDefaultRoute, missingTools, hostName, nameServers, firewall }: HostFacts): readonly HostFinding[] {
  return [
    ...(nodeAddress === undefined && !missingTools.includes('ip')
      ? [
          fail(
            'address',
            'it has no IPv4 address by which other hosts reach it',
            'Give the host an IPv4 address and a default route, or add it by that address instead of a name.',
          ),
        ]
      : []),
    ...(nodeAddress !== undefined && !hasDefaultRoute
      ? [
          fail(
            'network',
            'it has no default route, without which flannel does not start and Services cannot be reached',
            "Add one to the host's network configuration. Its gateway need not lead to the internet.",
          ),
        ]
      : []),
    ...(hostName.resolves
      ? []
      : [
          warn(
            'host-name',
            `its own host name, ${hostName.name}, does not resolve there, so sudo and kubeadm wait for DNS timeouts`,
            `On the host: echo '127.0.1.1 ${hostName.name}' | sudo tee -a /etc/hosts`,
          ),
        ]),
    ...(nameServers.length > 0 && nameServers.every(isLoopback)
      ? [
          warn(
            'dns',
            `its only name servers are on its loopback (${nameServers.join(', ')}), so CoreDNS would forward queries to itself and crash`,
            'Name a server in /etc/resolv.conf that Pods reach, such as that of the network.',
          ),
        ]
      : []),
    ...(firewall
      ? [
          warn(
            'firewall',
            'its firewall drops incoming traffic by default',
            'Allow traffic from the other hosts: TCP 10250 and UDP 8472, for control planes also TCP 6443, 2379 and 2380.',
          ),
        ]
      : []),
  ];
}

function isLoopback(address: string): boolean {
  return address.startsWith('127.') || address === '::1';
}

/** Formats a size, for example "9.5 GiB" or "300 MiB". */
function describeSize(mebibytes: number): string {
  return mebibytes < gibibyte ? `${mebibytes} MiB` : `${Math.floor((mebibytes / gibibyte) * 10) / 10} GiB`;
}
