#!/bin/sh
# Saves the installation of docker-compose.yml to a new folder: Temporal's databases, the store, the keys and the clusters'
# backups. Temporal and the workers stop meanwhile, so that all parts show the same moment. Clusters keep serving.
set -eu
[ $# -eq 1 ] || { echo "usage: $0 NEW-FOLDER" >&2; exit 2; }
umask 077
mkdir -- "$1"
folder=$(CDPATH= cd -- "$1" && pwd)
cd "$(dirname "$0")/.."

trap deploy/start.sh EXIT
trap 'exit 1' HUP INT TERM
docker compose stop worker second-worker temporal
for database in temporal temporal_visibility slipway; do
  docker compose exec -T postgresql pg_dump --username=temporal --format=custom "$database" > "$folder/$database.dump"
done
docker compose run --rm --no-deps -T worker tar --directory=/var/lib/slipway --create --exclude=./keys --exclude=./credentials \
  --exclude=./temporal.toml . > "$folder/home.tar"
docker compose run --rm --no-deps -T worker sh -c 'cd /var/lib/slipway && tar --create keys credentials $(ls temporal.toml 2>/dev/null)' \
  > "$folder/keys.part"
# restore.sh needs keys.tar, so it refuses a backup that was interrupted.
mv "$folder/keys.part" "$folder/keys.tar"
echo "Saved to $folder. Keep keys.tar apart from the other files: it decrypts the store's secrets." >&2
