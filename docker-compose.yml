# Runs Slipway for a team on one host: PostgreSQL, Temporal with its Web UI, and two workers. Needs Docker Compose 2.26
# or later. docs/production.md explains backups, monitoring and upgrades.
#
# The first command builds the machine images. The second writes random passwords to .env, and fails if that file exists.
#
#   npm run setup
#   (umask 077; set -C; for name in POSTGRES STORE; do echo "SLIPWAY_${name}_PASSWORD=$(openssl rand -hex 24)"; done > .env)
#   deploy/start.sh
#   (umask 077; docker compose exec -T worker node dist/cli/bin.mjs user add "$USER" > temporal.toml)
#   export TEMPORAL_CONFIG_FILE=$PWD/temporal.toml
#   npx slipway status
#
# Variables, from .env or the shell:
#   SLIPWAY_POSTGRES_PASSWORD      required: password of Temporal's database role. PostgreSQL sets it only at its first start
#   SLIPWAY_STORE_PASSWORD         required: password of the store's database role
#   SLIPWAY_CLOSED                 1: only the holders of a token get in. deploy/start.sh writes it to .env
#   SLIPWAY_OPEN                   1, in its place: every user of this host may command all clusters
#   SLIPWAY_HOST                   name of this host in the installation (default: local). Do not change it later
#   SLIPWAY_TEMPORAL_PORT          port of Temporal (default: 7233, which `slipway up` uses too)
#   SLIPWAY_UI_PORT                port of the Web UI (default: 8080)
#   SLIPWAY_POSTGRES_PORT          port of PostgreSQL (default: 5433)
#   SLIPWAY_METRICS_PORT           port of the first worker's Prometheus metrics (default: 9464)
#   SLIPWAY_SECOND_METRICS_PORT    port of the second worker's metrics (default: 9465)
#   SLIPWAY_TEMPORAL_METRICS_PORT  port of Temporal's metrics (default: 9466)
#   SLIPWAY_TEMPORAL_VERSION       version of Temporal's server and tools (default: 1.32.4). See "Upgrades" in docs/production.md
#   SLIPWAY_CACHE                  folder with the programs that set-up built (default: ~/.cache/slipway)
#   TEMPORAL_CODEC_ENDPOINT        address at which browsers reach `slipway codec-server` (default: none)
#   DOCKER_SOCKET                  socket of the Docker engine that runs the machines (default: /var/run/docker.sock)
#
# Put other variables of the workers, such as SLIPWAY_BACKUPS, into the file worker.env.
#
# All ports listen on 127.0.0.1 only.
name: slipway

x-temporal: &temporal
  networks: [temporal]
  security_opt: ['no-new-privileges:true']
  logging: &logging
    driver: json-file
    options: { max-size: 20m, max-file: '5' }

x-closed: &closed
  env_file: [{ path: 'deploy/${SLIPWAY_CLOSED:+closed}.env', required: false }]
  volumes: ['credentials:/etc/temporal/credentials:ro']

