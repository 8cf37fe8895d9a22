set -u
mount_points() { cut -d ' ' -f 2 /proc/mounts | sed 's/\\040/ /g; s/\\011/\t/g; s/\\012/\n/g; s/\\134/\\/g'; }
kept_in() (
  [ -d "$1" ] && real=$(readlink -f "$1") || exit 0
  mount_points | sed 's,$,/,' | while IFS= read -r point; do case $point in "$real"/*) printf '%s\n' "$point" ;; esac; done
  find "$real" -xdev \( -name .slipway-backups -o -name '*.slipway-backup' \) -printf '%h/\n'
)
empty_folder() { [ -z "$1" ] || for entry in "$1"/* "$1"/.[!.]* "$1"/..?*; do rm -rf "$entry"; done; }
rm() (
  [ "$1" = -rf ] || { command rm "$@"; exit; }
  shift
  for path; do
    [ -e "$path" ] || [ -L "$path" ] || continue
    kept=$([ -L "$path" ] || kept_in "$path")
    if [ -z "$kept" ]; then command rm -rf --one-file-system "$path"
    elif ! printf '%s\n' "$kept" | grep -qxF "$(readlink -f "$path")/"; then empty_folder "$path"; fi
  done
)
address=$(sed -n 's|.* address delete \([0-9.]*\)/32 dev .*|\1|p' /etc/systemd/system/slipway-keepalived.service 2>/dev/null)
for unit in slipway-haproxy.service slipway-keepalived.service slipway-address.service; do systemctl disable --quiet --now "$unit" 2>/dev/null; done
left=0
say_left() { echo "left: $1"; left=1; }
for unit in slipway-haproxy.service slipway-keepalived.service slipway-address.service; do ! systemctl is-active --quiet "$unit" || say_left "$unit"; done
[ -z "$address" ] || [ -z "$(ip -4 -o address show to "$address")" ] || say_left "the address $address"
[ "$left" = 0 ] || exit 3
rm -f /etc/slipway/haproxy.cfg /etc/slipway/haproxy.state /etc/slipway/keepalived.conf
rm -f /etc/systemd/system/slipway-haproxy.service /etc/systemd/system/slipway-keepalived.service /etc/systemd/system/slipway-address.service
if [ -d /etc/slipway/egress ]; then
for file in /etc/containerd/certs.d/*/hosts.toml; do
  case $(readlink "$file") in /etc/slipway/egress/*) rm "$file" ;; esac
done
for file in /etc/containerd/certs.d/*/hosts.toml.before-slipway; do [ ! -e "$file" ] || mv -n "$file" "${file%.before-slipway}"; done
for file in /etc/slipway/egress/hosts/*; do rmdir "/etc/containerd/certs.d/${file##*/}" 2>/dev/null || true; done
refresh_trust=/usr/sbin/update-ca-certificates
if command -v update-ca-trust >/dev/null; then anchor=/etc/pki/ca-trust/source/anchors/slipway.crt refresh_trust=update-ca-trust
elif [ -d /usr/lib/ca-certificates/update.d ]; then anchor=/etc/pki/trust/anchors/slipway.crt
else anchor=/usr/local/share/ca-certificates/slipway.crt; fi
if [ -e "$anchor" ]; then rm "$anchor"; "$refresh_trust" >/dev/null; fi
rm -rf /etc/systemd/system/containerd.service.d/zz-slipway-egress.conf /etc/systemd/system/kubelet.service.d/zz-slipway-egress.conf /run/slipway-containerd.toml /etc/slipway/egress/*
rmdir /etc/slipway/egress
systemctl daemon-reload
systemctl try-restart containerd
fi
if [ -d /etc/slipway/firewall ]; then
systemctl disable --quiet --now slipway-firewall.service 2>/dev/null
rm -rf /etc/systemd/system/slipway-firewall.service /etc/slipway/firewall /run/slipway-firewall-trial.nft /run/slipway-firewall-logins
PATH=$PATH:/usr/sbin:/sbin nft delete table inet slipway 2>/dev/null
systemctl daemon-reload
fi
rmdir /etc/slipway 2>/dev/null
systemctl daemon-reload
systemctl reset-failed slipway-haproxy.service slipway-keepalived.service slipway-address.service 2>/dev/null
echo 'slipway: clean'
