set -u
address=$(sed -n 's|.* address delete \([0-9.]*\)/32 dev .*|\1|p' /etc/systemd/system/slipway-keepalived.service 2>/dev/null)
for unit in slipway-haproxy.service slipway-keepalived.service slipway-address.service; do systemctl disable --quiet --now "$unit" 2>/dev/null; done
left=0
say_left() { echo "left: $1"; left=1; }
for unit in slipway-haproxy.service slipway-keepalived.service slipway-address.service; do ! systemctl is-active --quiet "$unit" || say_left "$unit"; done
[ -z "$address" ] || [ -z "$(ip -4 -o address show to "$address")" ] || say_left "the address $address"
[ "$left" = 0 ] || exit 3
rm -f /etc/slipway/haproxy.cfg /etc/slipway/haproxy.state /etc/slipway/keepalived.conf
rm -f /etc/systemd/system/slipway-haproxy.service /etc/systemd/system/slipway-keepalived.service /etc/systemd/system/slipway-address.service
rmdir /etc/slipway 2>/dev/null
systemctl daemon-reload
systemctl reset-failed slipway-haproxy.service slipway-keepalived.service slipway-address.service 2>/dev/null
echo 'slipway: clean'
