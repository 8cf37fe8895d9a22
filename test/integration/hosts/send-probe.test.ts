import { writeFile } from 'node:fs/promises';
import { createServer as createHttpServer, type RequestListener } from 'node:http';
import { createServer as createHttpsServer } from 'node:https';
import { connect, createServer, type Server, type Socket } from 'node:net';
import { join } from 'node:path';
import { expect, onTestFinished, test, vi } from 'vitest';
import { createCertificateAuthority } from '../../../activities/pki/certificate-authority.ts';
import { sendProbe } from '../../../activities/hosts/send-probe.ts';
import type { Jump } from '../../../activities/ssh/connection.ts';
import { JumpHostError } from '../../../activities/ssh/errors.ts';
import { DEFAULT_PROBE } from '../../../api/defaults.ts';
import type { HttpGet, ProbeHandler } from '../../../api/probe.ts';
import { listen } from '../../listen.ts';
import { temporaryDirectory } from '../store/temporary-directory.ts';

function open(server: Server): Promise<number> {
  server.on('connection', (socket) => socket.on('error', () => undefined));
  onTestFinished(() => void server.close());
  return listen(server);
}

const send = (handler: ProbeHandler, timeoutSeconds = 60) =>
  sendProbe({ address: '127.0.0.1' }, { ...handler, ...DEFAULT_PROBE, timeoutSeconds }, new AbortController().signal);
const get = (port: number, more: Partial<HttpGet> = {}): HttpGet => ({
  type: 'httpGet',
  scheme: 'HTTP',
  port,
  path: '/',
  httpHeaders: [],
  ...more,
});
const serve = (answer: RequestListener) => open(createHttpServer(answer));
const passed = { outcome: 'passed' };
const failed = (reason: string) => ({ outcome: 'failed', reason });

test('a TCP probe passes while the port accepts connections', async () => {
  const server = createServer();
  const port = await open(server);
  expect(await send({ type: 'tcpSocket', port })).toEqual(passed);
  server.close();
  expect(await send({ type: 'tcpSocket', port })).toEqual(failed('connection refused'));
});

test.for([
  [200, passed],
  [399, passed],
  [400, failed('status 400')],
  [503, failed('status 503')],
] as const)('an HTTP probe that gets status %i has the result %j', async ([status, result]) => {
  expect(await send(get(await serve((_, response) => response.writeHead(status).end('canary'))))).toEqual(result);
});

test('an HTTP probe sends its path and headers, which replace the default ones', async () => {
  const seen: object[] = [];
  const port = await serve(({ url, headersDistinct }, response) => {
    seen.push({ url, ...headersDistinct });
    response.end();
  });
  const httpHeaders = [
    { name: 'host', value: 'app.example' },
    { name: 'Authorization', value: 'Bearer x' },
  ];
  await send(get(port));
  await send(get(port, { path: '/healthz?full', httpHeaders }));
  expect(seen).toMatchObject([
    { host: [`127.0.0.1:${port}`] },
    { url: '/healthz?full', host: ['app.example'], authorization: ['Bearer x'] },
  ]);
});

test('an HTTP probe follows no redirect', async () => {
  const asked = vi.fn<RequestListener>((_, response) => response.writeHead(500).end());
  const location = `http://127.0.0.1:${await serve(asked)}/`;
  expect(await send(get(await serve((_, response) => response.writeHead(302, { location }).end())))).toEqual(passed);
  expect(asked).not.toHaveBeenCalled();
});

test('an HTTP probe closes its connection without reading the body', async () => {
  const closed = Promise.withResolvers<void>();
  const port = await serve((_, response) => response.on('close', closed.resolve).write('a body without end'));
  expect(await send(get(port))).toEqual(passed);
  await closed.promise;
});

test('an HTTPS probe accepts any certificate, and fails without TLS', async () => {
  const { certificatePem: cert, privateKeyPem: key } = await createCertificateAuthority({ commonName: 'other', now: 0 });
  const port = await open(createHttpsServer({ cert, key }, (_, response) => response.end()));
  expect(await send(get(port, { scheme: 'HTTPS' }))).toEqual(passed);
  expect(await send(get(await serve((_, response) => response.end()), { scheme: 'HTTPS' }))).toMatchObject({ outcome: 'failed' });
});

test.for<readonly [string, (socket: Socket) => void, string]>([
  ['another protocol', (socket) => socket.end('SSH-2.0-canary\r\n'), 'HPE_INVALID_CONSTANT'],
  ['too many headers', (socket) => socket.write(`HTTP/1.1 200 OK\r\nX: ${'x'.repeat(100_000)}`), 'HPE_HEADER_OVERFLOW'],
  ['an upgrade', (socket) => socket.write('HTTP/1.1 101 OK\r\nConnection: upgrade\r\nUpgrade: x\r\n\r\n'), 'status 101'],
  ['a reset', (socket) => socket.resetAndDestroy(), 'ECONNRESET'],
])('an HTTP probe fails if the answer is %s', async ([, answer, reason]) => {
  const port = await open(createServer((socket) => socket.once('data', () => answer(socket))));
  expect(await send(get(port))).toEqual(failed(reason));
});

test.for(['HTTP', 'HTTPS'] as const)('an %s probe of a silent server fails after its timeout', async (scheme) => {
  expect(await send(get(await open(createServer()), { scheme }), 0.05)).toEqual(failed('no answer within 0.05 s'));
});

test.for([
  ['[ "$*" = "-n -c 1 -- 127.0.0.1" ]', passed],
  ['exit 1', failed('no reply')],
  ['exit 2', { outcome: 'unsent', reason: 'ping ended with status 2' }],
  [undefined, { outcome: 'unsent', reason: 'ping is not installed' }],
] as const)('if the program ping is %j, its probe has the result %j', async ([script, result]) => {
  const folder = await temporaryDirectory();
  if (script !== undefined) await writeFile(join(folder, 'ping'), `#!/bin/sh\n${script}\n`, { mode: 0o755 });
  vi.stubEnv('PATH', folder);
  onTestFinished(() => void vi.unstubAllEnvs());
  expect(await send({ type: 'ping' })).toEqual(result);
});

const through = (way: Jump['forward'], handler: ProbeHandler = get(80)) =>
  sendProbe(
    { address: 'behind.invalid', jump: { forward: way, check: async () => undefined } },
    { ...handler, ...DEFAULT_PROBE, timeoutSeconds: 60 },
    new AbortController().signal,
  );

test('behind a jump host, a probe goes through it, and is not sent while it is away', async () => {
  const port = await serve((_request, response) => response.end());
  const forward = async () => connect(port, '127.0.0.1');
  const away = new JumpHostError({ address: 'gate.invalid', port: 22, user: 'hop', hostKey: '' }, 'does not answer', '');
  expect(await through(forward)).toEqual(passed);
  expect(await through(() => Promise.reject(new Error('refused')))).toEqual(failed('refused'));
  expect(await through(() => Promise.reject(away))).toMatchObject({ outcome: 'unsent' });
  expect(await through(forward, { type: 'ping' })).toMatchObject({ outcome: 'unsent' });
});
