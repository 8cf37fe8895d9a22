import { howToFree } from '../../domain/hosts/match-host.ts';
import type { HostClaim } from '../../domain/hosts/host.ts';
import { takenBackError } from '../../domain/rollout/firewall-change.ts';
import { FinalError } from '../runtime/final-error.ts';

export class HostNotFoundError extends FinalError {
  override readonly name = 'HostNotFoundError';

  constructor(host: string) {
    super(`the inventory has no host ${host}. Nothing was changed. To list the hosts: slipway host list`);
  }
}

export class HostInUseError extends FinalError {
  override readonly name = 'HostInUseError';

  constructor(host: string, claim: HostClaim) {
    const { cluster, machine } = claim;
    const use = machine === undefined ? `the endpoint of cluster ${cluster.name}` : `Machine ${machine} of cluster ${cluster.name}`;
    super(`host ${host} is ${use}. Nothing was changed. ${howToFree(host, claim)}`);
  }
}

/** The manifest names this host for the load balancer, but the host is cordoned, in quarantine or otherwise unusable. */
export class HostRefusedError extends FinalError {
  override readonly name = 'HostRefusedError';

  constructor(host: string, cluster: string, reason: string) {
    super(
      `cluster ${cluster}: host ${host} cannot run its load balancer, because it is ${reason}. Nothing was changed. For details: slipway host describe ${host}`,
    );
  }
}

/** The host is not, or no longer, claimed for this Machine. It was not touched. */
export class HostNotClaimedError extends FinalError {
  override readonly name = 'HostNotClaimedError';

  /** @param host undefined if the claimant has no host at all */
  constructor(host: string | undefined, { cluster, machine }: Pick<HostClaim, 'cluster' | 'machine'>) {
    const claimant = `${machine === undefined ? 'the endpoint' : `Machine ${machine}`} of cluster ${cluster.name}`;
    super(
      host === undefined
        ? `no host of the inventory is assigned to ${claimant}. Nothing was changed. To see who uses which host: slipway host list`
        : `host ${host} is not assigned to ${claimant}. Nothing was changed there. To see who uses it: slipway host describe ${host}`,
    );
  }
}

/** The inventory has no free host that meets the requirements. */
export class NoHostError extends FinalError {
  override readonly name = 'NoHostError';

  /** @param lack says which hosts are missing, "2 Machines have no host: …" */
  constructor(cluster: string, lack: string) {
    super(`cluster ${cluster}: ${lack}. Add a host (slipway host add), or free one`);
  }
}

/** A command on a host failed because its disk is full. */
export class HostDiskFullError extends FinalError {
  override readonly name = 'HostDiskFullError';

  /**
   * @param what the interrupted work, "installing containerd"
   * @param said the command's error, "tar: …: No space left on device"
   */
  constructor(host: string, what: string, said: string) {
    super(
      `host ${host}: its disk is full, so ${what} did not finish: ${said}. The rest of the cluster is unchanged, and the next attempt continues from there. Free some space first (on the host: df -h, du -xhd 2 /var), or give it a larger disk.`,
    );
  }
}

/** One of the host's power commands failed, or its provisioner's PowerRequest. */
export class HostPowerError extends Error {
  override readonly name = 'HostPowerError';

  constructor(host: string, command: 'on' | 'off' | 'status', reason: string, by: 'command' | 'provisioner' = 'command') {
    super(
      by === 'command'
        ? `host ${host}: its power command "${command}" did not work: ${reason}. Try it by hand, on the worker's host.`
        : `host ${host}: ${command === 'status' ? 'reading its power' : `switching it ${command}`} did not work: ${reason.replace(/\.$/, '')}. Look at its server in the cloud.`,
    );
  }
}

export class HostGoneError extends FinalError {
  override readonly name = 'HostGoneError';

  constructor(host: string) {
    super(`host ${host} cannot be switched on, because its server was deleted in the cloud. Nothing was changed. Replace its Machine.`);
  }
}

/** The host does not answer and has no power commands, so Slipway cannot restart it. */
export class HostOutOfReachError extends FinalError {
  override readonly name = 'HostOutOfReachError';

  constructor(host: string) {
    super(
      `host ${host} does not answer, and has no power commands to restart it. Nothing was changed. Restart it by hand, or give its pool "power" with "on" and "off".`,
    );
  }
}

/** The host was restarted and did not answer again in time. */
export class HostNotBackError extends Error {
  override readonly name = 'HostNotBackError';

  constructor(host: string, seconds: number) {
    super(
      `host ${host} was restarted, and does not answer ${seconds} s later. Slipway did not power-cycle it. Check its console: it may be waiting for input.`,
    );
  }
}

/**
 * A file of the cluster's certificate authorities on a host is missing or invalid. The message never contains the
 * file's content.
 */
export class PkiUnreadableError extends FinalError {
  override readonly name = 'PkiUnreadableError';

  constructor(host: string, file: string, reason: string) {
    super(`host ${host}: /etc/kubernetes/pki/${file} cannot be used: ${reason}. Nothing was changed.`);
  }
}

/** Slipway does not manage the cluster's API endpoint, which is either the only control plane or the user's own load balancer. */
export class OwnersEndpointError extends Error {
  override readonly name = 'OwnersEndpointError';

  constructor() {
    super('the endpoint is an external load balancer, so Slipway cannot see which API servers are behind it');
  }
}

/** Slipway refuses an in-place upgrade that would overwrite packages and settings installed by other means. */
export class NotInstalledBySlipwayError extends FinalError {
  override readonly name = 'NotInstalledBySlipwayError';

  constructor(host: string, machine: string) {
    super(
      `Machine ${machine} cannot be upgraded in place, because Slipway has not installed Kubernetes on host ${host}. Nothing was changed there. Replace it: slipway delete machine ${machine}`,
    );
  }
}

/** A host cannot take its pool's image, or did not answer in time with it. */
export class HostImageError extends FinalError {
  override readonly name = 'HostImageError';
}

/** A host's system could not be installed anew. */
export class ReinstallError extends FinalError {
  override readonly name = 'ReinstallError';
}

/** An endpoint cannot work until a person changes the manifest or the network. */
export class EndpointError extends FinalError {
  override readonly name = 'EndpointError';
}

export class HostRuntimeError extends FinalError {
  override readonly name = 'HostRuntimeError';
}

export class PlannedHostError extends FinalError {
  override readonly name = 'PlannedHostError';

  constructor(cluster: string, why: string) {
    super(`cluster ${cluster}: ${why}. No other host was taken. To let Slipway choose again: slipway resume cluster ${cluster} --retry`);
  }
}

const some = (all: readonly string[]): string => `${all.slice(0, 4).join('; ')}${all.length > 4 ? `; and ${all.length - 4} more` : ''}`;

export class FirewallTakenBackError extends FinalError {
  override readonly name = takenBackError;
  /** The message without its advice for an operation. */
  readonly why: string;

  constructor({
    hosts,
    lost,
    isFirst,
  }: {
    readonly hosts: readonly string[];
    readonly lost: readonly string[];
    readonly isFirst: boolean;
  }) {
    const why = `with the new firewall on ${some(hosts)}, this no longer held: ${some(lost)}. Slipway has taken it back, and ${isFirst ? 'no host has a firewall' : 'the hosts have their former rules'}. If the cluster talks from addresses that its hosts do not have, as behind NAT or a load balancer, name them in trustedNetworks or apiNetworks of the ClusterSafeguards`;
    super(`${why}. To do without, set firewall: false there. If something else was at fault, retry.`);
    this.why = why;
  }
}
