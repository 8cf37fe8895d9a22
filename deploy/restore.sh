#!/bin/sh
# Restores a folder of backup.sh into the empty volumes of docker-compose.yml, and starts the installation.
set -eu
[ $# -eq 1 ] || { echo "usage: $0 FOLDER" >&2; exit 2; }
folder=$(CDPATH= cd -- "$1" && pwd)
cd "$(dirname "$0")/.."

for file in temporal.dump temporal_visibility.dump slipway.dump home.tar keys.tar; do
  [ -s "$folder/$file" ] || { echo "$folder/$file is missing or empty. Nothing was restored." >&2; exit 1; }
done
docker compose up --detach --wait postgresql
used=$(docker compose exec -T postgresql psql --username=temporal --tuples-only --no-align postgres \
  --command="select datname from pg_database where datname in ('temporal_visibility', 'slipway')")
if [ -n "$used" ]; then
  echo "PostgreSQL already holds an installation. Nothing was restored. To delete that installation: docker compose down --volumes" >&2
  exit 1
fi

# Creates the role that owns the store's tables.
docker compose run --rm -T store-database
for database in temporal temporal_visibility slipway; do
  docker compose exec -T postgresql pg_restore --username=temporal --dbname=postgres --create --clean --if-exists --exit-on-error < "$folder/$database.dump"
done
# A new host has no image of the workers yet.
docker compose build
for archive in home.tar keys.tar; do
  docker compose run --rm --no-deps -T worker tar --directory=/var/lib/slipway --extract < "$folder/$archive"
done
deploy/start.sh
