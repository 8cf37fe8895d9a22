#!/bin/bash
# Makes a stand-in for an image of docker-compose.yml, with the same name, programs, variables and user. compose.ts sets the
# upper-case variables. The stand-in of Node.js copies this host's program, so it must run Debian like BASE.
set -euo pipefail
image=$1
root=$(mktemp -d)
chmod 755 "$root"
trap 'rm -rf "$root"; docker rm --volumes "${container:-}" >/dev/null' EXIT
changes=(--change "LABEL $LABEL" --change 'ENTRYPOINT ["/entrypoint"]' --change 'CMD []')
change() { changes+=(--change "$1"); }
unprivileged() { change 'USER 1000'; change 'ENV USER=temporal HOME=/tmp'; }
copy() { mkdir -p "$(dirname "$root$2")"; cp -RL --no-preserve=mode "$1" "$root$2"; }
programs() { install -D --target-directory="$root/usr/local/bin" "$@"; }
script() { { echo '#!/bin/bash -eu'; cat; } | install -D /dev/stdin "$root$1"; }

script /entrypoint <<<'exec "$@"'
script /usr/local/bin/nc <<<'exec 3<>"/dev/tcp/$2/$3"'
case $image in
  postgres:*)
    # conda's programs contain the path at which they were installed.
    install -d --mode=1777 "$root/tmp"
    mkdir -p "$root${PROGRAMS%/bin}"
    cp -a "$PROGRAMS/../." "$root${PROGRAMS%/bin}"
    major=${image#*:}; major=${major%%.*}
    # As in the official image, 18 and later have another default PGDATA, and refuse a volume at the old one unless PGDATA names it.
    if ((major < 18)); then data=data; else data=$major/docker; fi
    change "ENV PGDATA=/var/lib/postgresql/$data PATH=$PROGRAMS:/usr/local/bin:/usr/sbin:/usr/bin"
    stop=SIGINT
    script /entrypoint <<'SCRIPT'
run=(setpriv --reuid=nobody --regid=nogroup --clear-groups)
if [ "$PGDATA" != /var/lib/postgresql/data ] && mountpoint -q /var/lib/postgresql/data; then
  echo 'Error: /var/lib/postgresql/data is an unused volume' >&2
  exit 1
fi
install -d --owner=nobody --mode=700 "$PGDATA" /var/run/postgresql
if [ ! -e "$PGDATA/PG_VERSION" ]; then
  "${run[@]}" bash -c 'initdb --username="$POSTGRES_USER" --pwfile=<(echo "$POSTGRES_PASSWORD") --encoding=UTF8 --no-sync'
  echo "create database $POSTGRES_USER" | "${run[@]}" postgres --single -c jit=off postgres
  echo 'host all all all scram-sha-256' >>"$PGDATA/pg_hba.conf"
fi
exec "${run[@]}" postgres -c listen_addresses='*' -c jit=off
SCRIPT
    ;;
  temporalio/admin-tools:*)
    programs "$PROGRAMS/temporal-sql-tool" "$TEMPORAL_CLI"
    copy "$SOURCE/schema" /etc/temporal/schema
    unprivileged
    ;;
  temporalio/server:1.29.*)
    programs "$PROGRAMS/temporal-server"
    copy "$SOURCE/config" /etc/temporal/config
    script /entrypoint <<<'exec temporal-server --root /etc/temporal --env docker start'
    unprivileged
    ;;
  temporalio/server:*)
    # Since 1.30 the image has only the program and a script: docker/targets/server.Dockerfile of Temporal.
    programs "$PROGRAMS/temporal-server"
    install -D "$SOURCE/docker/scripts/sh/entrypoint.sh" "$root/etc/temporal/entrypoint.sh"
    # The script needs pipefail, which Alpine's sh has and Debian's lacks.
    script /entrypoint <<<'cd /etc/temporal; exec bash entrypoint.sh'
    unprivileged
    ;;
  temporalio/ui:*)
    programs "$PROGRAMS/ui-server"
    copy "$SOURCE/config/docker.yaml" /home/ui-server/config/docker.yaml
    script /entrypoint <<<'cd /home/ui-server; exec ui-server --env docker start'
    unprivileged
    ;;
  node:*)
    programs "$NODE"
    install -D --target-directory="$root/usr/lib" "$(ldd "$NODE" | awk '/libatomic/ { print $3 }')"
    copy "$(dirname "$(realpath "$(command -v npm)")")/.." /usr/local/lib/npm
    script /usr/local/bin/npm <<<'exec node /usr/local/lib/npm/bin/npm-cli.js "$@"'
    # The build installs from this host's npm cache, which `npm ci` has filled.
    copy "$(npm config get cache)/_cacache" /root/.npm/_cacache
    change 'ENV npm_config_offline=true npm_config_update_notifier=false'
    # BASE has ping, and the real image has not.
    prepare=(dpkg --purge iputils-ping)
    ;;
  *) echo "there is no stand-in for $image" >&2; exit 1 ;;
esac

container=$(docker create --stop-signal="${stop:-SIGTERM}" "$BASE" "${prepare[@]:-true}")
docker start --attach "$container"
tar --directory="$root" --create . | docker cp - "$container:/"
docker commit "${changes[@]}" "$container" "$image"
