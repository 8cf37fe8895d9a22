# Slipway for a team: PostgreSQL for Temporal and the store, Temporal with its Web UI, and two workers on this host.
#
# For one person `slipway up` is enough. Needs Docker Compose 2.17 or later. Run `npm run setup` once on this host, which
# carries the machines: it makes their images. The first line below makes the passwords, and never replaces a .env.
#
#   (umask 077; set -C; for name in POSTGRES STORE; do echo "SLIPWAY_${name}_PASSWORD=$(openssl rand -hex 24)"; done > .env)
#   docker compose up --detach --wait
#   export TEMPORAL_ADDRESS=127.0.0.1:7233 TEMPORAL_NAMESPACE=slipway
#   npx slipway get clusters
#
# Environment, in .env beside this file or in the shell:
#   SLIPWAY_POSTGRES_PASSWORD    required; of Temporal's role. PostgreSQL keeps the one of its first start.
#   SLIPWAY_STORE_PASSWORD       required; of the store's role
#   SLIPWAY_HOST                 name of this host in task queues and on machines; "local" unless set. The first start
#                                decides: a worker with another name is refused.
#   SLIPWAY_TEMPORAL_PORT        port of 127.0.0.1 for Temporal, 7233 unless set (`slipway up` uses the same one)
#   SLIPWAY_UI_PORT              port of 127.0.0.1 for the Web UI, 8080 unless set
#   SLIPWAY_POSTGRES_PORT        port of 127.0.0.1 for PostgreSQL, 5433 unless set
#   SLIPWAY_METRICS_PORT         port of 127.0.0.1 for the first worker's Prometheus metrics, 9464 unless set
#   SLIPWAY_SECOND_METRICS_PORT  the same for the second worker, 9465 unless set
#   DOCKER_SOCKET                the engine that carries the machines, /var/run/docker.sock unless set
#
# What to back up: PostgreSQL, and the volume slipway-home, which has the clusters' backups and keys/store.json. Keep a
# copy of that key apart from the rest, because nobody can read the store's secrets without it. `docker compose down`
# keeps the volumes, `docker compose down --volumes` deletes them.
#
# Nothing is published beyond 127.0.0.1: a user who reaches Temporal may do anything to the clusters, and one who reaches
# the engine's socket is root on this host. For access from elsewhere, see docs/production.md.
name: slipway

x-temporal: &temporal
  networks: [temporal]
  security_opt: ['no-new-privileges:true']
  logging: &logging
    driver: json-file
    options: { max-size: 20m, max-file: '5' }

