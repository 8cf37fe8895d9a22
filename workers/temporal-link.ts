import { setTimeout as delay } from 'node:timers/promises';
import { isDeepStrictEqual } from 'node:util';
import { Connection } from '@temporalio/client';
import { NativeConnection, Runtime, type Worker } from '@temporalio/worker';
import { loadTemporalConfig } from '../config/temporal-config.mjs';

/** How often the worker reads its token and certificates again. */
const RENEW_EVERY_MS = 5_000;
/** How long the old Temporal connection stays open after a certificate renewal, so that long polls (60 s) can finish. */
const LINGER_MS = 90_000;

type Options = ReturnType<typeof loadTemporalConfig>['connectionOptions'];
type Pair = { readonly options: Options; readonly client: Connection; readonly native: NativeConnection };

/** Opens the worker process's connections to Temporal with the configured address and credentials. */
export async function connectTemporal() {
  const { connectionOptions, namespace = 'default' } = loadTemporalConfig();
  let current = await connectPair(connectionOptions);
  const { logger } = Runtime.instance();

  const renew = async (workers: readonly Worker[]): Promise<void> => {
    const { address: _, ...renewed } = loadTemporalConfig().connectionOptions;
    const { apiKey, tls } = renewed;
    if (apiKey !== undefined && apiKey !== current.options.apiKey) {
      current.client.setApiKey(apiKey);
      await current.native.setApiKey(apiKey);
      current = { ...current, options: { ...current.options, apiKey } };
      logger.info('the worker uses a new token for Temporal');
    }
    if (isDeepStrictEqual(tls, current.options.tls)) return;
    // Opens new connections with the renewed certificates, because a connection keeps its old ones and cannot reconnect once they expire.
    const before = current;
    current = await connectPair({ ...before.options, ...renewed });
    for (const worker of workers) worker.connection = current.native;
    // Closes only the native connection. Temporal's client may still retry a call, which on a closed connection would crash the worker.
    setTimeout(() => void before.native.close().catch(() => undefined), LINGER_MS).unref();
    logger.info('the worker uses new certificates for Temporal');
  };

  return {
    namespace,
    /** Connection for Temporal's clients. It stays valid when certificates are renewed. */
    connection: new Proxy(current.client, { get: (_, name) => bound(current.client, name) }),
    /** Connection for Temporal's workers. */
    native: current.native,
    /** Periodically passes renewed tokens and certificates on to the connections, until the signal aborts. */
    async keepRenewing(workers: readonly Worker[], signal: AbortSignal): Promise<void> {
      for (;;) {
        await delay(RENEW_EVERY_MS, undefined, { signal }).catch(() => undefined);
        if (signal.aborted) return;
        await renew(workers).catch((error: unknown) => logger.warn('the worker keeps its previous credentials for Temporal', { error }));
      }
    },
    close: () => closePair(current),
  };
}

async function connectPair(options: Options): Promise<Pair> {
  const client = Connection.lazy(options);
  try {
    // Opens Temporal's native connection first, because its errors explain a failed TLS handshake. Compression is off, because messages are
    // small.
    const native = await NativeConnection.connect({ ...options, grpcCompression: { codec: 'none' } });
    return { options, client, native };
  } catch (error) {
    await client.close();
    throw error;
  }
}

async function closePair({ client, native }: Pair): Promise<void> {
  await native.close();
  await client.close();
}

function bound(target: object, name: string | symbol): unknown {
  const value: unknown = Reflect.get(target, name);
  return typeof value === 'function' ? value.bind(target) : value;
}
