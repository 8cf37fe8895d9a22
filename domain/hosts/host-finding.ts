/** Topics of a host check, as `slipway host check` names them. */
export type HostCheck =
  | 'address'
  | 'architecture'
  | 'cgroups'
  | 'clock'
  | 'cluster'
  | 'cpu'
  | 'disk'
  | 'dns'
  | 'firewall'
  | 'host-key'
  | 'host-name'
  | 'jump-host'
  | 'kernel'
  | 'machine-id'
  | 'memory'
  | 'network'
  | 'ports'
  | 'power'
  | 'pull'
  | 'reach'
  | 'selinux'
  | 'ssh'
  | 'sudo'
  | 'swap'
  | 'system'
  | 'tools'
  | 'tunnel';

export type HostFinding = {
  readonly check: HostCheck;
  /** `failure`: no Machine can be created on the host. `warning`: the host is usable, with a limitation. */
  readonly severity: 'failure' | 'warning';
  readonly message: string;
  /** Advice for the host's administrator on how to solve the problem. */
  readonly next: string;
};

export function fail(check: HostCheck, message: string, next: string): HostFinding {
  return { check, severity: 'failure', message, next };
}

export function warn(check: HostCheck, message: string, next: string): HostFinding {
  return { check, severity: 'warning', message, next };
}
