/** An API server as HAProxy reaches it. `name` is the name of its Machine. */
export type HaproxyBackend = { readonly name: string; readonly address: string; readonly port: number };

/** Maps HAProxy's server slots to API servers. An unused slot has no entry. */
export type SlotAssignment = ReadonlyMap<string, HaproxyBackend>;

/**
 * Names of the servers in HAProxy's backend. The number is fixed, so that API servers can be replaced at run time
 * through the socket. A reload would leave long watches on the old process.
 */
export const haproxySlots = Array.from({ length: 9 }, (_, index) => `cp-${index + 1}`);

export const haproxyBackendName = 'api-servers';
/** A second backend with the same servers, which gets no connections. Its checks show whether etcd answers any API server. */
export const readinessBackendName = 'readiness';

export type HaproxyPaths = { readonly config: string; readonly serverState: string; readonly socket: string };

/** Paths in HAProxy's container. */
export const haproxyPaths: HaproxyPaths = {
  config: '/etc/slipway/haproxy.cfg',
  serverState: '/etc/slipway/haproxy.state',
  socket: '/run/haproxy/admin.sock',
};

/**
 * Placeholder address for an HAProxy server slot without an API server. HAProxy never connects to it, because the slot is in maintenance.
 */
export const emptySlot = { address: '127.0.0.1', port: 1 } as const;

export type HaproxyRequest = {
  readonly frontendPort: number;
  readonly slots: SlotAssignment;
  /** Paths that HAProxy's configuration refers to. Defaults to those in HAProxy's container. */
  readonly paths?: HaproxyPaths;
  /** True if connections from 127.0.0.1 only check whether HAProxy works. They are not forwarded to an API server. */
  readonly askedLocally?: boolean;
};

/**
 * Returns the configuration with which HAProxy starts. Expected results are in test/golden/docker/haproxy-*.cfg and
 * test/golden/hosts/haproxy.cfg.
 */
export function renderHaproxyConfig(request: HaproxyRequest): string {
  const servers = haproxySlots.map((slot) => {
    const backend = request.slots.get(slot);
    return backend === undefined
      ? `  server ${slot} ${emptySlot.address}:${emptySlot.port} disabled`
      : `  server ${slot} ${backend.address}:${backend.port} # ${backend.name}`;
  });
  return [...head(request), ...servers, ...readinessHead, ...servers, ''].join('\n');
}

const readinessHead = [
  '',
  `backend ${readinessBackendName}`,
  '  load-server-state-from-file none',
  '  option httpchk GET /readyz',
  '  http-check expect status 200',
  // These servers must go down before those that have connections.
  '  default-server check check-ssl verify none inter 1s fall 2 rise 1',
];

/**
 * Returns the state file that HAProxy reads at start. It marks each server as "down, not yet checked", because HAProxy
 * would otherwise use servers until their first check fails. Format: version 1 of `show servers state` (HAProxy 1.8 and
 * later).
 */
export function renderHaproxyServerState(slots: SlotAssignment): string {
  const lines = haproxySlots.flatMap((slot, index) => {
    const backend = slots.get(slot);
    if (backend === undefined) return [];
    // The numbers mark the server as down and not yet checked: operational state 0, no administrative state, check state 6 (enabled).
    return [`1 ${haproxyBackendName} ${index + 1} ${slot} ${backend.address} 0 0 1 1 0 1 0 0 6 0 0 0 - ${backend.port} - 0 0 - - 0`];
  });
  return ['1', `# ${stateFields}`, ...lines, ''].join('\n');
}

/** Reads the API servers by slot from a configuration. */
export function readSlots(config: string): SlotAssignment {
  const matches = config.matchAll(/^ {2}server (\S+) (\S+):(\d+) # (\S+)$/gm);
  return new Map(Array.from(matches, ([, slot = '', address = '', port = '', name = '']) => [slot, { name, address, port: Number(port) }]));
}

const stateFields =
  'be_id be_name srv_id srv_name srv_addr srv_op_state srv_admin_state srv_uweight srv_iweight ' +
  'srv_time_since_last_change srv_check_status srv_check_result srv_check_health srv_check_state srv_agent_state ' +
  'bk_f_forced_id srv_f_forced_id srv_fqdn srv_port srvrecord srv_use_ssl srv_check_port srv_check_addr srv_agent_addr srv_agent_port';

function head({ frontendPort, paths = haproxyPaths, askedLocally = false }: HaproxyRequest): readonly string[] {
  return [
    'global',
    '  log stdout format raw local0 notice',
    '  maxconn 2000',
    // One HAProxy thread is fast enough for a control plane, and applies all changes of its servers in order.
    '  nbthread 1',
    `  stats socket ${paths.socket} mode 600 level admin`,
    '  stats timeout 10s',
    `  server-state-file ${paths.serverState}`,
    '',
    'defaults',
    '  mode tcp',
    '  log global',
    '  option dontlognull',
    '  load-server-state-from-file global',
    // Short timeout, so that clients quickly get another API server if one is dead.
    '  timeout connect 2s',
    '  timeout check 2s',
    '  timeout queue 5s',
    '  option redispatch 1',
    '  retries 3',
    // Long timeouts, because watches can be silent for a long time. Keepalive detects clients and servers that have
    // disappeared.
    '  timeout client 1h',
    '  timeout server 1h',
    '  timeout client-fin 30s',
    '  timeout server-fin 30s',
    '  option clitcpka',
    '  clitcpka-idle 30s',
    '  clitcpka-intvl 10s',
    '  clitcpka-cnt 3',
    '  option srvtcpka',
    '  srvtcpka-idle 30s',
    '  srvtcpka-intvl 10s',
    '  srvtcpka-cnt 3',
    '',
    'frontend api',
    `  bind *:${frontendPort}`,
    ...(askedLocally ? ['  tcp-request content reject if { src 127.0.0.1 }'] : []),
    `  default_backend ${haproxyBackendName}`,
    '',
    `backend ${haproxyBackendName}`,
    // Fixes the backend's ID at 1, because HAProxy's state file and runtime socket refer to it by this number.
    '  id 1',
    '  balance leastconn',
    '  option httpchk',
    // While no API server is ready, the check leaves etcd out. A slow etcd would otherwise end all connections, with no better server to go
    // to.
    `  http-check send meth GET uri-lf %[nbsrv(${readinessBackendName}),iif(/readyz,/readyz?exclude=etcd&exclude=etcd-readiness)]`,
    '  http-check expect status 200',
    // The health check only tests readiness and skips TLS verification, because clients verify the API server's certificate themselves. A
    // busy API server that answers checks late stays in use: marking it down would end all its watches, and the reconnecting clients would
    // make it busier. An API server that refuses connections is marked down by the next failed check.
    '  default-server check check-ssl verify none inter 1s fall 5 rise 1 on-marked-down shutdown-sessions',
    '  default-server observe layer4 error-limit 1 on-error sudden-death',
  ];
}
