import { createServer, type RequestListener } from 'node:http';
import { afterEach, expect, onTestFinished, test, vi } from 'vitest';
import { download } from '../../../config/download.mjs';
import { findProxy } from '../../../config/proxy.mjs';
import { proxyForContainer } from '../../../setup/container-proxy.mjs';
import { listen } from '../../listen.ts';

afterEach(() => void vi.unstubAllEnvs());

/** Starts a server that gives one answer after the other, and repeats the last. Returns its address. */
async function serve(...answers: RequestListener[]): Promise<string> {
  const server = createServer((...exchange) => (answers.length > 1 ? answers.shift() : answers[0])?.(...exchange));
  onTestFinished(() => server.close().closeAllConnections());
  return `127.0.0.1:${await listen(server)}`;
}

const get = (url: string, silenceMs = 60_000) => download(new URL(url), { silenceMs, read: ({ body }) => body.text() });
const whole: RequestListener = (_, response) => response.end('whole');
const redirect =
  (location: string): RequestListener =>
  (_, response) =>
    response.writeHead(302, { location }).end();
const marked: RequestListener = (_, response) => response.writeHead(200, { 'content-encoding': 'gzip' }).end('whole');
const tellLogin: RequestListener = ({ headers }, response) => response.end(headers.authorization);

test.for<[string, RequestListener]>([
  ['a reset', ({ socket }) => socket.resetAndDestroy()],
  ['a cut body', (_, response) => response.write('wh', () => response.destroy())],
  ['status 503', (_, response) => response.writeHead(503).end()],
])('a download starts again after %s', async ([, failure]) => {
  expect(await get(`http://${await serve(failure, whole)}`)).toBe('whole');
});

test('a download fails if the server falls silent, before or within the body', async () => {
  const site = await serve(
    () => undefined,
    (_, response) => response.write('wh'),
  );
  await expect(get(`http://${site}/a`, 50)).rejects.toThrow(`http://${site}/a: no answer for 0.05 s`);
});

test.for([
  ['/again', 'Redirect loop'],
  ['ftp://127.0.0.1/a', 'Invalid URL protocol'],
] as const)('a download that is redirected to %s fails', async ([location, cause]) => {
  await expect(get(`http://${await serve(redirect(location))}`)).rejects.toThrow(cause);
});

test('a file that a mirror marks as compressed arrives as it is', async () => {
  expect(await get(`http://${await serve(marked)}`)).toBe('whole');
});

test("a mirror's login follows a redirect only to the same site", async () => {
  expect(await get(`http://a:b%40@${await serve(redirect('/b'), tellLogin)}`)).toBe(`Basic ${btoa('a:b@')}`);
  expect(await get(`http://a:b@${await serve(redirect(`http://${await serve(tellLogin)}`))}`)).toBe('');
});

test('a download without TLS asks http_proxy for the whole URL', async () => {
  const proxy = await serve(({ url, headers }, response) => response.end(`${url} ${headers['proxy-authorization']}`));
  vi.stubEnv('http_proxy', `a:b@${proxy}`);
  expect(await get('http://mirror.test/a?b')).toBe(`http://mirror.test/a?b Basic ${btoa('a:b')}`);
});

test.for([
  ['a.example.test', '', true],
  ['a.example.test', 'ample.test,a.example.test:80,192.0.2.0/24', true],
  ['a.example.test', 'other.test, Example.test', false],
  ['a.example.test', '.example.test', false],
  ['a.example.test', '*.example.test:443', false],
  ['a.example.test', '*', false],
  ['192.0.2.7', '192.0.2.0/24', false],
  ['192.0.2.7', '192.0.2.128/25', true],
  ['localhost:8443', '', false],
] as const)('%s with NO_PROXY=%s is reached through the proxy: %s', ([host, NO_PROXY, isProxied]) => {
  const proxy = findProxy(new URL(`https://${host}`), { HTTPS_PROXY: 'proxy.test:3128', NO_PROXY });
  expect(proxy?.href).toBe(isProxied ? 'http://proxy.test:3128/' : undefined);
});

test('a proxy of another protocol is refused by the name of its variable', () => {
  expect(() => findProxy(new URL('https://a.test'), { https_proxy: 'socks5://proxy.test' })).toThrow('https_proxy must have the form');
});

test.for([
  ['linux', 'proxy.test', [], 'http://a:b@proxy.test:3128'],
  ['linux', 'localhost', ['--network=host'], 'http://a:b@localhost:3128'],
  ['darwin', 'localhost', [], 'http://a:b@host.docker.internal:3128/'],
] as const)('on %s, a container gets the proxy at %s on its standard input', ([os, host, flags, value]) => {
  expect(proxyForContainer({ HTTP_PROXY: `a:b@${host}:3128` }, os)).toMatchObject({
    flags: ['--interactive', ...flags],
    input: `http_proxy=${value}\n`,
  });
});
