#!/bin/sh
# Starts docker-compose.yml and waits until it is healthy. Takes the databases of Temporal 1.29 or 1.30 through each later minor version first.
# Closes the installation, so that only the holders of a token get in, unless SLIPWAY_OPEN=1 is set. --close overrides that.
set -eu
case $* in '' | --close) ;; *) echo "usage: $0 [--close]" >&2; exit 2 ;; esac
cd "$(dirname "$0")/.."

# The container counts as healthy once its port is open, also if the server then fails to start.
wait_for_temporal() {
  for attempt in $(seq 20); do
    SLIPWAY_CLOSED= docker compose run --rm --no-deps -T --entrypoint temporal temporal-namespace operator cluster health >/dev/null 2>&1 && return
    sleep 10
  done
  echo "Temporal $1 does not answer, so the upgrade stops at this version. See: docker compose logs temporal. Then run deploy/start.sh again." >&2
  exit 1
}

docker compose up --detach --wait postgresql
schema=$(docker compose exec -T postgresql psql --username=temporal --tuples-only --no-align temporal_visibility \
  --command='select curr_version from schema_version' 2>/dev/null || true)
# 1.31 and 1.32 have the same schema, so only the container's image shows that an interrupted upgrade still needs 1.31.
case "$schema $(docker compose ps --all --format '{{.Image}}' temporal)" in
  '1.9 '* | 1.1[0-3]' '*) versions='1.30.10 1.31.7' ;;
  *:1.3[01].*) versions=1.31.7 ;;
  *) versions= ;;
esac
for version in $versions; do
  seconds=${SLIPWAY_TEMPORAL_UPGRADE_SECONDS:-600}
  echo "Upgrading Temporal to $version. It then runs for $seconds seconds, to load every shard." >&2
  SLIPWAY_TEMPORAL_VERSION=$version docker compose run --rm --no-deps -T temporal-schema
  SLIPWAY_CLOSED= SLIPWAY_TEMPORAL_VERSION=$version docker compose up --detach --wait --no-deps temporal
  wait_for_temporal "$version"
  sleep "$seconds"
done

is_recorded() { grep -Eqs "^ *(export +)?$1 *= *[\"']?1[\"']?([[:space:]]|$)" .env; }
if is_recorded SLIPWAY_CLOSED; then
  :
elif [ $# -eq 0 ] && { is_recorded SLIPWAY_OPEN || [ "${SLIPWAY_OPEN:-}" = 1 ]; }; then
  is_recorded SLIPWAY_OPEN || printf '\nSLIPWAY_OPEN=1\n' >> .env
else
  docker compose stop worker second-worker
  printf '\nSLIPWAY_CLOSED=1\n' >> .env
  echo 'Closing the installation; its clusters and histories stay. Each user and script needs a file in TEMPORAL_CONFIG_FILE:' >&2
  echo '  docker compose exec -T worker node dist/cli/bin.mjs user add NAME > FILE' >&2
fi

# While a restarted Temporal loads its shards, a worker may exit. Docker restarts it, but Compose stops waiting, so this loop asks again.
for attempt in 1 2 3 4 5; do
  docker compose up --detach --wait && exit
  sleep 10
done
exit 1