services:
  postgresql:
    <<: *temporal
    image: &postgres postgres:16.10
    restart: unless-stopped
    mem_limit: 2g
    # It changes its user as it starts.
    security_opt: []
    shm_size: 256m
    stop_grace_period: 60s
    environment:
      POSTGRES_USER: temporal
      POSTGRES_PASSWORD: &password ${SLIPWAY_POSTGRES_PASSWORD:?set it in .env, see the head of docker-compose.yml}
    # The workers use this host's network.
    ports:
      - 127.0.0.1:${SLIPWAY_POSTGRES_PORT:-5433}:5432
    volumes:
      - postgresql-data:/var/lib/postgresql/data
    healthcheck:
      # Asks over TCP, because at the first start a temporary server answers on the socket.
      test: ['CMD', 'pg_isready', '--quiet', '--host=127.0.0.1', '--username=temporal']
      interval: 5s
      timeout: 5s
      retries: 12
      start_period: 30s

  # Makes both databases, or brings their schemas up to this version, and ends. Does nothing when run again.
  temporal-schema:
    <<: *temporal
    image: temporalio/admin-tools:1.29.1-tctl-1.18.4-cli-1.5.0
    restart: on-failure:5
    mem_limit: 512m
    depends_on:
      postgresql: { condition: service_healthy }
    environment:
      SQL_PLUGIN: postgres12
      SQL_HOST: postgresql
      SQL_PORT: '5432'
      SQL_USER: temporal
      SQL_PASSWORD: *password
    entrypoint: ['/bin/sh', '-euc']
    command:
      - |
        for schema in temporal:temporal temporal_visibility:visibility; do
          database=$${schema%%:*}
          temporal-sql-tool --database "$$database" create-database
          temporal-sql-tool --database "$$database" setup-schema --version 0.0
          temporal-sql-tool --database "$$database" update-schema --schema-dir "/etc/temporal/schema/postgresql/v12/$${schema##*:}/versioned"
        done

  temporal:
    <<: *temporal
    image: temporalio/server:1.29.1
    restart: unless-stopped
    mem_limit: 4g
    depends_on:
      temporal-schema: { condition: service_completed_successfully }
    environment:
      DB: postgres12
      DB_PORT: '5432'
      POSTGRES_SEEDS: postgresql
      POSTGRES_USER: temporal
      POSTGRES_PWD: *password
      BIND_ON_IP: 0.0.0.0
      LOG_LEVEL: warn
      # Fixed for the life of the database.
      NUM_HISTORY_SHARDS: '512'
    ports:
      - 127.0.0.1:${SLIPWAY_TEMPORAL_PORT:-7233}:7233
    healthcheck:
      test: ['CMD', 'nc', '-z', 'localhost', '7233']
      interval: 5s
      timeout: 3s
      retries: 24
      start_period: 30s

  # The namespace, thirty days of finished histories, and what lists and the Web UI show of a cluster. Then it ends.
  temporal-namespace:
    <<: *temporal
    image: temporalio/admin-tools:1.29.1-tctl-1.18.4-cli-1.5.0
    restart: on-failure:10
    mem_limit: 512m
    depends_on:
      temporal: { condition: service_healthy }
    environment:
      TEMPORAL_ADDRESS: temporal:7233
      TEMPORAL_NAMESPACE: slipway
    entrypoint: ['/bin/sh', '-euc']
    command:
      - |
        namespace=$$TEMPORAL_NAMESPACE
        temporal operator namespace describe --namespace "$$namespace" >/dev/null 2>&1 ||
          temporal operator namespace create --namespace "$$namespace" --retention 720h
        # A new namespace is known to all of Temporal some ten seconds later.
        for attempt in $$(seq 60); do
          known=$$(temporal operator search-attribute list --namespace "$$namespace" 2>/dev/null) && break
          sleep 1
        done
        for attribute in ClusterName:Keyword ClusterPhase:Keyword KubernetesVersion:Keyword ClusterHealthy:Bool ClusterBlocked:Bool; do
          case $${known:?the namespace did not become known} in *"$${attribute%%:*}"*) continue ;; esac
          temporal operator search-attribute create --namespace "$$namespace" --name "$${attribute%%:*}" --type "$${attribute##*:}"
        done

  temporal-ui:
    <<: *temporal
    image: temporalio/ui:2.42.1
    restart: unless-stopped
    mem_limit: 256m
    depends_on:
      temporal: { condition: service_healthy }
    environment:
      TEMPORAL_ADDRESS: temporal:7233
      TEMPORAL_DEFAULT_NAMESPACE: slipway
    ports:
      - 127.0.0.1:${SLIPWAY_UI_PORT:-8080}:8080
    healthcheck:
      test: ['CMD', 'nc', '-z', 'localhost', '8080']
      interval: 10s
      timeout: 3s
      retries: 12
      start_period: 10s

  # Creates the store's role and database, sets the role's password, and ends. The first worker creates the tables.
  store-database:
    <<: *temporal
    image: *postgres
    restart: on-failure:5
    mem_limit: 128m
    depends_on:
      postgresql: { condition: service_healthy }
    environment:
      PGHOST: postgresql
      PGUSER: temporal
      PGPASSWORD: *password
      STORE_PASSWORD: &store-password ${SLIPWAY_STORE_PASSWORD:?set it in .env, see the head of docker-compose.yml}
    entrypoint: ['/bin/sh', '-euc']
    command:
      - |
        psql --quiet --set=ON_ERROR_STOP=1 postgres <<'SQL'
        \getenv password STORE_PASSWORD
        select 'create role slipway login' where not exists (select from pg_roles where rolname = 'slipway') \gexec
        alter role slipway password :'password';
        select 'create database slipway owner slipway' where not exists (select from pg_database where datname = 'slipway') \gexec
        SQL

  # Runs workflows, and reaches this host's machines. Another host is another installation, with a store and a namespace
  # of its own (docs/adr/0004-two-task-queues.md).
  worker: &worker
    build:
      context: .
      # Builds what an npm package runs, so that the worker writes nothing beside its code and starts without bundling.
      dockerfile_inline: |
        FROM node:24-bookworm-slim AS build
        WORKDIR /opt/slipway
        COPY package.json package-lock.json ./
        RUN npm install --ignore-scripts --no-save --no-audit --no-fund
        COPY . .
        RUN npm exec --call 'node packaging/build.mjs' && npm prune --omit=dev --ignore-scripts --no-save --no-audit --no-fund
        RUN rm -rf node_modules/node-linux-* node_modules/.bin/node

        FROM node:24-bookworm-slim
        WORKDIR /opt/slipway
        COPY --from=build /opt/slipway/node_modules node_modules
        COPY --from=build /opt/slipway/package.json ./
        COPY --from=build /opt/slipway/dist dist
        CMD ["node", "--import", "./dist/workers/no-call-stacks.mjs", "dist/workers/main.js"]
    # Part of the worker's identity in Temporal. Both workers have the same process ID.
    hostname: worker
    init: true
    restart: unless-stopped
    mem_limit: 2g
    # A worker stops its activities within five seconds; commands on machines continue without it.
    stop_grace_period: 20s
    # Machines answer on ports of this host's 127.0.0.1, and new networks must avoid this host's routes.
    network_mode: host
    depends_on:
      temporal-namespace: { condition: service_completed_successfully }
      store-database: { condition: service_completed_successfully }
    environment: &worker-environment
      TEMPORAL_ADDRESS: 127.0.0.1:${SLIPWAY_TEMPORAL_PORT:-7233}
      TEMPORAL_NAMESPACE: slipway
      SLIPWAY_HOST: ${SLIPWAY_HOST:-local}
      # glibc returns freed memory to the system.
      MALLOC_ARENA_MAX: "2"
      MALLOC_MMAP_THRESHOLD_: "131072"
      SLIPWAY_HOME: /var/lib/slipway
      SLIPWAY_CACHE: /var/cache/slipway
      SLIPWAY_STORE: postgres://slipway@127.0.0.1:${SLIPWAY_POSTGRES_PORT:-5433}/slipway
      PGPASSWORD: *store-password
      SLIPWAY_WEB_UI: http://127.0.0.1:${SLIPWAY_UI_PORT:-8080}
      SLIPWAY_METRICS_ADDRESS: 127.0.0.1:${SLIPWAY_METRICS_PORT:-9464}
    volumes:
      - slipway-home:/var/lib/slipway
      # Each worker has these two for itself: software that it has packed for hosts, and snapshots that it verifies.
      - /var/cache/slipway
      - /tmp
      - ${DOCKER_SOCKET:-/var/run/docker.sock}:/var/run/docker.sock
    read_only: true
    security_opt: ['no-new-privileges:true']
    logging: *logging
    healthcheck:
      # Healthy is a worker that asks for the work of this host's machines, not merely a process that lives.
      test:
        - CMD
        - node
        - --input-type=module
        - --eval
        - |
          const answer = await fetch(`http://$${process.env.SLIPWAY_METRICS_ADDRESS}/metrics`);
          const queue = `task_queue="slipway-host-$${process.env.SLIPWAY_HOST}"`;
          const polls = (line) => line.startsWith('temporal_num_pollers{') && line.includes(queue) && Number(line.split(' ').at(-1)) > 0;
          if (!(await answer.text()).split('\n').some(polls)) process.exit(1);
      interval: 15s
      timeout: 5s
      retries: 4
      start_period: 60s

  second-worker:
    <<: *worker
    hostname: second-worker
    environment:
      <<: *worker-environment
      SLIPWAY_METRICS_ADDRESS: 127.0.0.1:${SLIPWAY_SECOND_METRICS_PORT:-9465}

volumes:
  postgresql-data:
  slipway-home:

networks:
  temporal:
