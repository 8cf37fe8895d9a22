import type { HaproxyPaths } from '../network/haproxy-config.ts';

/**
 * Paths of the load balancer's files on a host. They are specific to Slipway, so that an existing HAProxy or keepalived is not affected.
 */
export const balancerPaths: HaproxyPaths & { readonly keepalived: string } = {
  config: '/etc/slipway/haproxy.cfg',
  serverState: '/etc/slipway/haproxy.state',
  socket: '/run/slipway-haproxy/admin.sock',
  keepalived: '/etc/slipway/keepalived.conf',
};

export const balancerUnits = {
  haproxy: 'slipway-haproxy.service',
  keepalived: 'slipway-keepalived.service',
  address: 'slipway-address.service',
} as const;

/** Returns the systemd unit files of the load balancer, by name. */
export function renderBalancerUnits({
  virtualAddress,
  interface: link,
}: {
  readonly virtualAddress: string;
  readonly interface: string;
}): Readonly<Record<string, string>> {
  const { config, keepalived } = balancerPaths;
  return {
    [balancerUnits.haproxy]: `[Unit]
Description=HAProxy before the API servers of a Kubernetes cluster (Slipway)
Wants=network-online.target
After=network-online.target
StartLimitIntervalSec=0

[Service]
Type=notify
User=haproxy
Group=haproxy
AmbientCapabilities=CAP_NET_BIND_SERVICE
RuntimeDirectory=slipway-haproxy
ExecStart=/usr/sbin/haproxy -Ws -f ${config}
ExecReload=/usr/sbin/haproxy -c -q -f ${config}
ExecReload=/bin/kill -USR2 $MAINPID
KillMode=mixed
SuccessExitStatus=143
Restart=always
RestartSec=500ms

[Install]
WantedBy=multi-user.target
`,
    // Cleans up after a killed keepalived: its PID file would prevent the next start, and its virtual IP address would conflict with the
    // host that takes over.
    [balancerUnits.keepalived]: `[Unit]
Description=Virtual address of the API servers of a Kubernetes cluster (Slipway)
Wants=network-online.target
After=network-online.target ${balancerUnits.haproxy}
StartLimitIntervalSec=0

[Service]
RuntimeDirectory=slipway-keepalived
ExecStart=/usr/sbin/keepalived --dont-fork --vrrp --use-file=${keepalived} --pid=/run/slipway-keepalived/pid --vrrp_pid=/run/slipway-keepalived/vrrp.pid
ExecReload=/bin/kill -HUP $MAINPID
ExecStopPost=-/bin/sh -c 'ip address delete ${virtualAddress}/32 dev ${link} 2>/dev/null'
Restart=always
RestartSec=500ms

[Install]
WantedBy=multi-user.target
`,
    // Holds the virtual IP address if the load balancer has only one host, and so no keepalived. The unit keeps re-adding the address,
    // because a network manager drops it when reconfiguring the interface.
    [balancerUnits.address]: `[Unit]
Description=Address of the API servers of a Kubernetes cluster (Slipway)
Wants=network-online.target
After=network-online.target
StartLimitIntervalSec=0

[Service]
ExecStart=/bin/sh -ec 'while :; do ip -o address show to ${virtualAddress} | grep -q . || ip address add ${virtualAddress}/32 dev ${link}; sleep 2; done'
ExecStopPost=-/bin/sh -c 'ip address delete ${virtualAddress}/32 dev ${link} 2>/dev/null'
Restart=always
RestartSec=2

[Install]
WantedBy=multi-user.target
`,
  };
}
