import { randomBytes } from 'node:crypto';
import { createServer, request, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { request as requestWithTls, type RequestOptions } from 'node:https';
import { text } from 'node:stream/consumers';

export const LINK_MINUTES = 5;

/** A POST with a token returns a code. A DELETE of `linksPath/CODE` returns that token, once. */
export const linksPath = '/login/links';
/** Temporal answers this for every valid token. */
const checkPath = '/api/v1/namespaces';
const picturePath = '/favicon.ico';

/**
 * Exchanges the code after "#" for a token, and stores that where Temporal's Web UI looks for it. A cookie would not do, because a browser
 * sends those to every port of a host. The Web UI also comes here when Temporal refuses it.
 */
const loginPage = `<!doctype html>
<meta charset="utf-8" />
<title>Slipway</title>
<p hidden>To log in, run <code>slipway ui</code>, and open the link that it prints. A link works once, within ${LINK_MINUTES} minutes.</p>
<script type="module">
  addEventListener('hashchange', () => location.reload());
  const [, code] = /^#([\\w-]+)$/.exec(location.hash) ?? [];
  history.replaceState(null, '', '/login');
  const answer = code && (await fetch('${linksPath}/' + code, { method: 'DELETE' }));
  if (answer?.ok) localStorage.setItem('AuthUser', JSON.stringify({ accessToken: await answer.text(), name: 'Slipway', picture: '${picturePath}' }));
  const { accessToken } = JSON.parse(localStorage.getItem('AuthUser')) ?? {};
  const isLoggedIn = accessToken && (await fetch('${checkPath}', { headers: { authorization: 'Bearer ' + accessToken } })).ok;
  if (isLoggedIn) location.replace('/');
  else document.querySelector('p').hidden = false;
</script>
`;

/**
 * Creates a server that adds a login page to Temporal's Web UI. It holds a token only until its link is opened, and the Web UI's server
 * holds none: Temporal checks the token that the browser sends with each request.
 */
export function createWebUiGate(webUi: RequestOptions, now = Date.now): Server {
  const send = webUi.ca === undefined ? request : requestWithTls;
  const links = new Map<string, { readonly token: string; readonly endsAt: number }>();

  /** Asks Temporal first, so that a stranger can neither fill the memory nor replace a browser's token. */
  const offer = ({ headers: { authorization = '' } }: IncomingMessage, answer: ServerResponse): void => {
    const asking = send({ ...webUi, path: checkPath, headers: { authorization } }, (got) => {
      const { statusCode = 502 } = got.resume();
      if (statusCode !== 200) return void answer.writeHead(statusCode).end();
      const [code, ms] = [randomBytes(24).toString('base64url'), LINK_MINUTES * 60_000];
      // The timer alone would not count the time that a laptop sleeps.
      links.set(code, { token: authorization.replace(/^Bearer /, ''), endsAt: now() + ms });
      setTimeout(() => links.delete(code), ms).unref();
      answer.end(code);
    });
    asking.on('error', () => fail(answer)).end();
  };
  const redeem = (code: string, answer: ServerResponse): void => {
    const link = links.get(code);
    links.delete(code);
    if (link !== undefined && now() < link.endsAt) answer.end(link.token);
    else answer.writeHead(410).end();
  };
  const forward = (asked: IncomingMessage, answer: ServerResponse): void => {
    const { method, url: path, headers } = asked;
    const needsLogin = path?.split('?')[0] === '/api/v1/settings' && headers.authorization !== undefined;
    if (needsLogin) delete headers['accept-encoding'];
    const sent = send({ ...webUi, method, path, headers }, (got) => {
      if (needsLogin) return void sendWithLogin(got, answer).catch(() => answer.destroy());
      got.on('error', () => answer.destroy()).pipe(answer.writeHead(got.statusCode ?? 502, got.headers));
    });
    sent.on('error', () => fail(answer));
    answer.on('close', () => answer.writableFinished || sent.destroy());
    asked.pipe(sent);
  };
  return createServer((asked, answer) => {
    const [path = ''] = (asked.url ?? '').split('?');
    if (asked.method === 'POST' && path === linksPath) return offer(asked, answer);
    if (asked.method === 'DELETE' && path.startsWith(`${linksPath}/`)) return redeem(path.slice(linksPath.length + 1), answer);
    if (path !== '/login') return forward(asked, answer);
    answer.writeHead(200, { 'Content-Type': 'text/html', 'X-Frame-Options': 'DENY' }).end(loginPage);
  });
}

function fail(answer: ServerResponse): void {
  if (answer.headersSent) answer.destroy();
  else answer.writeHead(502).end("Temporal's Web UI does not answer\n");
}

/** Passes the Web UI's settings on with its login switched on. Otherwise it would discard the token. */
async function sendWithLogin(got: IncomingMessage, answer: ServerResponse): Promise<void> {
  const { 'content-length': _length, ...headers } = got.headers;
  const settings: object = JSON.parse(await text(got));
  answer.writeHead(got.statusCode ?? 502, headers).end(JSON.stringify({ ...settings, Auth: { Enabled: true } }));
}
