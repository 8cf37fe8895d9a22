import { quote } from '../../domain/kubeadm/quote.ts';
import type { SnapshotRequest } from '../seams/etcd-snapshots.ts';
import { OPERATIONS_DIRECTORY } from '../ssh/durable-script.ts';
import { copyMemberScript } from './copy-member.ts';
import { etcdctl } from './etcdctl.ts';

/**
 * Folder for snapshots on a Machine. It belongs to root with mode 0700, and is under /var because there is enough
 * space.
 */
const SNAPSHOTS = '/var/lib/slipway/snapshots';

export const snapshotFolder = (id: string): string => `${SNAPSHOTS}/${id}`;
export const snapshotOperation = (id: string): string => `etcd-snapshot-${id}`;

/**
 * Returns a script that takes an etcd snapshot, archives the given files, and prints sizes, checksums and the snapshot's status. An
 * existing snapshot is reused. `etcdctl snapshot save` gets no --command-timeout, so that it can take as long as it needs.
 */
export function takeSnapshotScript(request: Omit<SnapshotRequest, 'attempt'>): string {
  const folder = snapshotFolder(request.id);
  const save = `${etcdctl} snapshot save etcd-snapshot.new >&2
  endpoint="$(${etcdctl} --command-timeout=5s endpoint status -w json)"`;
  return `set -eu
umask 077
export LC_ALL=C
# What workers that never came back have left.
mkdir -p ${SNAPSHOTS}
find ${SNAPSHOTS} -mindepth 1 -maxdepth 1 -mmin +720 -exec rm -rf {} +
find ${OPERATIONS_DIRECTORY} -mindepth 1 -maxdepth 1 -name 'etcd-snapshot-*' -mmin +720 -exec rm -rf {} +
mkdir -p ${folder}
cd ${folder}
if [ ! -e facts ]; then
  rm -f etcd-snapshot.* control-plane-files.* without-log
  echo "saving etcd's snapshot"
  ${request.fromFiles === true ? copyMemberScript : save}
  mv etcd-snapshot.new etcd-snapshot.db
  echo "packing the control plane's files"
  for path in ${request.files.map(quote).join(' ')}; do
    if [ -e "$path" ]; then printf '%s\\0' ".$path"; fi
  done >paths
  # 1: a file changed while it was read, as a kubeconfig that is being renewed does.
  tar --create --file=control-plane-files.tar --directory=/ --null --files-from="$PWD/paths" || [ $? -eq 1 ]
  echo "measuring them"
  # Each answer first in a variable: a command that fails inside of another's argument, or before a pipe, ends nothing.
  status="$(etcdutl snapshot status etcd-snapshot.db -w json)"
  {
    printf 'endpoint %s\\n' "$endpoint"
    printf 'status %s\\n' "$status"
    if [ -e without-log ]; then echo 'log missing'; fi
    for part in etcd-snapshot.db control-plane-files.tar; do
      bytes="$(stat -c %s "$part")"
      sum="$(sha256sum <"$part")"
      printf '%s %s %s\\n' "$part" "$bytes" "\${sum%% *}"
    done
  } >facts.new
  mv facts.new facts
fi
cat facts
`;
}

export function discardSnapshotScript(id: string): string {
  return `rm -rf ${snapshotFolder(id)} ${OPERATIONS_DIRECTORY}/${snapshotOperation(id)}`;
}

/**
 * Prints "empty", "silent", or the status of the Machine's etcd member, which needs no majority. A member remembers a lost leader until its
 * election timeout, so a read confirms the leader, or outlasts that timeout.
 */
export const inspectMemberScript = `[ -e /var/lib/etcd/member/snap/db ] || { echo empty; exit 0; }
ask() { ${etcdctl} --command-timeout=3s "$@"; }
pgrep -x etcd >/dev/null && status=$(ask endpoint status -w json) || { echo silent; exit 0; }
case "$status" in *'"leader":'[1-9]*) ask get health >/dev/null || status=$(ask endpoint status -w json) || status=silent ;; esac
printf '%s\\n' "$status"
`;
