import { hostname } from 'node:os';
import { join } from 'node:path';
import { z } from 'zod';
import { defined } from '../api/defined.ts';
import { parsePayloadKeys, type PayloadKeys } from '../api/encrypted-payloads.ts';
import { parseStoreAddress, type StoreAddress } from '../api/store-address.ts';
import type { ListenAddress } from '../activities/alerts/alert-receiver.ts';
import { parseDestination, type DestinationConfig } from '../activities/backup/destination-config.ts';
import type { KeySource } from '../activities/store/key-source.ts';
import { variables, type VariableName } from '../api/environment.mjs';
import { readVariableFile } from '../config/temporal-config.mjs';
import { slipwayHome } from '../config/tool-paths.mjs';

/** Refuses URLs with user or password, because error messages in logs contain the URL. */
const webAddress = z
  .url({ protocol: /^https?$/, error: 'must be an address that begins with http:// or https://' })
  .refine(
    (text) => !URL.canParse(text) || (new URL(text).username === '' && new URL(text).password === ''),
    'must hold no user and no password: use SLIPWAY_WEBHOOK_TOKEN_FILE',
  );

/** Parses a host and port, "127.0.0.1:9095" or "[::1]:9095". */
const listenAddress = z.string().transform((text, context): ListenAddress => {
  const [, ipv6, name, digits] = /^(?:\[([\da-f:.]+)\]|([^\s:/[\]]+)):(\d{1,5})$/i.exec(text) ?? [];
  const [host, port] = [ipv6 ?? name, Number(digits)];
  if (host !== undefined && port > 0 && port < 65_536) return { host, port };
  context.addIssue({ code: 'custom', message: 'must be host:port, as in 127.0.0.1:9095' });
  return z.NEVER;
});

const schema = z.object({
  SLIPWAY_STORE: z.string().min(1).optional(),
  SLIPWAY_STORE_KEY_FILE: z.string().startsWith('/', 'must be an absolute path').optional(),
  SLIPWAY_STORE_KEY: z.string().optional(),
  SLIPWAY_STORE_KEY_COMMAND: z.string().optional(),
  SLIPWAY_HOST: z
    .string()
    .regex(/^[a-z0-9]([a-z0-9-]*[a-z0-9])?$/, 'must be a DNS label')
    .optional(),
  SLIPWAY_REPLACE_ENGINE: z.string().optional(),
  SLIPWAY_METRICS_ADDRESS: z.string().optional(),
  SLIPWAY_SIMULATOR: z.string().min(1).optional(),
  SLIPWAY_BACKUPS: z.string().min(1).optional(),
  SLIPWAY_WEBHOOK_URL: webAddress.optional(),
  SLIPWAY_WEBHOOK_TOKEN_FILE: z.string().min(1).optional(),
  SLIPWAY_ALERTS_ADDRESS: listenAddress.optional(),
  SLIPWAY_ALERTS_TOKEN_FILE: z.string().min(1).optional(),
  SLIPWAY_WEB_UI: webAddress.optional(),
  SLIPWAY_SOFTWARE: z.literal('file', 'must be "file", or not set').optional(),
} satisfies Partial<Record<VariableName, z.ZodType>>);

export type WorkerConfig = {
  readonly store: StoreAddress;
  readonly storeKey: KeySource;
  /** Keys that encrypt Temporal's payloads. Undefined means that they are not encrypted. */
  readonly payloadKeys?: PayloadKeys;
  /** Name of this provider host. It is a part of the task queue's name. */
  readonly host: string;
  /** ID of this host's previous Docker engine. The user sets it to confirm that the engine is gone for good. */
  readonly replacedEngine?: string;
  readonly backups: DestinationConfig;
  readonly identity: string;
  /** File in which a running simulator writes its address. */
  readonly simulatorAccess: string;
  /** Address for Prometheus, host:port. Undefined means no metrics. */
  readonly metricsAddress?: string;
  /** Webhook to which the worker sends notifications; undefined: it sends none. */
  readonly webhook?: { readonly url: string; readonly tokenFile?: string };
  /** Address on which the worker receives Alertmanager's alerts. Undefined means that it receives none. */
  readonly alerts?: { readonly address: ListenAddress; readonly tokenFile: string };
  /** Address of Temporal's Web UI, for links. */
  readonly webUi?: string;
};

