#!/bin/bash
# virtual-host-image.sh FOLDER RELEASE PACKAGES ARCHITECTURE: builds disk.img, vmlinuz and initrd.img of a small Debian server.
# It reads its address and its owner's key from the kernel's command line, and has no package sources.
set -o errexit -o nounset -o pipefail
cd "$1"

mmdebstrap --architectures="$4" --skip=check/qemu --variant=minbase --dpkgopt=force-unsafe-io --include="$3" "$2" root
cp root/boot/vmlinuz-* vmlinuz
cp root/boot/initrd.img-* initrd.img
rm -f root/etc/apt/sources.list root/etc/apt/sources.list.d/*

chroot root useradd --create-home --shell /bin/bash lender
echo 'lender ALL=(ALL) NOPASSWD:ALL' >root/etc/sudoers.d/lender
echo vm-1 >root/etc/hostname
printf '127.0.0.1 localhost\n127.0.1.1 vm-1\n' >root/etc/hosts
echo '/dev/vda / ext4 defaults 0 0' >root/etc/fstab
rm -f root/etc/resolv.conf
: >root/etc/machine-id

cat >root/usr/local/sbin/lend <<'END'
#!/bin/sh -eu
given() { tr ' ' '\n' </proc/cmdline | sed -n "s/^lend[.]$1=//p"; }
ip link set eth0 up
ip address add "$(given address)" dev eth0
ip route add default via "$(given gateway)"
echo "nameserver $(given gateway)" >/etc/resolv.conf
[ ! -e /home/lender/.ssh ] || exit 0
mkdir /home/lender/.ssh
given key | base64 -d >/home/lender/.ssh/authorized_keys
chown -R lender /home/lender/.ssh
END
chmod 0755 root/usr/local/sbin/lend
cat >root/etc/systemd/system/lend.service <<'END'
[Unit]
Wants=network.target
Before=network.target

[Service]
Type=oneshot
ExecStart=/usr/local/sbin/lend

[Install]
WantedBy=multi-user.target
END
chroot root systemctl enable --quiet lend.service
chroot root systemctl mask --quiet apt-daily.timer apt-daily-upgrade.timer getty.target

mke2fs -q -t ext4 -d root disk.img 12G
rm -rf --one-file-system root
