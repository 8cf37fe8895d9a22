import { basename, join } from 'node:path';
import { pathToFileURL } from 'node:url';
import type { LocalHome } from '../../client/local/home.ts';
import { writePrivateFile } from '../kubeconfig/private-file.ts';
import { credentialFiles, SERVER_NAME } from './credentials.ts';
import { findFreePorts } from './ports.ts';

/** How often Temporal's server rereads the keys of the tokens. */
export const TOKEN_REFRESH_MS = 1_000;

const services = ['frontend', 'internal-frontend', 'history', 'matching', 'worker'];

const dynamicConfig = {
  // Without this, anybody could join the gossip that tells the services each other's addresses.
  'system.enableRingpopTLS': true,
  // Records who has started a workflow, so that a user's kubeconfigs can be revoked with the user.
  'frontend.enablePrincipalPropagation': true,
  // The development server's settings for a single SQLite database.
  'history.hostLevelCacheMaxSize': 8096,
  'history.persistenceMaxQPS': 45_000,
  'frontend.persistenceMaxQPS': 10_000,
  'frontend.namespaceRPS.visibility': 100,
};

/**
 * Writes the configuration of Temporal's server for a closed installation, and returns the server's arguments. The port for clients
 * needs a token, and all others need the server's own certificate (ADR 54). The server must run in the home's folder.
 */
export async function configureClosedServer(home: LocalHome, port: number): Promise<readonly string[]> {
  const { certificate, key, tokenKeys } = credentialFiles(home);
  const [configFile, dynamicFile] = [join(home.run, 'temporal.yaml'), join(home.run, 'temporal-dynamic.yaml')];
  const ports = [port, ...(await findFreePorts(2 * services.length - 1))];
  const server = { certFile: certificate, keyFile: key };
  const client = { serverName: SERVER_NAME, rootCaFiles: [certificate] };
  const connectAttributes = { mode: 'rw', journal_mode: 'WAL', synchronous: 'FULL' };
  const sql = { pluginName: 'sqlite', databaseName: basename(home.database), connectAttributes, connectAddr: '-', connectProtocol: '-' };
  const config = {
    log: { level: 'warn' },
    persistence: { defaultStore: 'sqlite', visibilityStore: 'sqlite', numHistoryShards: 1, datastores: { sqlite: { sql } } },
    global: {
      membership: { broadcastAddress: '127.0.0.1' },
      tls: {
        frontend: { server, client },
        internode: { server: { ...server, requireClientAuth: true, clientCaFiles: [certificate] }, client },
      },
      authorization: {
        authorizer: 'default',
        claimMapper: 'default',
        jwtKeyProvider: { keySourceURIs: [pathToFileURL(tokenKeys).href], refreshInterval: `${TOKEN_REFRESH_MS}ms` },
      },
    },
    services: Object.fromEntries(
      services.map((name, at) => [name, { rpc: { bindOnIP: '127.0.0.1', grpcPort: ports[2 * at], membershipPort: ports[2 * at + 1] } }]),
    ),
    // The development server's names, because both use the same database.
    clusterMetadata: {
      failoverVersionIncrement: 10,
      masterClusterName: 'active',
      currentClusterName: 'active',
      clusterInformation: { active: { enabled: true, initialFailoverVersion: 1, rpcAddress: `127.0.0.1:${port}` } },
    },
    dynamicConfigClient: { filepath: dynamicFile, pollInterval: '1h' },
  };
  const values = Object.entries(dynamicConfig).map(([name, value]) => [name, [{ value }]]);
  writePrivateFile(dynamicFile, JSON.stringify(Object.fromEntries(values), undefined, 2));
  writePrivateFile(configFile, JSON.stringify(config, undefined, 2));
  return ['--config-file', configFile, 'start', ...services.map((name) => `--service=${name}`)];
}
