import { quote } from '../../domain/kubeadm/quote.ts';
import { OPERATIONS_DIRECTORY } from '../ssh/durable-script.ts';
import { etcdctl } from './etcdctl.ts';

/**
 * Folder for snapshots on a Machine. It belongs to root with mode 0700, and is under /var because there is enough
 * space.
 */
const SNAPSHOTS = '/var/lib/slipway/backups';

export const snapshotFolder = (id: string): string => `${SNAPSHOTS}/${id}`;
export const snapshotOperation = (id: string): string => `etcd-snapshot-${id}`;

/**
 * Returns a script that takes an etcd snapshot, archives the given files, and prints sizes, checksums and the snapshot's status. An
 * existing snapshot is reused. `etcdctl snapshot save` gets no --command-timeout, so that it can take as long as it needs.
 */
export function takeSnapshotScript(request: { readonly id: string; readonly files: readonly string[] }): string {
  const folder = snapshotFolder(request.id);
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
  rm -f etcd-snapshot.* control-plane-files.*
  echo "saving etcd's snapshot"
  ${etcdctl} snapshot save etcd-snapshot.new >&2
  mv etcd-snapshot.new etcd-snapshot.db
  echo "packing the control plane's files"
  for path in ${request.files.map(quote).join(' ')}; do
    if [ -e "$path" ]; then printf '%s\\0' ".$path"; fi
  done >paths
  # 1: a file changed while it was read, as a kubeconfig that is being renewed does.
  tar --create --file=control-plane-files.tar --directory=/ --null --files-from="$PWD/paths" || [ $? -eq 1 ]
  echo "measuring them"
  # Each answer first in a variable: a command that fails inside of another's argument, or before a pipe, ends nothing.
  endpoint="$(${etcdctl} --command-timeout=5s endpoint status -w json)"
  status="$(etcdutl snapshot status etcd-snapshot.db -w json)"
  {
    printf 'endpoint %s\\n' "$endpoint"
    printf 'status %s\\n' "$status"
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