/** Reads the worker's configuration from the environment. Throws an error that lists all problems. */
export function readWorkerConfig(env: NodeJS.ProcessEnv): WorkerConfig {
  // Treats an empty environment variable as unset.
  const parsed = schema.safeParse(Object.fromEntries(Object.entries(env).filter(([, value]) => value !== '')));
  if (!parsed.success) throw new Error(`the worker's environment variables are invalid:\n${z.prettifyError(parsed.error)}`);
  const { SLIPWAY_STORE, SLIPWAY_HOST, SLIPWAY_METRICS_ADDRESS, SLIPWAY_SIMULATOR, SLIPWAY_WEB_UI: webUi, SLIPWAY_BACKUPS } = parsed.data;
  const { SLIPWAY_WEBHOOK_URL: url, SLIPWAY_WEBHOOK_TOKEN_FILE: tokenFile } = parsed.data;
  const home = slipwayHome(env);
  const payloadKeys = readVariableFile('SLIPWAY_PAYLOAD_KEYS_FILE', env);
  return {
    store: parseStoreAddress(SLIPWAY_STORE ?? join(home, 'store'), 'SLIPWAY_STORE'),
    storeKey: keySourceOf(parsed.data) ?? { kind: 'file', path: join(home, 'keys', 'store.json'), create: true },
    host: SLIPWAY_HOST ?? variables.SLIPWAY_HOST.default,
    backups:
      SLIPWAY_BACKUPS === undefined ? { kind: 'directory', path: join(home, 'backups'), create: true } : parseDestination(SLIPWAY_BACKUPS),
    simulatorAccess: SLIPWAY_SIMULATOR ?? join(home, 'run', 'simulator-access.json'),
    identity: `slipway@${hostname()}:${process.pid}`,
    ...(payloadKeys === undefined ? {} : { payloadKeys: parsePayloadKeys(payloadKeys) }),
    ...(url === undefined ? {} : { webhook: { url, ...defined({ tokenFile }) } }),
    ...alertsOf(parsed.data),
    ...(webUi === undefined ? {} : { webUi: webUi.replace(/\/+$/, '') }),
    ...defined({ metricsAddress: SLIPWAY_METRICS_ADDRESS, replacedEngine: parsed.data.SLIPWAY_REPLACE_ENGINE }),
  };
}

function keySourceOf({
  SLIPWAY_STORE_KEY_FILE: path,
  SLIPWAY_STORE_KEY: text,
  SLIPWAY_STORE_KEY_COMMAND: command,
}: z.output<typeof schema>): KeySource | undefined {
  if ([path, text, command].filter((value) => value !== undefined).length > 1) {
    throw new Error('set only one of SLIPWAY_STORE_KEY_FILE, SLIPWAY_STORE_KEY and SLIPWAY_STORE_KEY_COMMAND. The worker was not started.');
  }
  if (path !== undefined) return { kind: 'file', path, create: false };
  if (text !== undefined) return { kind: 'environment', text };
  return command === undefined ? undefined : { kind: 'command', command };
}

function alertsOf({
  SLIPWAY_ALERTS_ADDRESS: address,
  SLIPWAY_ALERTS_TOKEN_FILE: tokenFile,
}: z.output<typeof schema>): Pick<WorkerConfig, 'alerts'> {
  if (address === undefined) return {};
  if (tokenFile === undefined) {
    throw new Error(
      'SLIPWAY_ALERTS_ADDRESS is set and SLIPWAY_ALERTS_TOKEN_FILE is not: without a token anybody could have machines restarted. The worker was not started.',
    );
  }
  return { alerts: { address, tokenFile } };
}
