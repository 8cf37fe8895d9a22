export type KeepalivedRequest = {
  readonly virtualAddress: string;
  /** Port of HAProxy. A host whose HAProxy does not answer gives up the virtual address. */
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
  const { virtualAddress, port, virtualRouterID, hosts, own } = request;
  const peers = hosts.filter((address) => address !== own.address);
  return [
    'global_defs {',
    '  script_user nobody',
    '  enable_script_security',
    // Accepts VRRP packets only from the peers. There is no password, because VRRP would send it unencrypted.
    '  vrrp_check_unicast_src',
    '}',
    '',
    'vrrp_script haproxy {',
    // keepalived's health check connects to HAProxy, which closes the connection itself. If HAProxy hangs, the check times out.
    `  script "/usr/bin/socat -u TCP4:127.0.0.1:${port} OPEN:/dev/null"`,
    '  interval 1',
    '  timeout 1',
    '  fall 2',
    '  rise 2',
    '}',
    '',
    'vrrp_instance endpoint {',
    '  state BACKUP',
    // With nopreempt, a host that comes back does not reclaim the virtual address, because each move interrupts all API watches.
    '  nopreempt',
    `  interface ${own.interface}`,
    `  virtual_router_id ${virtualRouterID}`,
    `  priority ${priorityOf(hosts.indexOf(own.address))}`,
    '  advert_int 1',
    `  unicast_src_ip ${own.address}`,
    ...block('unicast_peer', peers),
    ...block('virtual_ipaddress', [`${virtualAddress}/32 dev ${request.interface}`]),
    ...(request.interface === own.interface ? [] : block('track_interface', [request.interface])),
    ...block('track_script', ['haproxy']),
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
