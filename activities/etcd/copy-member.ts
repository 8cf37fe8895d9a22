const etcdctl = 'etcdctl --endpoints=unix://client:1';

/**
 * Commands that write etcd-snapshot.new from the files of a member that serves no client, and set `endpoint` to etcd's status. They only
 * read the member's files. Its database lags behind its log, so a temporary etcd applies the log to a copy. That etcd comes from the
 * member's image, because Machines have no other. It listens only on Unix sockets, and has no certificate that a peer would accept.
 * If it fails, the snapshot is the database alone, and the file `without-log` says so.
 */
export const copyMemberScript = `# shellcheck disable=SC2034 # the rest of the snapshot's script reads $endpoint
  copy_member() {
    rm -rf copy && mkdir copy && cp -a /var/lib/etcd/member copy/ &&
      [ "$(cksum </var/lib/etcd/member/snap/db)" = "$(cksum <copy/member/snap/db)" ]
  }
  # A member that has just started may write to its database during the copy.
  copy_steady() { copy_member || copy_member || { echo "etcd's files cannot be copied, or keep changing" >&2; exit 1; }; }
  fetch_etcd() {
    image=$(cat /etc/kubernetes/manifests*/etcd.yaml | awk '$1 == "image:" { print $2; exit }')
    mkdir -p image
    timeout 30 ctr --namespace k8s.io images mount "$image" "$PWD/image" && cp image/usr/local/bin/etcd copy/etcd
    timeout 30 ctr --namespace k8s.io images unmount --rm "$PWD/image"
    [ -x copy/etcd ]
  }
  apply_log() (
    cd copy || exit 1
    ./etcd --data-dir=. --force-new-cluster --quota-backend-bytes=-1 --heartbeat-interval=10 --election-timeout=100 --log-level=error \\
      --listen-client-urls=unix://client:1 --advertise-client-urls=unix://client:1 --listen-peer-urls=unix://peer:1 &
    pid=$!
    trap 'kill -KILL "$pid"; wait' EXIT
    deadline=$(($(date +%s) + 120))
    until [ -S client:1 ] && ${etcdctl} --command-timeout=2s get health >/dev/null; do
      kill -0 "$pid" && [ "$(date +%s)" -lt "$deadline" ] || exit 1
      sleep 0.1
    done
    ${etcdctl} snapshot save ../etcd-snapshot.new >&2 && ${etcdctl} endpoint status -w json
  )
  trap 'rm -rf copy' EXIT
  copy_steady
  if ! { fetch_etcd >&2 && endpoint=$(apply_log); }; then
    copy_steady
    mv copy/member/snap/db etcd-snapshot.new
    # A snapshot ends with the bytes of its SHA-256.
    sum=$(sha256sum <etcd-snapshot.new)
    for byte in $(echo "\${sum%% *}" | fold -w 2); do printf '%b' "\\\\0$(printf %o "0x$byte")"; done >>etcd-snapshot.new
    endpoint=$(etcdutl version | awk 'NR == 1 { printf "[{\\"Status\\":{\\"version\\":\\"%s\\"}}]", $NF }')
    touch without-log
  fi`;
