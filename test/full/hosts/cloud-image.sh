#!/bin/bash
# cloud-image.sh FOLDER RELEASE: builds disk.img, a small Debian that boots by BIOS and is set up by cloud-init, like a vendor's cloud image.
set -o errexit -o nounset -o pipefail
cd "$1"

packages=systemd-sysv,udev,dbus,openssh-server,sudo,procps,kmod,iproute2,iptables,nftables,curl,linux-image-cloud-amd64
packages+=,cloud-init,cloud-guest-utils,ifupdown,qemu-guest-agent,grub-pc-bin
mmdebstrap --variant=minbase --dpkgopt=force-unsafe-io --include="$packages" "$2" root
rm -f root/etc/apt/sources.list root/etc/apt/sources.list.d/* root/etc/ssh/ssh_host_*
: >root/etc/resolv.conf
: >root/etc/machine-id
echo '/dev/vda1 / ext4 defaults 0 0' >root/etc/fstab
# With only this source, cloud-init asks no metadata service.
echo 'datasource_list: [NoCloud]' >root/etc/cloud/cloud.cfg.d/90-test.cfg
# Unpacking an image takes an emulated processor longer than the kubelet's default of two minutes.
echo KUBELET_EXTRA_ARGS=--runtime-request-timeout=15m >root/etc/default/kubelet
chroot root systemctl mask --quiet apt-daily.timer apt-daily-upgrade.timer getty.target

cat >root/boot.cfg <<'END'
set root=(hd0,msdos1)
linux /vmlinuz root=/dev/vda1 rw console=ttyS0 no_timer_check tsc=reliable mitigations=off norandmaps systemd.default_timeout_start_sec=900
initrd /initrd.img
boot
END
chroot root grub-mkimage --format=i386-pc --prefix=/ --config=/boot.cfg --output=/core.img biosdisk part_msdos ext2 linux boot
# Writes the boot loader and the file system into the file, because a test may have no loop device.
cat root/usr/lib/grub/i386-pc/boot.img root/core.img >root/disk.img
truncate --size=2G root/disk.img
dd if=/dev/zero of=root/disk.img bs=1 seek=446 count=64 conv=notrunc status=none
echo 'start=2048, bootable' | chroot root sfdisk --quiet --wipe=never /disk.img
mv root/disk.img .
mke2fs -q -F -t ext4 -E offset=1048576,nodiscard -d root disk.img 2047M
rm -rf --one-file-system root
