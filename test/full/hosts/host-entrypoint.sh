#!/bin/bash
# Makes of a container what a host is when its owner lends it: Debian with systemd and sshd, an ordinary user who may
# use sudo, and nothing of Kubernetes. What a real machine has by itself is put right first.
set -o errexit -o nounset -o pipefail

mount -o remount,bind,rw /sys 2>/dev/null || true
while read -r _ _ _ _ point _; do
  if [[ $point == /sys/fs/cgroup* ]]; then mount -o remount,bind,rw "$point" 2>/dev/null || true; fi
done </proc/self/mountinfo
mount -o remount,bind,rw /proc/sys 2>/dev/null || true
mount --make-rshared /
[[ -e /dev/kmsg ]] || ln -s /dev/console /dev/kmsg
for setting in max_user_instances=1024 max_user_watches=524288; do
  path=/proc/sys/fs/inotify/${setting%=*}
  (($(<"$path") >= ${setting#*=})) || echo "${setting#*=}" >"$path" || true
done

if [[ ! -e /etc/lent ]]; then
  tr -d - </proc/sys/kernel/random/uuid >/etc/machine-id
  cat /proc/sys/kernel/random/uuid >/etc/product-uuid
  rm -f /etc/ssh/ssh_host_*
  ssh-keygen -q -A
  useradd --create-home --shell /bin/bash lender
  echo 'lender ALL=(ALL) NOPASSWD:ALL' >/etc/sudoers.d/lender
  install -d -m 0700 -o lender /home/lender/.ssh
  install -m 0600 -o lender /dev/null /home/lender/.ssh/authorized_keys
  echo "$OWNER_KEY" >/home/lender/.ssh/authorized_keys
  # Devices, seats and clocks belong to the engine's host.
  systemctl mask --quiet systemd-udevd.service systemd-udevd-control.socket systemd-udevd-kernel.socket \
    systemd-udev-trigger.service systemd-logind.service getty.target console-getty.service systemd-modules-load.service \
    systemd-remount-fs.service systemd-timesyncd.service dev-hugepages.mount dev-mqueue.mount sys-kernel-debug.mount \
    sys-kernel-tracing.mount sys-kernel-config.mount sys-fs-fuse-connections.mount apt-daily.timer apt-daily-upgrade.timer \
    dpkg-db-backup.timer e2scrub_all.timer fstrim.timer man-db.timer 2>/dev/null || true
  # Neither modules nor limits can be changed in here.
  mkdir -p /etc/systemd/system/containerd.service.d
  printf '[Service]\nExecStartPre=\nOOMScoreAdjust=0\nLimitNPROC=\nLimitCORE=\nLimitNOFILE=\n' >/etc/systemd/system/containerd.service.d/in-a-container.conf
  # The disk is that of the engine's host, and may be nearly full.
  echo 'KUBELET_EXTRA_ARGS=--eviction-hard=nodefs.available<0%,imagefs.available<0% --image-gc-high-threshold=100 --oom-score-adj=0' >/etc/default/kubelet
  systemctl enable --quiet ssh.service
  systemctl set-default --quiet multi-user.target
  touch /etc/lent
fi
for path in /sys/class/dmi/id/product_uuid /sys/devices/virtual/dmi/id/product_uuid; do
  [[ ! -e $path ]] || mount -o ro,bind /etc/product-uuid "$path"
done
# The engine's resolver is on the loopback, which means something else in a Pod; names from outside are not needed.
echo "nameserver $(ip -4 route show default | awk '{ print $3; exit }')" >/etc/resolv.conf
# The address is a lease, as from a router. flannel prefers a permanent one, such as the endpoint's.
ip -4 -o address show scope global | while read -r _ link _ address _; do
  ip address change "$address" dev "$link" valid_lft 864000 preferred_lft 864000
done
exec /sbin/init
