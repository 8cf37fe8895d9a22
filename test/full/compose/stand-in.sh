#!/bin/bash
# Makes a stand-in for an image of docker-compose.yml, with the same name, programs, variables and user. compose.ts sets the
# upper-case variables. The stand-ins of PostgreSQL and Node.js copy this host's programs, so it must run Debian like BASE.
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
    copy "$POSTGRESQL/.." "${POSTGRESQL%/bin}"
    chmod +x "$root$POSTGRESQL"/*
    copy /usr/share/postgresql /usr/share/postgresql
    copy /usr/share/zoneinfo/Etc /usr/share/zoneinfo/Etc
    ldd "$POSTGRESQL"/{postgres,psql,pg_dump} | awk '$3 ~ /^\// && $1 !~ /^lib[cm]\.so/ { print $3 }' | sort -u |
      xargs install -D --target-directory="$root/opt/lib"
    change "ENV LD_LIBRARY_PATH=/opt/lib PGDATA=/var/lib/postgresql/data PATH=$POSTGRESQL:/usr/local/bin:/usr/sbin:/usr/bin"
    stop=SIGINT
    script /entrypoint <<'SCRIPT'
run=(setpriv --reuid=nobody --regid=nogroup --clear-groups)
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
    programs "$SERVER/temporal-sql-tool" "$TEMPORAL_CLI"
    copy "$SERVER_SOURCE/schema" /etc/temporal/schema
    unprivileged
    ;;
  temporalio/server:*)
    programs "$SERVER/temporal-server"
    copy "$SERVER_SOURCE/config" /etc/temporal/config
    script /entrypoint <<<'exec temporal-server --root /etc/temporal --env docker start'
    unprivileged
    ;;
  temporalio/ui:*)
    programs "$UI/ui-server"
    copy "$UI_SOURCE/config/docker.yaml" /home/ui-server/config/docker.yaml
    script /entrypoint <<<'cd /home/ui-server; exec ui-server --env docker start'
    unprivileged
    ;;
  node:*)
    programs "$NODE"
    copy "$(dirname "$(realpath "$(command -v npm)")")/.." /usr/local/lib/npm
    script /usr/local/bin/npm <<<'exec node /usr/local/lib/npm/bin/npm-cli.js "$@"'
    # The build installs from this host's npm cache, which `npm ci` has filled.
    copy "$(npm config get cache)/_cacache" /root/.npm/_cacache
    change 'ENV npm_config_offline=true npm_config_update_notifier=false'
    ;;
  *) echo "there is no stand-in for $image" >&2; exit 1 ;;
esac

container=$(docker create --stop-signal="${stop:-SIGTERM}" "$BASE" true)
tar --directory="$root" --create . | docker cp - "$container:/"
docker commit "${changes[@]}" "$container" "$image"
