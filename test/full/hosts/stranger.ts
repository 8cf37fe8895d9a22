import ssh2 from 'ssh2';
import { readInside } from '../../e2e/harness/docker.ts';

/** Returns whether a test host's sshd lets a user in. */
export function logsIn(host: string, username: string, secret: { privateKey: string } | { password: string }): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const client = new ssh2.Client();
    client
      .on('keyboard-interactive', (_name, _text, _language, prompts, answer) => answer(prompts.map(() => Object(secret).password)))
      .on('ready', () => resolve(client.end() === client))
      .on('close', () => resolve(false))
      .on('error', (error) => (error.level === 'client-authentication' ? resolve(false) : reject(error)))
      .connect({ host, username, tryKeyboard: 'password' in secret, ...secret });
  });
}

export const healthAndVersion = ['/healthz', '/livez', '/readyz', '/readyz?verbose', '/version'];
export const clusterInfoPath = '/api/v1/namespaces/kube-public/configmaps/cluster-info';

const others = [
  '/',
  '/api',
  '/api/v1',
  '/apis',
  '/apis/apps/v1',
  '/openapi/v2',
  '/openapi/v3',
  '/.well-known/openid-configuration',
  '/openid/v1/jwks',
  '/metrics',
  '/metrics/slis',
  '/debug/pprof/',
  '/logs/',
  '/flagz',
  '/statusz',
  '/readyz/etcd',
  '/api/v1/nodes',
  '/api/v1/namespaces',
  '/api/v1/namespaces/kube-public/configmaps',
  clusterInfoPath,
];

const ask = (path: string) => `echo "$(curl -ks --noproxy '*' -o /dev/null -w '%{http_code}' 'https://127.0.0.1:6443${path}') ${path}"`;

/** Asks the API server on a control plane without credentials, and returns the paths that it does not refuse. */
export async function listPublicPaths(container: string): Promise<readonly string[]> {
  const answers = (await readInside(container, [...healthAndVersion, ...others].map(ask).join('\n'))).split('\n');
  return answers.filter((line) => !/^40[13] /.test(line)).map((line) => line.replace(/^200 /, ''));
}
