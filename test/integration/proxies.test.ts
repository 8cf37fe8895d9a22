import { X509Certificate } from 'node:crypto';
import { mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import https from 'node:https';
import { dirname, join } from 'node:path';
import { text } from 'node:stream/consumers';
import { getCACertificates, setDefaultCACertificates } from 'node:tls';
import { afterAll, afterEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { createS3Destination } from '../../activities/backup/s3-destination.ts';
import { postToWebhook } from '../../activities/webhook/webhook.ts';
import { readManifests } from '../../cli/change/manifest-input.ts';
import { askProvisioner } from '../full/ask-provisioner.ts';
import { listen } from '../listen.ts';
import { scratchOfFile } from '../scratch.ts';
import { startMirror } from './setup/support/mirror.ts';

const { signal } = new AbortController();
afterEach(() => void vi.unstubAllEnvs());

describe('a server with TLS', async () => {
  const folder = scratchOfFile();
  const mirror = await startMirror(folder);
  afterAll(mirror.stop);
  const { HTTPS_PROXY, NODE_EXTRA_CA_CERTS: certificate } = mirror.env;
  const serve = (path: string, content: string): void => {
    mkdirSync(dirname(join(mirror.files, path)), { recursive: true });
    writeFileSync(join(mirror.files, path), content);
  };
  const list = (cloud: string, env: NodeJS.ProcessEnv, parameters = {}) => {
    const command = join(import.meta.dirname, `../../provisioners/slipway-${cloud}.mjs`);
    return askProvisioner({ command, env: { PATH: process.env['PATH'], HTTPS_PROXY, ...env }, parameters }).ask('ListRequest');
  };
  const listWith = (fingerprint: string) => list('proxmox', { PROXMOX_TOKEN: 't' }, { url: 'https://mirror.test', fingerprint });

  test('answers slipway-hetzner through the proxy', async () => {
    serve('v1/servers', '{"servers": []}');
    const env = { HCLOUD_ENDPOINT: 'https://mirror.test/v1', HCLOUD_TOKEN: 't', NODE_EXTRA_CA_CERTS: certificate };
    expect(await list('hetzner', env)).toMatchObject({ machines: [] });
  });

  test('answers slipway-proxmox through the proxy, but only if it has the pinned certificate', async () => {
    serve('api2/json/cluster/resources', '{"data": []}');
    const { fingerprint256 } = new X509Certificate(readFileSync(certificate));
    await Promise.all([
      expect(listWith(fingerprint256)).resolves.toMatchObject({ machines: [] }),
      expect(listWith('0'.repeat(64))).rejects.toThrow('is not the pinned one, so the token was not sent'),
    ]);
  });

  test('serves a bucket through the proxy', async () => {
    serve('backups/a', 'a backup');
    const variables = { https_proxy: HTTPS_PROXY, AWS_CA_BUNDLE: certificate, AWS_ACCESS_KEY_ID: 'a', AWS_SECRET_ACCESS_KEY: 'b' };
    for (const [name, value] of Object.entries(variables)) vi.stubEnv(name, value);
    const bucket = createS3Destination({ kind: 's3', bucket: 'backups', prefix: '', endpoint: 'https://mirror.test', region: 'any' });
    const opened = await bucket.open('a', signal);
    expect(opened && (await text(opened))).toBe('a backup');
  });

  test('cannot redirect a download to a server without TLS', async () => {
    const [key, cert, trusted] = [readFileSync(join(folder, 'mirror.key')), readFileSync(certificate, 'utf8'), getCACertificates()];
    setDefaultCACertificates([cert]);
    onTestFinished(() => setDefaultCACertificates(trusted));
    const server = https.createServer({ key, cert }, (_, response) => response.writeHead(302, { location: 'http://127.0.0.1:1/' }).end());
    onTestFinished(() => server.close().closeAllConnections());
    const paths = [`https://127.0.0.1:${await listen(server)}`];
    await expect(readManifests({ paths })).rejects.toThrow('it redirects to http://127.0.0.1:1, which is not HTTPS');
  });
});

test.for<[string, (url: string) => Promise<unknown>]>([
  ['a webhook', (url) => postToWebhook({ url }, { text: 'hello' }, signal)],
  ['a manifest', (url) => readManifests({ paths: [url] })],
])('%s is reached through the proxy, unless it is on this host', async ([, call]) => {
  const asked: unknown[] = [];
  const server = createServer(({ url }, response) => {
    asked.push(url);
    response.end('a: b');
  });
  onTestFinished(() => server.close().closeAllConnections());
  const address = `127.0.0.1:${await listen(server)}`;
  vi.stubEnv('http_proxy', address);
  await call('http://far.test/a');
  await call(`http://${address}/b`);
  expect(asked).toEqual(['http://far.test/a', '/b']);
});
