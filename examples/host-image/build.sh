#!/bin/bash
# build.sh FOLDER [HOOK]: builds a host's system from Debian 12's packages, adds it to the ostree repository FOLDER/repo, and prints its
# commit. The first build also writes FOLDER/disk.qcow2, which boots by BIOS and is set up by cloud-init. HOOK is a shell command that
# runs inside the new system. Run as root, after: apt-get install mmdebstrap ostree qemu-utils fdisk
set -o errexit -o nounset -o pipefail
exec 3>&1 >&2
mkdir -p "$1"
out=$(realpath "$1")
work=$(mktemp -d "$out/work.XXXXXX")
trap 'chattr -fi "$work"/disk/ostree/deploy/debian/deploy/*/ || true; rm -rf --one-file-system "$work"' EXIT
cd "$work"

packages=systemd-sysv,udev,dbus,openssh-server,sudo,procps,kmod,iproute2,iptables,nftables,curl,ca-certificates,e2fsprogs
packages+=,linux-image-cloud-amd64,dracut,ostree,ostree-boot,kexec-tools,grub-pc-bin
packages+=,cloud-init,cloud-guest-utils,ifupdown,qemu-guest-agent
mmdebstrap --variant=minbase --dpkgopt=force-unsafe-io --include="$packages" \
  --essential-hook='mkdir -p "$1/etc/dracut.conf.d"; printf "%s\n" hostonly=no "add_dracutmodules+=\" ostree \"" >"$1/etc/dracut.conf.d/image.conf"' \
  bookworm root
rm -f root/etc/ssh/ssh_host_* root/etc/apt/sources.list root/etc/hostname
: >root/etc/resolv.conf
: >root/etc/machine-id
echo 'datasource_list: [NoCloud]' >root/etc/cloud/cloud.cfg.d/90-image.cfg
# Debian's kexec-tools would otherwise turn every reboot into a kexec.
chroot root systemctl mask --quiet kexec.service kexec-load.service apt-daily.timer apt-daily-upgrade.timer
chroot root sh -ec "${2:-true}"

# Debian's GRUB cannot read ostree's boot entries, so it runs each line of them as a command. The highest number is the default.
cat >grub.cfg <<'END'
function title { true; }
function version { true; }
function options { set arguments="$*"; }
function linux { set kernel="$1"; }
function initrd { set initramfs="$1"; }
set root=(hd0,msdos1)
for number in 1 2 3 4 5; do
  set entry=/boot/loader/entries/ostree-$number-debian.conf
  if [ -e $entry ]; then source $entry; fi
done
insmod linux
linux /boot$kernel $arguments
initrd /boot$initramfs
boot
END
tar -cf root/grub.tar grub.cfg -C root/usr/lib/grub i386-pc/{linux,relocator,mmap,vbe,video,video_fb}.mod
chroot root grub-mkimage --format=i386-pc --memdisk=/grub.tar --prefix='(memdisk)/' \
  biosdisk part_msdos ext2 memdisk tar normal configfile test true boot >core.img
cat root/usr/lib/grub/i386-pc/boot.img core.img >disk.img

# ostree's layout: /usr holds the whole system, and whatever changes is in /var.
modules=$(echo root/usr/lib/modules/*)
mv root/boot/vmlinuz-* "$modules/vmlinuz"
mv root/boot/initrd.img-* "$modules/initramfs.img"
rm -rf root/boot/* root/dev/* root/vmlinuz* root/initrd.img* root/grub.tar
for folder in home opt srv mnt root; do mv "root/$folder" root/var/ && ln -s "var/$folder" root/; done
mv root/usr/local root/var/usrlocal && ln -s ../var/usrlocal root/usr/local
mv root/etc root/usr/etc
mv root/var .
mkdir root/var root/sysroot
ln -s sysroot/ostree root/ostree
[ -d "$out/repo" ] || { ostree init --repo="$out/repo" --mode=archive && ostree config --repo="$out/repo" set archive.zlib-level 1; }
commit=$(ostree commit --repo="$out/repo" --branch=debian --fsync=false root)

if [ ! -e "$out/disk.qcow2" ]; then
  mkdir disk
  ostree admin init-fs disk
  ostree admin os-init --sysroot=disk debian
  ostree config --repo=disk/ostree/repo set sysroot.bootloader none
  ostree pull-local --repo=disk/ostree/repo --disable-fsync "$out/repo" "$commit"
  # shellcheck disable=SC2046,SC2086
  ostree admin deploy --sysroot=disk --os=debian $(printf -- '--karg-append=%s ' root=LABEL=root rw console=ttyS0 ${KERNEL_ARGUMENTS:-}) "$commit"
  cp -a var/. disk/ostree/deploy/debian/var/
  # Writes into the file, so that no loop device is needed.
  truncate --size=8G disk.img
  dd if=/dev/zero of=disk.img bs=1 seek=446 count=64 conv=notrunc status=none
  echo 'start=2048, bootable' | sfdisk --quiet --wipe=never disk.img
  mke2fs -q -F -t ext4 -L root -E offset=1048576,nodiscard -d disk disk.img 8191M
  qemu-img convert -O qcow2 disk.img "$out/disk.qcow2"
fi
echo "$commit" >&3
