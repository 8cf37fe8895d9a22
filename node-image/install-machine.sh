#!/bin/bash
# Turns a Debian root file system into a Machine's. Runs as root in a container of the base image. Set-up has prepared
# these folders:
#   /stage/rootfs                                files to copy to the same path in the Machine
#   /stage/bin                                   programs for /usr/bin
#   /stage/images/<n>/{name,config.json,root/}   container images; those with a file `tools` also get iptables and nft,
#                                                those with a file `authorities` the public certificate authorities,
#                                                and a file `low-ports` names a program that may bind ports below 1024
set -o errexit -o nounset -o pipefail

seed=/usr/lib/slipway/containerd
root=$seed/state

install_files() {
  # The files arrive with the owner and the umask of the user who runs set-up, which /etc and /usr must not get.
  chown -R root:root /stage
  chmod -R u=rwX,go=rX /stage
  cp -a /stage/rootfs/. /
  mv /stage/bin/* /usr/bin/
  dpkg --purge haproxy
  mkdir -p /opt/cni/bin /etc/cni/net.d /etc/kubernetes/manifests /usr/local/bin
  ln -sf /usr/lib/cni/* /opt/cni/bin/
  local mode=nft
  update-alternatives --quiet --set iptables "/usr/sbin/iptables-$mode"
  update-alternatives --quiet --set ip6tables "/usr/sbin/ip6tables-$mode"
}

choose_units() {
  # Disables units for devices, logins, consoles and clocks, which the host manages.
  systemctl mask --quiet systemd-udevd.service systemd-udevd-control.socket systemd-udevd-kernel.socket \
    systemd-udev-trigger.service systemd-logind.service getty.target console-getty.service \
    systemd-modules-load.service systemd-remount-fs.service systemd-timesyncd.service systemd-pstore.service \
    dev-hugepages.mount dev-mqueue.mount sys-kernel-debug.mount sys-kernel-tracing.mount sys-kernel-config.mount \
    sys-fs-fuse-connections.mount apt-daily.timer apt-daily-upgrade.timer dpkg-db-backup.timer e2scrub_all.timer \
    fstrim.timer man-db.timer systemd-firstboot.service systemd-update-utmp.service 2>/dev/null
  systemctl enable --quiet containerd.service kubelet.service ssh.service slipway-pod-network.path
  systemctl set-default --quiet multi-user.target
}

remove_identity() {
  rm -f /etc/ssh/ssh_host_* /var/lib/dbus/machine-id
  : >/etc/machine-id
}

# Fills /stage/tools with iptables, nft and their libraries, for container images that change packet filters.
collect_network_tools() {
  local out=/stage/tools file
  mkdir -p "$out"
  {
    ls /usr/sbin/iptables* /usr/sbin/ip6tables* /usr/sbin/xtables-*multi /usr/sbin/nft /usr/sbin/ipset /usr/sbin/conntrack \
      /sbin/ip /bin/sh /etc/protocols /etc/alternatives/iptables* /etc/alternatives/ip6tables* /usr/lib/*/xtables/*.so
    ldd /usr/sbin/xtables-*multi /usr/sbin/nft /usr/sbin/ipset /usr/sbin/conntrack /sbin/ip /bin/sh /usr/lib/*/xtables/*.so |
      grep -o '/[^ :]*'
  } 2>/dev/null | sort -u >/stage/tools.list
  # In the base system /bin, /sbin and /lib are links into /usr. The images get the same links.
  for file in /bin /sbin /lib /lib64; do
    [[ -L $file ]] || continue
    mkdir -p "$out/usr$file"
    cp -a "$file" "$out$file"
  done
  { cat /stage/tools.list; xargs readlink -f </stage/tools.list; } | sort -u | xargs cp -a --parents -t "$out"
  # Scanners read these records. dpkg knows some files only by their path outside /usr.
  mkdir -p "$out/var/lib/dpkg/status.d"
  cp -L --parents /etc/os-release "$out"
  for file in $(xargs readlink -f </stage/tools.list | sed 'p; s,^/usr,,' | xargs dpkg-query --search 2>/dev/null | grep -v diversion | cut -d: -f1 | sort -u); do
    dpkg-query --status "$file" >"$out/var/lib/dpkg/status.d/$file"
  done
  chroot "$out" /usr/sbin/iptables --version >/dev/null
  chroot "$out" /usr/sbin/nft --version >/dev/null
}

# make_image <folder>: prints an OCI image as a tar. It has a single layer, because containerd would unpack a second one
# on an overlay file system, which is not possible inside this container.
make_image() {
  local from=$1 out=$1/oci layer config manifest
  local blobs=$out/blobs/sha256
  mkdir -p "$blobs" "$from/root/tmp" "$from/root/etc"
  chmod 1777 "$from/root/tmp"
  echo 'root:x:0:0:root:/root:/bin/sh' >"$from/root/etc/passwd"
  [[ -e $from/tools ]] && cp -a /stage/tools/. "$from/root/"
  [[ -e $from/authorities ]] && cp --parents /etc/ssl/certs/ca-certificates.crt "$from/root/"
  [[ -e $from/low-ports ]] && setcap cap_net_bind_service=+ep "$from/root$(<"$from/low-ports")"
  tar -C "$from/root" --sort=name --owner=0 --group=0 --numeric-owner --mtime=@0 --xattrs --xattrs-include=security.capability \
    --pax-option=exthdr.name=%d/PaxHeaders/%f,delete=atime,delete=ctime -cf "$out/layer.tar" .
  sed -i "s/@DIFF_ID@/sha256:$(digest "$out/layer.tar")/" "$from/config.json"
  zstd -1 -T1 --quiet --rm "$out/layer.tar"
  layer=$(add_blob "$out/layer.tar.zst")
  config=$(add_blob "$from/config.json")
  cat >"$out/manifest.json" <<JSON
{"schemaVersion":2,"mediaType":"application/vnd.oci.image.manifest.v1+json",
"config":{"mediaType":"application/vnd.oci.image.config.v1+json",$config},
"layers":[{"mediaType":"application/vnd.oci.image.layer.v1.tar+zstd",$layer}]}
JSON
  manifest=$(add_blob "$out/manifest.json")
  echo '{"imageLayoutVersion":"1.0.0"}' >"$out/oci-layout"
  cat >"$out/index.json" <<JSON
{"schemaVersion":2,"manifests":[{"mediaType":"application/vnd.oci.image.manifest.v1+json",$manifest,
"annotations":{"io.containerd.image.name":"$(<"$from/name")"}}]}
JSON
  tar -C "$out" -cf - oci-layout index.json blobs
}

# Prints a file's SHA-256. Uses openssl, because Debian's sha256sum takes six times as long.
digest() { openssl dgst -sha256 -r "$1" | cut -d' ' -f1; }

# Moves a file to the blobs folder and prints its digest and size for an OCI descriptor.
add_blob() {
  local sum size
  sum=$(digest "$1") size=$(stat -c %s "$1")
  mv "$1" "$blobs/$sum"
  echo "\"digest\":\"sha256:$sum\",\"size\":$size"
}

# import_some <first> <step>: imports every <step>th container image, starting with number <first>.
import_some() {
  local number image
  for ((number = $1; ; number += $2)); do
    image=/stage/images/$number
    [[ -e $image ]] || break
    echo "importing $(<"$image/name")"
    make_image "$image" | ctr --namespace k8s.io images import --snapshotter overlayfs - >/dev/null
    check_image "$(<"$image/name")"
    rm -rf "$image"
  done
}

import_images() {
  local daemon lane lanes=()
  containerd --config /dev/null --log-level warn --root "$root" --state /run/containerd &
  daemon=$!
  until ctr version >/dev/null 2>&1; do
    kill -0 "$daemon" || { echo 'containerd did not start'; exit 1; }
    sleep 0.1
  done
  # Runs two imports in parallel, because each uses only one core.
  for lane in 0 1; do
    import_some "$lane" 2 &
    lanes+=($!)
  done
  for lane in "${lanes[@]}"; do wait "$lane"; done
  kill "$daemon"
  wait "$daemon" || true
}

# Fails unless an image is complete and unpacked. Otherwise Machines would try to pull it from a registry.
check_image() {
  ctr --namespace k8s.io images check "name==$1" |
    awk -v name="$1" '$1 == name && $4 == "complete" && $NF == "true" { good = 1 } END { exit !good }'
}

# Splits containerd's data. Large files that never change stay in the Machine image. The rest is copied to each Machine's
# volume and contains links to them.
store_seed() {
  local snapshots=io.containerd.snapshotter.v1.overlayfs/snapshots file number
  mkdir -p "$seed"/{layers,blobs}
  rm -rf "$root"/tmpmounts/*
  for file in "$root/$snapshots"/*/fs; do
    number=$(basename "$(dirname "$file")")
    mv "$file" "$seed/layers/$number"
    ln -s "$seed/layers/$number" "$file"
  done
  find "$root/io.containerd.content.v1.content/blobs" -type f -size +64k | while read -r file; do
    mv "$file" "$seed/blobs/"
    ln -s "$seed/blobs/$(basename "$file")" "$file"
  done
}

install_files
choose_units
remove_identity
collect_network_tools
import_images
store_seed
rm -rf /stage
