import type { ClientConnectConfig } from '@temporalio/envconfig';
import { loadTemporalConfig, readOwnerProfile } from '../../config/temporal-config.mjs';
import { messageOf, SetupError, TemporalUnreachableError } from '../errors.ts';
import { localHome } from '../local/home.ts';
import { isRunning, readRecord } from '../local/process-record.ts';
import { findMoved } from '../moved/move-record.ts';

/** The Temporal server that this command uses, and how it was chosen. */
export type TemporalTarget = {
  readonly address: string;
  readonly namespace: string;
  /**
   * - environment: TEMPORAL_ADDRESS or a profile in Temporal's TOML file names the Temporal server
   * - local: `slipway up` started the server
   * - worker: `slipway up` started only a worker, which uses this server
   * - moved: `slipway move` has handed the installation to a host, on whose loopback `address` is
   */
  readonly origin: 'environment' | 'local' | 'worker' | 'moved';
  /** Known only for a local server. */
  readonly isClosed?: boolean;
  readonly connection: ClientConnectConfig['connectionOptions'];
};

/**
 * Returns the Temporal server to use. Never uses a server just because it listens on the usual port, since it may
 * belong to another installation.
 * @throws TemporalUnreachableError if this installation is stopped; SetupError if Temporal's configuration file cannot
 * be read
 */
export function resolveTarget(env: NodeJS.ProcessEnv = process.env): TemporalTarget {
  const config = loadConfig();
  const namespace = config.namespace ?? 'default';
  const configured = config.connectionOptions.address;
  if (configured !== undefined) {
    return { address: configured, namespace, origin: 'environment', connection: config.connectionOptions };
  }
  const home = localHome(env);
  const moved = findMoved(home);
  if (moved !== undefined) {
    const address = `127.0.0.1:${moved.ports.port}`;
    return {
      address,
      namespace,
      origin: 'moved',
      isClosed: true,
      connection: { ...config.connectionOptions, ...readOwnerProfile(env), address },
    };
  }
  const server = readRecord(home, 'temporal');
  if (server !== undefined && isRunning(server)) {
    const { address } = server;
    return {
      address,
      namespace,
      origin: 'local',
      isClosed: server.isClosed === true,
      connection: { ...loadConfig(address).connectionOptions, address },
    };
  }
  const worker = readRecord(home, 'worker');
  if (worker === undefined || worker.address === server?.address) throw installationDown(home.root, server?.address);
  const { address } = worker;
  return {
    address,
    namespace: config.namespace ?? worker.namespace ?? 'default',
    origin: 'worker',
    connection: { ...config.connectionOptions, address },
  };
}

/** Returns a function that rereads the Temporal token for each request, because the token may be renewed while a command runs for hours. */
export function renewedToken(first: string, address: string): () => string {
  let token = first;
  return () => {
    try {
      token = loadTemporalConfig(address).connectionOptions.apiKey ?? token;
    } catch {
      // Keeps the previous Temporal token if reading fails, because another program may be replacing Temporal's configuration file right
      // now.
    }
    return token;
  };
}

/** Returns whether Temporal's own configuration names a server. Slipway then neither starts nor looks for one. */
export function isConfigured(): boolean {
  return loadConfig().connectionOptions.address !== undefined;
}

function installationDown(home: string, lastAddress: string | undefined): TemporalUnreachableError {
  return new TemporalUnreachableError({
    what:
      lastAddress === undefined
        ? 'this installation is down: its Temporal server is not running'
        : `this installation is down: its Temporal server (${lastAddress}) has ended`,
    where: `SLIPWAY_HOME ${home}`,
    unchanged: 'clusters keep running; nothing was sent',
    next: ['slipway up', 'to use a Temporal server that runs elsewhere: set TEMPORAL_ADDRESS=host:port'],
  });
}

function loadConfig(address?: string): ClientConnectConfig {
  try {
    return loadTemporalConfig(address);
  } catch (cause) {
    throw new SetupError({
      what: `Temporal's client configuration cannot be used: ${messageOf(cause)}`,
      unchanged: 'nothing was sent',
      next: ['check TEMPORAL_PROFILE, TEMPORAL_CONFIG_FILE and the files that the configuration names'],
      cause,
    });
  }
}
