export type KeepalivedRequest = {
  readonly virtualAddress: string;
  /** Port of HAProxy or the API server. A host on which it does not answer gives up the virtual address. */
  readonly port: number;
  readonly virtualRouterID: number;
  /** Addresses of all hosts of the load balancer, in order of preference. */
  readonly hosts: readonly string[];
  /** Address of this host, and the interface that has it. */
  readonly own: { readonly address: string; readonly interface: string };
  /** Interface whose network contains the virtual address. */
  readonly interface: string;
};

/** Returns keepalived's configuration for one host. Expected results are in test/golden/hosts/keepalived-*.conf. */
export function renderKeepalivedConfig(request: KeepalivedRequest): string {
  const { port, hosts, own } = request;
  // keepalived's health check connects to HAProxy, which closes the connection itself. If HAProxy hangs, the check times out.
  const haproxy = [`script "/usr/bin/socat -u TCP4:127.0.0.1:${port} OPEN:/dev/null"`, 'interval 1', 'timeout 1', 'fall 2', 'rise 2'];
  // With nopreempt, a host that comes back does not reclaim the virtual address, because each move interrupts all API watches.
  return render(request, { checks: { haproxy }, priority: priorityOf(hosts.indexOf(own.address)), options: ['nopreempt'] });
}

/**
 * Returns keepalived's configuration for a control plane. All have the same priority, so the address moves only to one that is better: an
 * API server that is not ready loses it to one that is, but keeps it if all are slow. After half a minute it gives the address up anyway,
 * because its host may have been removed from the cluster meanwhile.
 * @param check command that succeeds if the host's API server is ready
 */
export function renderControlPlaneConfig(request: KeepalivedRequest, check: string): string {
  const { hosts, virtualAddress } = request;
  const checks = {
    ready: [`script "${check}"`, 'interval 1', 'timeout 2', 'fall 2', 'rise 1', 'weight 100'],
    member: [`script "${check}"`, 'interval 3', 'timeout 3', 'fall 10', 'rise 1', 'init_fail'],
  };
  // Without a peer, keepalived would obey any VRRP multicast. Packets to its own virtual address never leave the host.
  const peers = { ...request, hosts: hosts.length > 1 ? hosts : [virtualAddress] };
  const options = ['garp_master_delay 1', 'garp_master_refresh 10'];
  return `# control planes: ${hosts.join(' ')}\n${render(peers, { checks, priority: 100, options })}`;
}

type Election = {
  readonly checks: Readonly<Record<string, readonly string[]>>;
  readonly priority: number;
  readonly options: readonly string[];
};

function render(request: KeepalivedRequest, { checks, priority, options }: Election): string {
  const { virtualAddress, virtualRouterID, hosts, own } = request;
  const peers = hosts.filter((address) => address !== own.address);
  return [
    'global_defs {',
    '  script_user nobody',
    '  enable_script_security',
    // Accepts VRRP packets only from the peers. There is no password, because VRRP would send it unencrypted.
    '  vrrp_check_unicast_src',
    '}',
    '',
    ...Object.entries(checks).flatMap(([name, lines]) => [`vrrp_script ${name} {`, ...lines.map((line) => `  ${line}`), '}', '']),
    'vrrp_instance endpoint {',
    '  state BACKUP',
    ...options.map((option) => `  ${option}`),
    `  interface ${own.interface}`,
    `  virtual_router_id ${virtualRouterID}`,
    `  priority ${priority}`,
    '  advert_int 1',
    `  unicast_src_ip ${own.address}`,
    ...block('unicast_peer', peers),
    ...block('virtual_ipaddress', [`${virtualAddress}/32 dev ${request.interface}`]),
    ...(request.interface === own.interface ? [] : block('track_interface', [request.interface])),
    ...block('track_script', Object.keys(checks)),
    '}',
    '',
  ].join('\n');
}

/**
 * Returns the VRRP priority of a host. The steps are large enough that two hosts that start together do not both take
 * the address.
 */
function priorityOf(place: number): number {
  return Math.max(1, 200 - 10 * place);
}

function block(name: string, lines: readonly string[]): readonly string[] {
  return lines.length === 0 ? [] : [`  ${name} {`, ...lines.map((line) => `    ${line}`), '  }'];
}
