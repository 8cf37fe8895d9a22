import { PARTITION_TYPES, type DiskSetup, type Filesystem, type PartitionTable } from '../../api/disk-setup.ts';
import type { PackageRepository } from '../../api/host-pool.ts';
import { asFolder } from '../../api/validation/paths.ts';
import { quote } from '../kubeadm/quote.ts';
import { completeMount } from '../kubeadm/render-machine.ts';
import { installTools } from './system/linux.ts';
import { hostFolder, softwarePath } from './machine-scripts.ts';

export type ServerDisks = DiskSetup & { readonly mounts: readonly (readonly string[])[] };

/** Mount option that marks the lines of /etc/fstab that cleaning a host removes. */
const ownOption = 'x-slipway';
const ownLine = `^[^#].*,${ownOption}[[:space:]]`;
/** List of the tables and file systems that were made for this Machine. A retry must not overwrite them again. */
const madePath = `${hostFolder}/disks`;
const containerdStore = '/var/lib/containerd';
const linuxTypes = Object.values(PARTITION_TYPES.get('Linux') ?? {}).join('|');

/**
 * `erase` is the only function that destroys data. It uses wipefs without --force, which refuses a device that is in use. mkfs and sfdisk
 * get only devices on which wipefs finds no signature of a file system, partition table, RAID, LVM or LUKS.
 */
const functions = `fail() { echo "diskSetup: $1" >&2; exit 1; }
settle() { udevadm settle >/dev/null 2>&1 || true; }
find_device() {
  settle
  [ -b "$1" ] || fail "$1 is not a block device of this host. Attach the disk, or correct the manifest."
  device=$(readlink -f "$1")
}
read_content() {
  content=$(wipefs --no-act --noheadings --output TYPE,LABEL "$1") || fail "$1 cannot be read, and was not changed."
  content=$(echo "$content" | tr -s ' ' | sed 's/ $//' | sort -u | paste -s -d ,)
}
partitions_of() { # DEVICE; prints the number and the path of each partition
  for file in /sys/class/block/"\${1##*/}"/*/partition; do
    [ ! -e "$file" ] || echo "$(cat "$file") /dev/$(basename "\${file%/*}")"
  done | sort -n
}
property() { blkid --probe --output value --match-tag "$2" "$1" || true; }
holds() { [ "$(property "$1" TYPE)" = "$type" ] && { [ "$which" = any ] || [ "$(property "$1" LABEL)" = "$label" ]; }; }
may_erase() { [ "$overwrite" = true ] && ! grep -qsxF "$1" ${madePath}; }
erase() { wipefs --quiet --all "$1" || fail "$1 is in use or read-only, and was not changed. Unmount it, or name another device."; settle; }
note_made() { echo "$1" >>${madePath}; sync ${madePath}; settle; }

make_table() { # DEVICE dos|gpt OVERWRITE PATTERN-OF-TYPES PERCENTAGE:TYPE...
  find_device "$1"
  table=$2 overwrite=$3 pattern=$4
  shift 4
  [ ! -e "/sys/class/block/\${device##*/}/partition" ] || fail "$device is a partition, and was not changed. Name its disk under partitions."
  if partx --noheadings --raw --output TYPE "$device" 2>/dev/null | tr '\\n' , | grep -qxE "$pattern"; then return; fi
  read_content "$device"
  wipe=never
  if may_erase "$device $table $*"; then
    erase "$device"
    wipe=always
  elif [ -n "$content" ]; then
    echo "warning: $device was not partitioned, because it holds $content"
    return
  fi
  mebibytes=$(($(blockdev --getsize64 "$device") / 1048576))
  for share in "$@"; do
    case $share in rest:*) size= ;; *) size=$((mebibytes * \${share%:*} / 100))MiB ;; esac
    echo ",$size,\${share#*:}"
  done | sfdisk --quiet --label "$table" --wipe-partitions "$wipe" "$device"
  note_made "$device $table $*"
}

choose_partition() { # sets target; fails if the device has neither this file system nor room for it
  candidates=$(partitions_of "$device" | cut -d ' ' -f 2)
  for target in $device $candidates; do
    if holds "$target"; then return; fi
  done
  for target in $device $candidates; do
    # Partitions of other types, such as GRUB's, can hold data without a signature.
    [ "$target" = "$device" ] || property "$target" PART_ENTRY_TYPE | grep -qxE '${linuxTypes}' || continue
    read_content "$target"
    [ -n "$content" ] || return 0
  done
  read_content "$device"
  fail "$device holds $content, and has no empty partition for $type. It was not changed. To erase data, set partition and overwrite: true."
}

make_filesystem() { # DEVICE PARTITION TYPE LABEL OVERWRITE MKFS-ARGUMENT...
  find_device "$1"
  which=$2 type=$3 label=$4 overwrite=$5
  shift 5
  case $which in
    any | auto) overwrite=false; choose_partition ;;
    none) target=$device ;;
    *) target=$(partitions_of "$device" | sed -n "s/^$which //p") ;;
  esac
  [ -n "$target" ] || fail "$device has no partition $which, and was not changed. Add it under partitions."
  if may_erase "$target $type $label"; then erase "$target"; elif holds "$target"; then return; fi
  read_content "$target"
  [ -z "$content" ] || fail "$target holds $content instead of $type\${label:+ $label}, and was not changed. To erase it, set overwrite: true."
  "mkfs.$type" "$@" "$target" </dev/null >/dev/null
  note_made "$target $type $label"
}

mount_disk() { # SOURCE POINT TYPE OPTIONS DUMP PASS
  source=$1 point=$2 options=$4
  # As in cloud-init, a partitioned disk stands for its first partition.
  first=$([ ! -b "$source" ] || partitions_of "$(readlink -f "$source")" | sed -n 's/^1 //p')
  [ -z "$first" ] || source=PARTUUID=$(property "$first" PART_ENTRY_UUID)
  # Without the order, Pods could start at a boot before a mount with nofail, and write to the root disk.
  line="$source $point $3 $options,x-systemd.before=containerd.service,${ownOption} $5 $6"
  mkdir -p "$point"
  if ! mountpoint -q "$point" && ! findmnt --fstab --mountpoint "$point" >/dev/null; then
    [ -z "$(tail -c 1 /etc/fstab 2>/dev/null)" ] || echo >>/etc/fstab
    printf '%s\\n' "$line" >>/etc/fstab
    systemctl daemon-reload
  fi
  if ! mountpoint -q "$point"; then
    # Without its record, the software is installed again, which brings Kubernetes' images onto the disk.
    if [ "$point" = ${containerdStore} ]; then systemctl stop containerd 2>/dev/null || true; rm -f ${softwarePath}; fi
    # With nofail, mount succeeds also if the device is missing.
    if ! mount "$point" 9>&- || ! mountpoint -q "$point"; then
      case ,$options, in *,nofail,*) echo "warning: $1 could not be mounted at $point"; return ;; esac
      fail "$1 could not be mounted at $point."
    fi
  fi
  grep -qsxF "$line" /etc/fstab || findmnt --source "$source" --mountpoint "$point" >/dev/null ||
    fail "the host has another mount than $1 at $point, which was not changed. Unmount it, and take it out of /etc/fstab."
  # kubeadm refuses a folder for etcd that is not empty. fsck makes this one again when it needs it.
  [ "$point" != /var/lib/etcd ] || rmdir "$point/lost+found" 2>/dev/null || true
}`;