x-slipway: &slipway
  context: .
  # Builds the same dist/ as the npm package, so that the worker needs no writable code folder and starts without bundling.
  dockerfile_inline: |
    FROM node:26-bookworm-slim AS build
    WORKDIR /opt/slipway
    COPY package.json package-lock.json ./
    RUN npm install --ignore-scripts --no-save --no-audit --no-fund
    COPY . .
    RUN npm exec --call 'node packaging/build.mjs' && npm prune --omit=dev --ignore-scripts --no-save --no-audit --no-fund

    FROM node:26-bookworm-slim
    # ping is for probes. helm needs the certificate authorities, whereas Node.js brings its own.
    # The second line has the programs that the built-in provisioners run.
    RUN apt-get update && apt-get install --yes --no-install-recommends ca-certificates iputils-ping \
      libvirt-clients openssh-client xorriso python3-openstackclient && rm -rf /var/lib/apt/lists/*
    WORKDIR /opt/slipway
    COPY --from=build /opt/slipway/node_modules node_modules
    COPY --from=build /opt/slipway/package.json ./
    COPY --from=build /opt/slipway/dist dist
    CMD ["node", "dist/workers/main.js"]

services:
  postgresql:
    <<: *temporal
    image: &postgres postgres:16.10
    restart: unless-stopped
    mem_limit: 2g
    # Omits no-new-privileges, because the entrypoint switches from root to the user postgres.
    security_opt: []
    shm_size: 256m
    stop_grace_period: 60s
    environment:
      # The image of PostgreSQL 18 has another default, and would refuse the volume below.
      PGDATA: /var/lib/postgresql/data
      POSTGRES_USER: temporal
      POSTGRES_PASSWORD: &password ${SLIPWAY_POSTGRES_PASSWORD:?set it in .env, see the head of docker-compose.yml}
    # Published, because the workers run in the host's network.
    ports:
      - 127.0.0.1:${SLIPWAY_POSTGRES_PORT:-5433}:5432
    volumes:
      - postgresql-data:/var/lib/postgresql/data
    healthcheck:
      # Uses TCP, because during the first start a temporary server listens on the Unix socket.
      test: ['CMD', 'pg_isready', '--quiet', '--host=127.0.0.1', '--username=temporal']
      interval: 5s
      timeout: 5s
      retries: 12
      start_period: 30s

  # Fails if the databases are those of Temporal 1.29 or 1.30, because Temporal must not skip a minor version.
  # Also fails if the installation would be open although nobody has asked for that.
  temporal-upgrade-check:
    <<: *temporal
    image: *postgres
    restart: 'no'
    mem_limit: 128m
    depends_on:
      postgresql: { condition: service_healthy }
    environment:
      PGHOST: postgresql
      PGUSER: temporal
      PGPASSWORD: *password
      CLOSED: ${SLIPWAY_CLOSED:-}
      OPEN: ${SLIPWAY_OPEN:-}
    entrypoint: ['/bin/sh', '-euc']
    command:
      - |
        case $$(psql --tuples-only --no-align --command='select curr_version from schema_version' temporal_visibility 2>/dev/null) in
          1.9 | 1.1[0-3])
            echo "Temporal's databases are too old for this version, and were left unchanged. To upgrade them, run deploy/start.sh" >&2
            exit 1
        esac
        [ -z "$$CLOSED" ] && [ "$$OPEN" != 1 ] || exit 0
        echo "Temporal was not started. Run deploy/start.sh, or let every user of this host in: SLIPWAY_OPEN=1 in .env" >&2
        exit 1

  # Creates Temporal's two databases, migrates their schemas to this version, and exits. Idempotent.
  temporal-schema:
    <<: *temporal
    image: &temporal-tools temporalio/admin-tools:${SLIPWAY_TEMPORAL_VERSION:-1.32.4}
    restart: on-failure:5
    mem_limit: 512m
    depends_on:
      temporal-upgrade-check: { condition: service_completed_successfully }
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

  # Creates the server's certificate and the workers' token for a closed installation, and exits. Idempotent.
  credentials:
    <<: *temporal
    build: *slipway
    restart: 'no'
    mem_limit: 512m
    environment:
      CLOSED: ${SLIPWAY_CLOSED:-}
      OPEN: ${SLIPWAY_OPEN:-}
      SLIPWAY_HOME: /var/lib/slipway
      TEMPORAL_ADDRESS: 127.0.0.1:${SLIPWAY_TEMPORAL_PORT:-7233}
      TEMPORAL_NAMESPACE: slipway
    volumes: ['slipway-home:/var/lib/slipway', 'credentials:/var/lib/slipway/credentials']
    entrypoint: ['/bin/sh', '-euc']
    command:
      - |
        if [ -n "$$CLOSED" ]; then
          node dist/cli/bin.mjs up --write-credentials
          # Temporal's server and tools run as user 1000. Its Web UI has another user, and needs only the certificate.
          cd "$$SLIPWAY_HOME/credentials"
          cp ../temporal.toml .
          chown 1000 temporal.toml server.key token-keys.json
          chmod a+rX . server.crt
        elif [ "$$OPEN" = 1 ]; then
          rm -f "$$SLIPWAY_HOME/temporal.toml"
        elif [ -e "$$SLIPWAY_HOME/temporal.toml" ]; then
          echo "This installation was closed, and .env does not say so. Run deploy/start.sh" >&2
          exit 1
        fi

  temporal:
    <<: [*temporal, *closed]
    image: temporalio/server:${SLIPWAY_TEMPORAL_VERSION:-1.32.4}
    restart: unless-stopped
    mem_limit: 4g
    depends_on:
      temporal-schema: { condition: service_completed_successfully }
      credentials: { condition: service_completed_successfully }
    environment:
      DB: postgres12
      DB_PORT: '5432'
      POSTGRES_SEEDS: postgresql
      POSTGRES_USER: temporal
      POSTGRES_PWD: *password
      BIND_ON_IP: 0.0.0.0
      # All of Temporal's services run in this container, so they reach each other on loopback.
      TEMPORAL_BROADCAST_ADDRESS: 127.0.0.1
      PROMETHEUS_ENDPOINT: 0.0.0.0:9090
      # Stops the daily request to Temporal's update service.
      TEMPORAL_VERSION_CHECK_DISABLED: '1'
      LOG_LEVEL: warn
      # Temporal cannot change this number after its first start.
      NUM_HISTORY_SHARDS: '512'
    configs:
      - { source: temporal-closed-config, target: /etc/temporal/config/closed.yaml }
      # The server exits without this file, and its image has none.
      - { source: temporal-dynamic-config, target: /etc/temporal/config/dynamicconfig/docker.yaml }
    ports:
      - 127.0.0.1:${SLIPWAY_TEMPORAL_PORT:-7233}:7233
      - 127.0.0.1:${SLIPWAY_TEMPORAL_METRICS_PORT:-9466}:9090
    healthcheck:
      test: ['CMD', 'nc', '-z', 'localhost', '7233']
      interval: 5s
      timeout: 3s
      retries: 24
      start_period: 30s

  # Creates the namespace, which keeps finished workflows for 30 days, and Slipway's search attributes. Idempotent.
  temporal-namespace:
    <<: [*temporal, *closed]
    image: *temporal-tools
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
        # Temporal caches namespaces, so a new one can be used only after about ten seconds.
        for attempt in $$(seq 60); do
          known=$$(temporal operator search-attribute list --namespace "$$namespace" 2>/dev/null) && break
          sleep 1
        done
        for attribute in ClusterName:Keyword ClusterPhase:Keyword KubernetesVersion:Keyword ClusterHealthy:Bool ClusterBlocked:Bool; do
          case $${known:?Temporal did not find the new namespace within a minute} in *"$${attribute%%:*}"*) continue ;; esac
          temporal operator search-attribute create --namespace "$$namespace" --name "$${attribute%%:*}" --type "$${attribute##*:}"
        done

  temporal-ui:
    <<: [*temporal, *closed]
    image: temporalio/ui:2.54.1
    env_file: [{ path: 'deploy/${SLIPWAY_CLOSED:+closed}.ui.env', required: false }]
    restart: unless-stopped
    mem_limit: 256m
    depends_on:
      temporal: { condition: service_healthy }
    environment:
      TEMPORAL_ADDRESS: temporal:7233
      TEMPORAL_DEFAULT_NAMESPACE: slipway
      TEMPORAL_NOTIFY_ON_NEW_VERSION: 'false'
      TEMPORAL_DISABLE_NEWS_FETCH: 'true'
      TEMPORAL_CODEC_ENDPOINT: ${TEMPORAL_CODEC_ENDPOINT:-}
    healthcheck:
      test: ['CMD', 'nc', '-z', 'localhost', '8080']
      interval: 10s
      timeout: 3s
      retries: 12
      start_period: 10s

  # Adds a login page to the Web UI. Neither of the two holds a token.
  web-ui-gate:
    <<: *temporal
    build: *slipway
    init: true
    user: nobody
    restart: unless-stopped
    mem_limit: 256m
    depends_on:
      temporal-ui: { condition: service_healthy }
    command: [node, dist/cli/bin.mjs, up, --web-ui-gate, 'http://0.0.0.0:8080', 'http://temporal-ui:8080']
    ports:
      - 127.0.0.1:${SLIPWAY_UI_PORT:-8080}:8080
    read_only: true
    healthcheck:
      test: ['CMD', 'node', '--eval', "fetch('http://127.0.0.1:8080/login')"]
      interval: 30s
      timeout: 5s
      retries: 4
      start_period: 30s

  # Creates the store's role and database, sets the role's password, and exits. The first worker creates the tables.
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

  # Runs workflows and activities, and manages the machines on this host's Docker engine.
  worker: &worker
    build: *slipway
    # Temporal identifies a worker by host name and process ID, and both workers have the same process ID.
    hostname: worker
    init: true
    restart: unless-stopped
    mem_limit: 2g
    # A worker stops its activities within five seconds; commands on machines continue without it.
    stop_grace_period: 20s
    # The worker connects to ports that machines publish on the host's 127.0.0.1, and reads the host's routes to choose free subnets.
    network_mode: host
    depends_on:
      temporal-namespace: { condition: service_completed_successfully }
      store-database: { condition: service_completed_successfully }
    env_file: [{ path: worker.env, required: false }]
    environment: &worker-environment
      TEMPORAL_ADDRESS: 127.0.0.1:${SLIPWAY_TEMPORAL_PORT:-7233}
      TEMPORAL_NAMESPACE: slipway
      SLIPWAY_HOST: ${SLIPWAY_HOST:-local}
      # These two make glibc return freed memory to the system.
      MALLOC_ARENA_MAX: "2"
      MALLOC_MMAP_THRESHOLD_: "131072"
      SLIPWAY_HOME: /var/lib/slipway
      SLIPWAY_CACHE: /var/cache/slipway
      SLIPWAY_STORE: postgres://slipway@127.0.0.1:${SLIPWAY_POSTGRES_PORT:-5433}/slipway
      PGPASSWORD: *store-password
      SLIPWAY_WEB_UI: http://127.0.0.1:${SLIPWAY_UI_PORT:-8080}
      SLIPWAY_METRICS_ADDRESS: 127.0.0.1:${SLIPWAY_METRICS_PORT:-9464}
    volumes:
      # The store's key and the clusters' backups, shared by both workers.
      - slipway-home:/var/lib/slipway
      - credentials:/var/lib/slipway/credentials
      # Scratch space of each worker: files and images that it sends to hosts, and snapshots that it verifies.
      - /var/cache/slipway
      - /tmp
      # The etcd programs that `slipway backup verify --restore` runs.
      - type: bind
        source: ${SLIPWAY_CACHE:-~/.cache/slipway}/etcd
        target: /var/cache/slipway/etcd
        read_only: true
        bind: { create_host_path: false }
      # The API servers that open backups.
      - type: bind
        source: ${SLIPWAY_CACHE:-~/.cache/slipway}/kubernetes
        target: /var/cache/slipway/kubernetes
        read_only: true
        bind: { create_host_path: false }
      # The software files for hosts.
      - type: bind
        source: ${SLIPWAY_CACHE:-~/.cache/slipway}/software
        target: /var/cache/slipway/software
        read_only: true
        bind: { create_host_path: false }
      # Access to this socket equals root on the host.
      - ${DOCKER_SOCKET:-/var/run/docker.sock}:/var/run/docker.sock
    read_only: true
    security_opt: ['no-new-privileges:true']
    logging: *logging
    healthcheck:
      # Checks that the worker polls this host's task queue, because a process can keep running after its pollers have stopped.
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

configs:
  temporal-dynamic-config:
    content: |
      # Keeps others out of the gossip of a closed server's services. An open server has no certificate, and would not start with it.
      ${SLIPWAY_CLOSED:+system.enableRingpopTLS:}
      ${SLIPWAY_CLOSED:+- value: true}
      # Records who has started a workflow, so that a user's kubeconfigs can be revoked with the user.
      frontend.enablePrincipalPropagation: [{ value: true }]
  # The image's own configuration cannot ask for a certificate between the services and for a token from clients.
  temporal-closed-config:
    content: |
      # enable-template
      log: { level: {{ env "LOG_LEVEL" }} }
      persistence:
        numHistoryShards: {{ env "NUM_HISTORY_SHARDS" }}
        defaultStore: default
        visibilityStore: visibility
        datastores:
          default:
            sql: &sql
              pluginName: postgres12
              connectAddr: {{ env "POSTGRES_SEEDS" }}:{{ env "DB_PORT" }}
              connectProtocol: tcp
              user: {{ env "POSTGRES_USER" }}
              password: {{ env "POSTGRES_PWD" | quote }}
              databaseName: temporal
              maxConns: 20
              maxIdleConns: 20
              maxConnLifetime: 1h
          visibility: { sql: { <<: *sql, databaseName: temporal_visibility, maxConns: 10, maxIdleConns: 10 } }
      global:
        membership: { broadcastAddress: 127.0.0.1, maxJoinDuration: 30s }
        metrics: { prometheus: { timerType: histogram, listenAddress: '0.0.0.0:9090' } }
        tls:
          frontend:
            server: &server { certFile: &certificate /etc/temporal/credentials/server.crt, keyFile: /etc/temporal/credentials/server.key }
            client: &client { serverName: slipway, rootCaFiles: [*certificate] }
          internode: { server: { <<: *server, requireClientAuth: true, clientCaFiles: [*certificate] }, client: *client }
        authorization:
          authorizer: default
          claimMapper: default
          jwtKeyProvider: { keySourceURIs: ['file:///etc/temporal/credentials/token-keys.json'], refreshInterval: 1s }
      services:
        frontend: { rpc: { bindOnIP: 0.0.0.0, grpcPort: 7233, membershipPort: 6933 } }
        history: { rpc: { bindOnIP: 127.0.0.1, grpcPort: 7234, membershipPort: 6934 } }
        matching: { rpc: { bindOnIP: 127.0.0.1, grpcPort: 7235, membershipPort: 6935 } }
        internal-frontend: { rpc: { bindOnIP: 127.0.0.1, grpcPort: 7236, membershipPort: 6936 } }
        worker: { rpc: { bindOnIP: 127.0.0.1, grpcPort: 7239, membershipPort: 6939 } }
      clusterMetadata:
        failoverVersionIncrement: 10
        masterClusterName: active
        currentClusterName: active
        clusterInformation: { active: { enabled: true, initialFailoverVersion: 1, rpcAddress: '127.0.0.1:7233' } }
      dynamicConfigClient: { filepath: /etc/temporal/config/dynamicconfig/docker.yaml, pollInterval: 60s }

volumes:
  credentials:
  postgresql-data:
  slipway-home:

networks:
  temporal:
