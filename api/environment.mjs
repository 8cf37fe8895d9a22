// @ts-check
/**
 * All environment variables of Slipway, with defaults and meanings. Code that reads a variable takes its name and
 * default from here, and docs/reference/environment.md is generated from this list. `for` says which program reads the
 * variable.
 */
export const variables = /** @type {const} */ ({
  SLIPWAY_HOME: {
    for: 'this host',
    default: '~/.slipway',
    meaning: "folder for process records, logs, Temporal's database and keys, and by default for the store and the backups",
  },
  SLIPWAY_CACHE: { for: 'this host', default: '~/.cache/slipway', meaning: 'folder for what set-up has built or downloaded' },
  SLIPWAY_MIRROR: {
    for: 'this host',
    default: '',
    meaning: 'URL of a mirror of the release sites and registries: `https://SITE/PATH` is downloaded from `MIRROR/SITE/PATH` instead',
  },
  SLIPWAY_SOFTWARE: {
    for: 'the worker',
    default: '',
    meaning: "`file`: hosts get only the software file, and never fetch upstream's releases",
  },
  SLIPWAY_TEMPORAL_PORT: {
    for: 'this host',
    default: '7233',
    meaning: 'port of the Temporal server that `slipway up` starts; a server that ran before keeps its port; `--port` wins',
  },
  SLIPWAY_UI_PORT: { for: 'this host', default: '8233', meaning: 'port of its Web UI; `--ui-port` wins' },
  SLIPWAY_OPEN: {
    for: 'this host',
    default: '',
    meaning: '`1`: an installation that is not closed yet lets every user of this computer in, as after `slipway up --open`',
  },
  SLIPWAY_NO_SERVICE: {
    for: 'this host',
    default: '',
    meaning: '`1`: the first cluster on hosts or in a cloud installs no service; `slipway up --service` still does',
  },
  SLIPWAY_TEMPORAL_TOKEN_FILE: {
    for: 'commands and the worker',
    default: '',
    meaning: 'a file with the bearer token for Temporal, instead of `TEMPORAL_API_KEY`; read again while they run, so it may be replaced',
  },
  SLIPWAY_PAYLOAD_KEYS_FILE: {
    for: 'commands and the worker',
    default: '',
    meaning: 'a file with keys, one on each line, that encrypt what Slipway sends to Temporal; the first one encrypts, and all decrypt',
  },
  SLIPWAY_STORE: {
    for: 'the worker',
    default: 'SLIPWAY_HOME/store',
    meaning:
      'where the store keeps manifests, machines, secrets (encrypted) and the journal: an absolute path, or `postgres://USER@HOST:PORT/DATABASE`',
  },
  SLIPWAY_STORE_KEY_FILE: {
    for: 'the worker',
    default: 'SLIPWAY_HOME/keys/store.json',
    meaning: "the file with the key of the store's secrets; only the default file is created, and only for a new store",
  },
  SLIPWAY_STORE_KEY: { for: 'the worker', default: '', meaning: 'the key itself, instead of `SLIPWAY_STORE_KEY_FILE`' },
  SLIPWAY_STORE_KEY_COMMAND: {
    for: 'the worker',
    default: '',
    meaning: 'a shell command that prints the key, instead of `SLIPWAY_STORE_KEY_FILE`; it runs once, when the worker starts',
  },
  SLIPWAY_BACKUPS: {
    for: 'the worker',
    default: 'SLIPWAY_HOME/backups',
    meaning:
      'where backups go: an absolute path, or `s3://BUCKET/PREFIX?region=REGION&endpoint=URL&addressing=virtual`, where only the bucket is required',
  },
  SLIPWAY_HOST: {
    for: 'the worker',
    default: 'local',
    meaning: 'name of this provider host, the same for all workers that use its Docker engine',
  },
  SLIPWAY_REPLACE_ENGINE: {
    for: 'the worker',
    default: '',
    meaning: "with a store on PostgreSQL: the Docker engine that this provider host had before, as the worker's refusal names it",
  },
  SLIPWAY_METRICS_ADDRESS: { for: 'the worker', default: '', meaning: '`host:port` at which the worker serves Prometheus metrics' },
  SLIPWAY_WEBHOOK_URL: {
    for: 'the worker',
    default: '',
    meaning: 'where notices are posted, `https://…` or `http://…`, without user and password',
  },
  SLIPWAY_WEBHOOK_TOKEN_FILE: {
    for: 'the worker',
    default: '',
    meaning: 'a file with a bearer token for the webhook; read for each notice, so it may be replaced',
  },
  SLIPWAY_ALERTS_ADDRESS: {
    for: 'the worker',
    default: '',
    meaning: '`host:port` at which the worker receives alerts from Prometheus Alertmanager; requires `SLIPWAY_ALERTS_TOKEN_FILE`',
  },
  SLIPWAY_ALERTS_TOKEN_FILE: {
    for: 'the worker',
    default: '',
    meaning: 'a file with the bearer token that Alertmanager sends; read for each message, so it may be replaced',
  },
  SLIPWAY_WEB_UI: {
    for: 'the worker',
    default: '',
    meaning: "address of Temporal's Web UI, for links in notices; `slipway up` sets it to its own",
  },
  SLIPWAY_SIMULATOR: {
    for: 'the worker',
    default: 'SLIPWAY_HOME/run/simulator-access.json',
    meaning: 'the file in which the simulator says where it listens',
  },
  SLIPWAY_TEST_BROWSER: {
    for: 'tests',
    default: 'the first on `PATH`',
    meaning: 'the Chromium or Google Chrome that the test of the Web UI uses',
  },
  SLIPWAY_TEST_FULL: { for: 'tests', default: '', meaning: '`1`: also what `npm run test:full` adds' },
  SLIPWAY_TEST_PLAIN_WORKER: {
    for: 'tests',
    default: '',
    meaning: "`1`: workflow tests leave Temporal's worker unchanged, and take longer",
  },
  SLIPWAY_TEST_SEED: { for: 'tests', default: '', meaning: 'the seed that a test has printed, to repeat its random choices' },
});

/** @typedef {keyof typeof variables} VariableName */

/**
 * Returns the value of a variable. An empty one counts as not set.
 * @param {VariableName} name
 * @param {NodeJS.ProcessEnv} [env]
 */
export function readVariable(name, env = process.env) {
  return env[name] === '' ? undefined : env[name];
}
