# Slipway for a team: Temporal on PostgreSQL, its Web UI, and a worker on this host.
#
# For one person `slipway up` is enough; this is the same code with a database that is backed up like any other.
# Needs Docker Compose 2.17 or later. What machines run (images, kubectl) is made by `npm run setup`, once, on this
# host, which carries them; then:
#
#   printf 'SLIPWAY_POSTGRES_PASSWORD=%s\n' "$(openssl rand -hex 24)" > .env && chmod 600 .env
#   docker compose up --detach --wait
#   export TEMPORAL_ADDRESS=127.0.0.1:7233 TEMPORAL_NAMESPACE=slipway
#   npx slipway get clusters
#
# Environment, in .env beside this file or in the shell:
#   SLIPWAY_POSTGRES_PASSWORD  required. Set before the first start: PostgreSQL keeps the first one it sees.
#   SLIPWAY_HOST               name of this host in task queues and on machines; "local" unless set. The first start
#                              decides: a worker with another name is refused.
#   SLIPWAY_TEMPORAL_PORT      port of 127.0.0.1 for Temporal, 7233 unless set (`slipway up` uses the same one)
#   SLIPWAY_UI_PORT            port of 127.0.0.1 for the Web UI, 8080 unless set
#   SLIPWAY_METRICS_PORT       port of 127.0.0.1 for the worker's Prometheus metrics, 9464 unless set
#   DOCKER_SOCKET              the engine that carries the machines, /var/run/docker.sock unless set
#
# What to back up: the volume slipway-home (the store and, in keys/, the key that its secrets are encrypted with: keep
# a copy of the key apart from the rest) and the database. With the store alone `slipway adopt` brings clusters back;
# without the key nothing does. `docker compose down` keeps the volumes, `docker compose down --volumes` deletes them.
#
# Nothing is published beyond 127.0.0.1: whoever reaches Temporal here may do anything to the clusters, and whoever
# reaches the engine's socket is root on this host. For access from elsewhere put TLS and authorization before
# Temporal (docs.temporal.io/self-hosted-guide/security).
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
    image: postgres:16.10
    restart: unless-stopped
    # It changes its user as it starts.
    security_opt: []
    shm_size: 256m
    stop_grace_period: 60s
    environment:
      POSTGRES_USER: temporal
      POSTGRES_PASSWORD: &password ${SLIPWAY_POSTGRES_PASSWORD:?set it in .env, see the head of docker-compose.yml}
    volumes:
      - postgresql-data:/var/lib/postgresql/data
    healthcheck:
      test: ['CMD', 'pg_isready', '--quiet', '--username=temporal']
      interval: 5s
      timeout: 5s
      retries: 12
      start_period: 30s

  # Makes both databases, or brings their schemas up to this version, and ends. Does nothing when run again.
  temporal-schema:
    <<: *temporal
    image: temporalio/admin-tools:1.29.1-tctl-1.18.4-cli-1.5.0
    restart: on-failure:5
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
      NUM_HISTORY_SHARDS: '128'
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

  # Runs workflows, keeps the store, and reaches this host's machines. Another host is another installation, with a
  # store and a namespace of its own: workers of several hosts cannot share these (docs/adr/0004-two-task-queues.md).
  worker:
    build:
      context: .
      dockerfile_inline: |
        FROM node:24-bookworm-slim
        WORKDIR /opt/slipway
        COPY package.json package-lock.json ./
        RUN npm install --omit=dev --ignore-scripts --no-save --no-audit --no-fund
        COPY api api
        COPY domain domain
        COPY workflows workflows
        COPY activities activities
        COPY workers workers
        COPY node-image node-image
        COPY packaging packaging
        COPY simulator simulator
        CMD ["node", "--import", "./workers/no-call-stacks.mjs", "workers/main.ts"]
    image: slipway/worker
    init: true
    restart: unless-stopped
    # It lets go of activities in five; commands on machines go on without it.
    stop_grace_period: 20s
    # Machines answer on ports of this host's 127.0.0.1, and new networks must avoid this host's routes.
    network_mode: host
    depends_on:
      temporal-namespace: { condition: service_completed_successfully }
    environment:
      TEMPORAL_ADDRESS: 127.0.0.1:${SLIPWAY_TEMPORAL_PORT:-7233}
      TEMPORAL_NAMESPACE: slipway
      SLIPWAY_HOST: ${SLIPWAY_HOST:-local}
      # glibc returns freed memory to the system.
      MALLOC_ARENA_MAX: "2"
      MALLOC_MMAP_THRESHOLD_: "131072"
      SLIPWAY_HOME: /var/lib/slipway
      SLIPWAY_STORE: /var/lib/slipway/store
      SLIPWAY_METRICS_ADDRESS: 127.0.0.1:${SLIPWAY_METRICS_PORT:-9464}
    volumes:
      - slipway-home:/var/lib/slipway
      - ${DOCKER_SOCKET:-/var/run/docker.sock}:/var/run/docker.sock
    read_only: true
    tmpfs: ['/tmp']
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

volumes:
  postgresql-data:
  slipway-home:

networks:
  temporal:
