import { createServer, request, type IncomingMessage, type Server, type ServerResponse } from 'node:http';
import { request as requestWithTls, type RequestOptions } from 'node:https';
import { text } from 'node:stream/consumers';

/**
 * Stores the token of a link where Temporal's Web UI looks for it. A cookie would not do, because a browser sends those to every port of
 * a host. The Web UI also comes here when Temporal refuses it.
 */
const loginPage = `<!doctype html>
<meta charset="utf-8" />
<title>Slipway</title>
<p hidden>This browser has no valid token. Open the link that <code>slipway status</code> prints.</p>
<script type="module">
  addEventListener('hashchange', () => location.reload());
  const [, accessToken, page = '/'] = /^#([\\w.-]+)(\\/.*)?$/.exec(location.hash) ?? [];
  history.replaceState(null, '', '/login');
  // Tries the token first, so that a foreign page cannot replace a valid one.
  if (accessToken && (await fetch('/api/v1/namespaces', { headers: { authorization: 'Bearer ' + accessToken } })).ok) {
    localStorage.setItem('AuthUser', JSON.stringify({ accessToken, name: 'Slipway' }));
    location.replace(location.origin + page);
  } else document.querySelector('p').hidden = false;
</script>
`;

/** Returns the link that opens a page of a closed installation's Web UI. A browser sends nothing after "#" to a server. */
export function loginLink(webUi: string, token: string, page = ''): string {
  return `${webUi}/login#${token}${page}`;
}

/**
 * Creates a server that adds a login page to Temporal's Web UI. It holds no credential, and neither does the Web UI's server: Temporal
 * checks the token that the browser sends with each request.
 */
export function createWebUiGate(webUi: RequestOptions): Server {
  const forward = (asked: IncomingMessage, answer: ServerResponse): void => {
    const { method, url: path, headers } = asked;
    const needsLogin = path?.split('?')[0] === '/api/v1/settings' && headers.authorization !== undefined;
    if (needsLogin) delete headers['accept-encoding'];
    const sent = (webUi.ca === undefined ? request : requestWithTls)({ ...webUi, method, path, headers }, (got) => {
      if (needsLogin) return void sendWithLogin(got, answer).catch(() => answer.destroy());
      got.on('error', () => answer.destroy()).pipe(answer.writeHead(got.statusCode ?? 502, got.headers));
    });
    sent.on('error', () => (answer.headersSent ? answer.destroy() : answer.writeHead(502).end("Temporal's Web UI does not answer\n")));
    answer.on('close', () => answer.writableFinished || sent.destroy());
    asked.pipe(sent);
  };
  return createServer((asked, answer) => {
    if (asked.url?.split('?')[0] !== '/login') return forward(asked, answer);
    answer.writeHead(200, { 'Content-Type': 'text/html', 'X-Frame-Options': 'DENY' }).end(loginPage);
  });
}

/** Passes the Web UI's settings on with its login switched on. Otherwise it would discard the token. */
async function sendWithLogin(got: IncomingMessage, answer: ServerResponse): Promise<void> {
  const { 'content-length': _length, ...headers } = got.headers;
  const settings: object = JSON.parse(await text(got));
  answer.writeHead(got.statusCode ?? 502, headers).end(JSON.stringify({ ...settings, Auth: { Enabled: true } }));
}
