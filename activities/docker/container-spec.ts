import type Dockerode from 'dockerode';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import type { MachineRequest } from '../seams/machines.ts';
import { machineLabels } from './labels.ts';
import { machineImage, networkName } from './names.ts';
import type { ArchiveEntry } from './tar-archive.ts';

/** The privileges and mounts that the Docker host can give a Machine's container, as probed by engine-limits.ts. */
export type EngineLimits = {
  /** Capabilities that the host lacks. They are dropped explicitly, because runc fails if "ALL" includes them. */
  readonly missingCapabilities: readonly string[];
  /** True if /lib/modules exists on the engine's host. */
  readonly kernelModules: boolean;
  /** True if the engine can give a container the host's kernel log, /dev/kmsg. */
  readonly kernelLog: boolean;
  /**
   * True if the engine maps root in containers to another user. Machines turn that off, because a kubelet needs the
   * host's root.
   */
  readonly remapsUsers: boolean;
};

/**
 * Returns the Docker settings that replace `--privileged`. That flag fails if the host lacks a single capability, and adds all the host's
 * devices, including disks, to the Machine's /dev. Every engine gets these settings, so that tests cover what users run.
 */
export function machineRights(limits: EngineLimits): Dockerode.HostConfig & { readonly CgroupnsMode: 'private' } {
  return {
    CapAdd: ['ALL'],
    CapDrop: [...limits.missingCapabilities],
    SecurityOpt: ['seccomp=unconfined', 'apparmor=unconfined', 'label=disable'],
    // Docker mounts parts of /proc/sys read-only by default, but kubelet and kube-proxy write there.
    MaskedPaths: [],
    ReadonlyPaths: [],
    DeviceCgroupRules: ['a *:* rwm'],
    CgroupnsMode: 'private',
    ...(limits.remapsUsers ? { UsernsMode: 'host' } : {}),
    Devices: limits.kernelLog ? [{ PathOnHost: '/dev/kmsg', PathInContainer: '/dev/kmsg', CgroupPermissions: 'rwm' }] : [],
    // systemd must be process 1, so Docker's own init is off even if the engine enables it by default.
    Init: false,
  };
}

/**
 * Mounts /lib/modules, from which modprobe loads kernel modules for networking. If the host has none, these modules
 * must be loaded already.
 */
export function kernelModulesMount(limits: EngineLimits): Dockerode.MountSettings[] {
  return limits.kernelModules ? [{ Type: 'bind', Source: '/lib/modules', Target: '/lib/modules', ReadOnly: true }] : [];
}

/** Describes a Machine's container. Contains no secrets; SSH keys are copied into the container after it is created. */
export function buildMachineContainer(request: MachineRequest, limits: EngineLimits): Dockerode.ContainerCreateOptions {
  const labels = { ...machineLabels(request) };
  return {
    name: request.machine,
    Hostname: request.machine,
    Image: machineImage({ version: request.version, ...request.spec }),
    Env: ['container=docker'],
    Labels: labels,
    StopSignal: 'SIGRTMIN+3',
    ExposedPorts: { '22/tcp': {} },
    HostConfig: {
      ...machineRights(limits),
      Mounts: [
        // /var is an anonymous volume, because overlayfs cannot be mounted on overlayfs. The volume has labels, so that Slipway can delete
        // it even if a user has removed the container.
        volume('/var', labels),
        ...kernelModulesMount(limits),
        ...request.spec.extraMounts.map((mount): Dockerode.MountSettings => ({
          Type: 'bind',
          Source: mount.hostPath,
          Target: mount.containerPath,
          ReadOnly: mount.readOnly,
        })),
      ],
      Tmpfs: { '/run': '', '/tmp': '' },
      ...networkSettings(request, { inside: 22, onHost: request.sshPort }),
    },
    ...staticAddress(request, request.address),
  };
}

export const authorizedKeysPath = '/root/.ssh/authorized_keys';

/**
 * SSH keys and settings of a Machine. sshd ignores keys that other users can read or change, and folders that they can
 * write to.
 */
export function machineFiles(request: MachineRequest): readonly ArchiveEntry[] {
  const services = request.serviceSubnets ?? [];
  return [
    { path: '/root/.ssh', mode: 0o700 },
    { path: authorizedKeysPath, mode: 0o600, content: withNewline(request.sshAuthorizedKey) },
    { path: '/etc/ssh/ssh_host_ed25519_key', mode: 0o600, content: withNewline(request.sshHostKey) },
    ...(services.length === 0
      ? []
      : [
          { path: '/etc/slipway', mode: 0o755 },
          { path: '/etc/slipway/service-subnets', mode: 0o644, content: services.map((subnet) => `${subnet}\n`).join('') },
        ]),
  ];
}

/** OpenSSH rejects a key file without a newline at its end. */
function withNewline(text: string): string {
  return text.endsWith('\n') ? text : `${text}\n`;
}

function volume(target: string, labels: Record<string, string>): Dockerode.MountSettings {
  return {
    Type: 'volume',
    Source: '',
    Target: target,
    VolumeOptions: { NoCopy: false, Labels: labels, DriverConfig: { Name: '', Options: {} } },
  };
}

/** Attaches a container to its cluster's network, and publishes one of its ports on the host's 127.0.0.1. */
export function networkSettings(
  { cluster }: ClusterScope,
  ports: { readonly inside: number; readonly onHost: number },
): Dockerode.HostConfig {
  return {
    NetworkMode: networkName(cluster),
    PortBindings: { [`${ports.inside}/tcp`]: [{ HostIp: '127.0.0.1', HostPort: String(ports.onHost) }] },
    // Docker restarts the container with the engine or the host, except after `docker stop`.
    RestartPolicy: { Name: 'unless-stopped' },
  };
}

/** Fixes the container's address across restarts, because certificates and etcd's peer URLs contain it. */
export function staticAddress(scope: ClusterScope, address: string): Pick<Dockerode.ContainerCreateOptions, 'NetworkingConfig'> {
  return { NetworkingConfig: { EndpointsConfig: { [networkName(scope.cluster)]: { IPAMConfig: { IPv4Address: address } } } } };
}
