import { spawn } from 'node:child_process';
import { generateKeyPairSync, sign } from 'node:crypto';
import { readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { parse, stringify } from 'yaml';
import { z } from 'zod';
import { toolPath } from '../../../config/tool-paths.mjs';
import { findFreePorts } from '../../e2e/harness/free-ports.ts';
import { until } from '../../e2e/harness/until.ts';
import { listen } from '../../listen.ts';
import { issueCertificate } from '../../workflow/full/temporal-gate.ts';
import { shellIn } from './compose.ts';
import { buildTemporal, sourceOf } from './programs.ts';

/**
 * Starts Temporal's real server on loopback, with TLS, its default authorizer and the namespace "slipway". Its database is
 * in memory. Returns the clients' variables and a function that signs tokens.
 */
export async function startAuthorizingTemporal(folder: string, version: string) {
  const { publicKey, privateKey } = generateKeyPairSync('rsa', { modulusLength: 2048 });
  const issueToken = (sub: string, permission: string, seconds = 3600): string => {
    const claims = { sub, permissions: [permission], exp: Math.floor(Date.now() / 1000) + seconds };
    const signed = [{ alg: 'RS256', kid: 'test' }, claims].map((part) => Buffer.from(JSON.stringify(part)).toString('base64url')).join('.');
    return `${signed}.${sign('sha256', Buffer.from(signed), privateKey).toString('base64url')}`;
  };
  const keys = createServer((_request, response) =>
    response.end(JSON.stringify({ keys: [{ ...publicKey.export({ format: 'jwk' }), kid: 'test' }] })),
  );
  for (const name of ['ca', 'temporal']) issueCertificate(folder, name);

  const ports = await findFreePorts(10);
  const address = `127.0.0.1:${ports[0]}`;
  const sample = readFileSync(join(await sourceOf('temporal-server', version), 'config/development-sqlite.yaml'), 'utf8');
  const config = {
    ...z.object({ persistence: z.unknown(), clusterMetadata: z.unknown() }).parse(parse(sample.replace('localhost:7233', address))),
    log: { level: 'error' },
    global: {
      membership: { broadcastAddress: '127.0.0.1' },
      tls: { frontend: { server: { certFile: 'temporal.crt', keyFile: 'temporal.key' } } },
      authorization: {
        authorizer: 'default',
        claimMapper: 'default',
        jwtKeyProvider: { keySourceURIs: [`http://127.0.0.1:${await listen(keys)}`] },
      },
    },
    services: Object.fromEntries(
      services.map((name, index) => [name, { rpc: { grpcPort: ports[index], membershipPort: ports[index + 5], bindOnLocalHost: true } }]),
    ),
  };
  writeFileSync(join(folder, 'development.yaml'), stringify(config));
  const program = join(await buildTemporal('temporal-server', version), 'temporal-server');
  const server = spawn(program, ['--config', '.', 'start', ...services.map((name) => `--service=${name}`)], {
    cwd: folder,
    env: { TEMPORAL_VERSION_CHECK_DISABLED: '1' },
    stdio: ['ignore', 'ignore', 'ignore'],
  });

  const env = {
    TEMPORAL_ADDRESS: address,
    TEMPORAL_NAMESPACE: 'slipway',
    TEMPORAL_TLS_SERVER_NAME: 'temporal',
    TEMPORAL_TLS_SERVER_CA_CERT_PATH: join(folder, 'ca.crt'),
  };
  const admin = shellIn(folder, {
    ...env,
    HOME: folder,
    PATH: process.env['PATH'],
    TEMPORAL_API_KEY: issueToken('root', 'temporal-system:admin'),
  });
  const operator = (...args: readonly string[]) => admin('"$@" --namespace slipway', toolPath('temporal'), 'operator', ...args);
  return {
    env,
    issueToken,
    async createNamespace(): Promise<void> {
      await until('the namespace', () => operator('namespace', 'create'), { timeoutMs: 120_000 });
      await until('its search attributes', () => operator('search-attribute', 'list'), { timeoutMs: 120_000 });
    },
    /** Runs a command line of Temporal's CLI as the server's administrator. */
    asAdministrator: (line: string) => admin(`program=$1; temporal() { "$program" "$@"; }; ${line}`, toolPath('temporal')),
    async stop(): Promise<void> {
      server.kill('SIGKILL');
      await promisify(keys.close.bind(keys))();
    },
  };
}

const services = ['frontend', 'internal-frontend', 'history', 'matching', 'worker'];
