import { execFileSync } from 'node:child_process';
import { createReadStream, mkdirSync, readFileSync, statSync } from 'node:fs';
import http from 'node:http';
import https from 'node:https';
import { connect } from 'node:net';
import { join } from 'node:path';
import { pipeline } from 'node:stream';
import { listen } from '../../../listen.ts';

export const proxyPassword = 'p@ss:w/rd';
const proxyLogin = `Basic ${Buffer.from(`ada:${proxyPassword}`).toString('base64')}`;
const ignore = (): void => undefined;

export type Mirror = Awaited<ReturnType<typeof startMirror>>;

/**
 * Serves the folder `files` as https://mirror.test, behind a proxy with a login. Only that proxy knows the name. Like their originals,
 * github.com and dl.k8s.io redirect to another host, assets.test.
 * @param options `passOthers` lets the proxy connect to other hosts, as the package managers need it
 */
export async function startMirror(folder: string, { passOthers = false } = {}) {
  const [files, key, certificate] = [join(folder, 'sites'), join(folder, 'mirror.key'), join(folder, 'mirror.crt')];
  mkdirSync(files);
  const request =
    'req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=mirror -addext subjectAltName=DNS:mirror.test,DNS:assets.test,IP:127.0.0.1';
  execFileSync('openssl', [...request.split(' '), '-keyout', key, '-out', certificate], { stdio: 'ignore' });
  const tls = { key: readFileSync(key), cert: readFileSync(certificate) };
  /** Tests add the hosts that the proxy refuses, and the names of files whose downloads end in the middle. */
  const faults = { refused: new Set<string>(), cut: new Set<string>() };

  const site = https.createServer(tls, ({ url = '', headers }, response) => {
    const file = join(files, new URL(url, 'https://mirror.test').pathname);
    const found = statSync(file, { throwIfNoEntry: false });
    const size = found?.isFile() ? found.size : undefined;
    if (size === undefined) response.writeHead(404).end();
    else if (headers.host === 'mirror.test' && /^\/(github\.com|dl\.k8s\.io)\//.test(url)) {
      response.writeHead(302, { location: `https://assets.test${url}?signature=secret` }).end();
    } else if ([...faults.cut].some((name) => file.endsWith(name))) {
      response.writeHead(200, { 'content-length': size }).write('x', () => response.destroy());
    } else pipeline(createReadStream(file), response.writeHead(200, { 'content-length': size }), ignore);
  });
  // A busy client may still be reading when the last byte has been written.
  site.keepAliveTimeout = 0;
  const sitePort = await listen(site);

  const judge = ({ headers }: http.IncomingMessage, host: string): number => {
    if (headers['proxy-authorization'] !== proxyLogin) return 407;
    return faults.refused.has(host) || !(passOthers || host.endsWith('.test')) ? 403 : 200;
  };
  const startProxy = (server: http.Server): Promise<number> => {
    server.on('connect', (asked, near) => {
      const { hostname, port } = new URL(`tcp://${asked.url}`);
      const status = judge(asked, hostname);
      near.on('error', ignore).write(`HTTP/1.1 ${status} ${http.STATUS_CODES[status]}\r\n\r\n`);
      if (status !== 200) near.end();
      else pipeline(near, hostname.endsWith('.test') ? connect(sitePort, '127.0.0.1') : connect(Number(port), hostname), near, ignore);
    });
    server.on('request', (asked, response) => {
      const url = new URL(asked.url ?? '');
      const status = judge(asked, url.hostname);
      const relay = (answer: http.IncomingMessage) =>
        pipeline(answer, response.writeHead(answer.statusCode ?? 502, answer.headers), ignore);
      if (status === 200) http.get(url, relay).on('error', () => response.destroy());
      else response.writeHead(status).end();
    });
    return listen(server);
  };
  const proxies = [http.createServer(), https.createServer(tls)];
  const [port = 0, tlsPort] = await Promise.all(proxies.map(startProxy));
  const address = `ada:${encodeURIComponent(proxyPassword)}@127.0.0.1`;
  const proxy = `http://${address}:${port}`;
  return {
    files,
    faults,
    port,
    tlsProxy: `https://${address}:${tlsPort}`,
    env: { SLIPWAY_MIRROR: 'https://mirror.test', HTTPS_PROXY: proxy, HTTP_PROXY: proxy, NODE_EXTRA_CA_CERTS: certificate },
    stop: () => [site, ...proxies].forEach((server) => server.close().closeAllConnections()),
  };
}
