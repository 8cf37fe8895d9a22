import { execFile, spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { copyFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { Connection, WorkflowClient } from '@temporalio/client';
import { historyToJSON } from '@temporalio/common/proto-utils';
import { expect, inject, onTestFinished, test } from 'vitest';
import { temporaryDirectory } from '../../integration/store/temporary-directory.ts';
import { startSimulator } from '../../start-simulator.ts';
import { namespaceOf } from '../temporal.ts';
import { issueCertificate, startGate } from './temporal-gate.ts';

const root = fileURLToPath(new URL('../../../', import.meta.url));
// This file does not use the useTemporal fixture, whose client cannot list or replay encrypted workflows.
const [{ address }, namespace] = [inject('temporal'), namespaceOf(import.meta.filename)];

test('a Temporal worker with mutual TLS, a token and encrypted payloads picks up renewed credentials, and exits when Temporal refuses them', async () => {
  const home = await temporaryDirectory();
  const at = (name: string): string => join(home, name);
  const gate = await startGate(home, address);
  const useCredentials = (name: string): void => {
    issueCertificate(home, name);
    for (const ending of ['crt', 'key']) copyFileSync(at(`${name}.${ending}`), at(`client.${ending}`));
    writeFileSync(at('token'), `token-${name}\n`);
    gate.allowed.add(name).add(`token-${name}`);
  };
  useCredentials('first');
  writeFileSync(at('keys.txt'), randomBytes(32).toString('base64'));
  const variables = {
    PATH: process.env['PATH'],
    SLIPWAY_HOME: home,
    SLIPWAY_SIMULATOR: at('simulator.json'),
    SLIPWAY_PAYLOAD_KEYS_FILE: at('keys.txt'),
    SLIPWAY_TEMPORAL_TOKEN_FILE: at('token'),
    TEMPORAL_ADDRESS: gate.address,
    TEMPORAL_NAMESPACE: namespace,
    TEMPORAL_TLS_SERVER_NAME: 'temporal',
    TEMPORAL_TLS_SERVER_CA_CERT_PATH: at('ca.crt'),
    TEMPORAL_TLS_CLIENT_CERT_PATH: at('client.crt'),
    TEMPORAL_TLS_CLIENT_KEY_PATH: at('client.key'),
  };
  const slipway = (args: readonly string[], more: NodeJS.ProcessEnv = {}) =>
    new Promise((resolve) => {
      execFile(process.execPath, ['cli/bin.mjs', ...args], { cwd: root, env: { ...variables, ...more } }, (error, stdout, stderr) =>
        resolve({ code: error?.code ?? 0, output: stdout + stderr }),
      );
    });

  onTestFinished(await startSimulator(variables.SLIPWAY_SIMULATOR, 100));
  const worker = spawn(process.execPath, ['workers/main.ts'], { cwd: root, env: variables });
  onTestFinished(() => void worker.kill('SIGKILL'));
  const ended = once(worker, 'close');
  let log = '';
  for (const output of [worker.stdout, worker.stderr]) output.on('data', (chunk: Buffer) => (log += chunk.toString()));
  await expect.poll(() => log).toMatch(/worker (ready|has ended)/);
  expect(log).toContain('worker ready');

  expect(await slipway(['apply', '-f', 'examples/in-memory.yaml', '--yes'])).toMatchObject({ code: 0 });
  expect(log).toMatch(/"cluster":"in-memory","operation":"in-memory-create-1","workflow":"cluster\/in-memory"/);
  const connection = Connection.lazy({ address });
  onTestFinished(() => connection.close());
  const history = historyToJSON(await new WorkflowClient({ connection, namespace }).getHandle('cluster/in-memory').fetchHistory());
  const withoutAttributes = JSON.stringify(JSON.parse(history), (name, value: unknown) => (name === 'indexedFields' ? undefined : value));
  const encodings = [...withoutAttributes.matchAll(/"encoding":"([^"]+)"/g)].map(([, text = '']) => atob(text));
  expect([...new Set(encodings)].filter((encoding) => encoding !== 'binary/null')).toEqual(['binary/encrypted']);
  expect(await slipway(['describe', 'cluster', 'in-memory'], { SLIPWAY_PAYLOAD_KEYS_FILE: '' })).toEqual({
    code: 22,
    output: expect.stringContaining('SLIPWAY_PAYLOAD_KEYS_FILE is not set'),
  });

  useCredentials('second');
  await expect.poll(() => log).toContain('the worker uses new certificates');
  await expect.poll(() => log).toContain('the worker uses a new token');
  for (const old of ['first', 'token-first']) gate.allowed.delete(old);
  expect(await slipway(['scale', 'md/in-memory-md-0', '--replicas', '4', '--yes'])).toMatchObject({ code: 0 });

  gate.allowed.clear();
  expect(await slipway(['get', 'clusters'])).toEqual({ code: 23, output: expect.stringContaining('Request unauthorized') });
  expect(await ended).toEqual([1, null]);
  expect(log).toMatch(/unauthorized.*Worker failed[^]*the worker has ended: .*no longer polls/);
  expect(log).not.toMatch(/token-(first|second)/);
});
