set -eu
umask 022
put() { # PATH CONTENT; fails where it was like that before
  printf '%s' "$2" >"$1.new" || exit 1
  if cmp -s "$1.new" "$1"; then rm -f "$1.new"; return 1; fi
  mv -f "$1.new" "$1" || exit 1
}
serve() { # UNIT CHANGED
  if ! systemctl is-active --quiet "$1"; then
    systemctl reset-failed "$1" 2>/dev/null || true
    systemctl restart "$1" && return
  else
    [ "$2" = no ] || systemctl reload "$1" && return
  fi
  journalctl --unit "$1" --lines 8 --no-pager --output cat >&2
  exit 1
}
install -d -m 0755 /etc/slipway
haproxy=no keepalived=no
put /etc/systemd/system/slipway-haproxy.service '[Unit]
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
ExecStart=/usr/sbin/haproxy -Ws -f /etc/slipway/haproxy.cfg
ExecReload=/usr/sbin/haproxy -c -q -f /etc/slipway/haproxy.cfg
ExecReload=/bin/kill -USR2 $MAINPID
KillMode=mixed
SuccessExitStatus=143
Restart=always
RestartSec=500ms

[Install]
WantedBy=multi-user.target
' || true
put /etc/systemd/system/slipway-keepalived.service '[Unit]
Description=Virtual address of the API servers of a Kubernetes cluster (Slipway)
Wants=network-online.target
After=network-online.target slipway-haproxy.service
StartLimitIntervalSec=0

[Service]
RuntimeDirectory=slipway-keepalived
ExecStart=/usr/sbin/keepalived --dont-fork --vrrp --use-file=/etc/slipway/keepalived.conf --pid=/run/slipway-keepalived/pid --vrrp_pid=/run/slipway-keepalived/vrrp.pid
ExecReload=/bin/kill -HUP $MAINPID
ExecStopPost=-/bin/sh -c '\''ip address delete 10.0.0.100/32 dev eth0 2>/dev/null'\''
Restart=always
RestartSec=500ms

[Install]
WantedBy=multi-user.target
' || true
put /etc/systemd/system/slipway-address.service '[Unit]
Description=Address of the API servers of a Kubernetes cluster (Slipway)
Wants=network-online.target
After=network-online.target
StartLimitIntervalSec=0

[Service]
ExecStart=/bin/sh -ec '\''while :; do ip -o address show to 10.0.0.100 | grep -q . || ip address add 10.0.0.100/32 dev eth0; sleep 2; done'\''
ExecStopPost=-/bin/sh -c '\''ip address delete 10.0.0.100/32 dev eth0 2>/dev/null'\''
Restart=always
RestartSec=2

[Install]
WantedBy=multi-user.target
' || true
put /etc/slipway/haproxy.state 'STATE
' || true
! put /etc/slipway/haproxy.cfg 'HAPROXY
' || haproxy=yes
! put /etc/slipway/keepalived.conf 'KEEPALIVED'\''s
' || keepalived=yes
systemctl daemon-reload
systemctl disable --quiet --now --no-reload slipway-address.service
systemctl enable --quiet slipway-haproxy.service slipway-keepalived.service
serve slipway-haproxy.service "$haproxy"
serve slipway-keepalived.service "$keepalived"
