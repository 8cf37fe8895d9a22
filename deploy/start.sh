#!/bin/sh
# Starts docker-compose.yml and waits until it is healthy. While a restarted Temporal loads its shards, a worker may exit.
# Docker restarts it, but Compose stops waiting, so this script asks again.
cd "$(dirname "$0")/.." || exit
for attempt in 1 2 3 4 5; do
  docker compose up --detach --wait && exit
  sleep 10
done
exit 1