/**
 * Partitions, formats and mounts a host's disks as cloud-init does, but erases nothing without `overwrite`. Idempotent. Prints lines that
 * begin with "warning: ".
 */
export function setUpDisksScript({ partitions, filesystems, mounts }: ServerDisks, repository?: PackageRepository): string {
  const programs = new Set([...partitions.map(() => 'sfdisk'), ...filesystems.map(({ filesystem }) => `mkfs.${filesystem}`)]);
  return [
    'set -eu',
    'PATH=$PATH:/usr/sbin:/sbin',
    // Shares the lock of cleanScript, because a run whose connection was lost may still be at work.
    `exec 9>${hostFolder}/clean.lock`,
    'flock 9',
    ...[...programs].map(
      (program) => `command -v ${quote(program)} >/dev/null || sh -c ${quote(installTools([program], repository))} >&2 9>&-`,
    ),
    functions,
    ...[...partitions.map(tableCommand), ...filesystems.map(filesystemCommand), ...mounts.map(mountCommand)].map((words) =>
      words.map(quote).join(' '),
    ),
    '',
  ].join('\n');
}

function tableCommand({ device, tableType, diskLayout, overwrite }: PartitionTable): readonly string[] {
  const codeOf = (type = 'Linux'): string => PARTITION_TYPES.get(type)?.[tableType] ?? type.toLowerCase();
  const pattern = diskLayout?.map(({ partitionType }) => `${partitionType === undefined ? '[^,]+' : codeOf(partitionType)},`).join('');
  const shares = diskLayout?.map(
    ({ percentage, partitionType }, index) => `${index === diskLayout.length - 1 ? 'rest' : percentage}:${codeOf(partitionType)}`,
  );
  return [
    'make_table',
    device,
    tableType === 'mbr' ? 'dos' : 'gpt',
    String(overwrite),
    pattern ?? '.+',
    ...(shares ?? [`rest:${codeOf()}`]),
  ];
}

function filesystemCommand({ device, partition, filesystem, label, overwrite, extraOpts }: Filesystem): readonly string[] {
  return ['make_filesystem', device, partition, filesystem, label, String(overwrite), ...(label === '' ? [] : ['-L', label]), ...extraOpts];
}

function mountCommand(fields: readonly string[]): readonly string[] {
  const [source = '', point = '', ...rest] = completeMount(fields);
  // cloud-init allows a disk's name without /dev.
  return ['mount_disk', /^x?[shv]d[a-z]\d*$/.test(source) ? `/dev/${source}` : source, asFolder(point), ...rest];
}

/** Succeeds if /etc/fstab has a line of `setUpDisksScript`. */
export const hasOwnMounts = `grep -qsE '${ownLine}' /etc/fstab`;

/** Undoes the mounts of `setUpDisksScript`, and leaves the data on the disks. If one is busy, /etc/fstab stays unchanged for a retry. */
export const unmountDisks = `if ${hasOwnMounts}; then
  grep -E '${ownLine}' /etc/fstab | tac | (
    status=0
    while read -r _ point _; do
      # Kubernetes' images leave with the disk, so the next Machine must install them again.
      if [ "$point" = ${containerdStore} ]; then systemctl stop containerd; rm -f ${softwarePath}; fi
      ! mountpoint -q "$point" || umount "$point" || status=1
      [ "$point" != ${containerdStore} ] || systemctl start containerd
    done
    exit "$status"
  ) && sed -i -E '/${ownLine}/d' /etc/fstab && systemctl daemon-reload
fi`;
