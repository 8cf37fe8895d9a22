import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import Docker from 'dockerode';
import { defined } from '../api/defined.ts';
import { dockerEndpoint } from '../config/docker-endpoint.mjs';
import { isLoopback } from '../config/proxy.mjs';
import { runProgram } from '../config/run-program.mjs';

const USUAL_SOCKET = '/var/run/docker.sock';

/**
 * Connects to the Docker engine that the user's Docker command line uses, because `slipway setup` builds its images
 * there.
 * @throws Error if the chosen Docker context does not exist
 */
export function connectEngine(env: NodeJS.ProcessEnv = process.env): Docker {
  const { context, host, certificates } = dockerEndpoint(env);
  // dockerode reads DOCKER_HOST itself, and finds Docker Desktop's socket if the usual one is missing.
  if (context === 'default' && host?.startsWith('ssh://') !== true) {
    return host === undefined && existsSync(USUAL_SOCKET) ? new Docker({ socketPath: USUAL_SOCKET }) : new Docker();
  }
  if (host === undefined) throw new Error(`Docker's context ${context} names no engine`);
  return new Docker(optionsOf(host, certificates, env));
}

function optionsOf(host: string, certificates: string | undefined, env: NodeJS.ProcessEnv): Docker.DockerOptions {
  if (host.startsWith('unix://')) return { socketPath: host.slice('unix://'.length) };
  const url = new URL(host);
  const { protocol, hostname, port, username } = url;
  const { SSH_AUTH_SOCK: agent } = env;
  if (protocol === 'ssh:') {
    return {
      protocol: 'ssh',
      host: hostname,
      // With a port, even the usual one, docker-modem builds a URL that Node.js refuses.
      port: port === '22' ? '' : port,
      username,
      // ssh2 would accept any host key.
      sshOptions: { ...defined({ agent }), ...(!isLoopback(url) && { hostVerifier: knownHostVerifier(url, env) }) },
    };
  }
  if (certificates === undefined) return { protocol: 'http', host: hostname, port };
  const [ca, cert, key] = ['ca.pem', 'cert.pem', 'key.pem'].map((name) => readFileSync(join(certificates, name), 'utf8'));
  return { protocol: 'https', host: hostname, port, ca, cert, key };
}

/** Accepts the host keys that the user's known_hosts has for the engine's host, where the docker command's ssh has recorded them. */
function knownHostVerifier({ hostname, port }: URL, env: NodeJS.ProcessEnv) {
  const address = hostname.replaceAll(/[[\]]/g, '');
  const name = ['', '22'].includes(port) ? address : `[${address}]:${port}`;
  const isKnown = async (key: Buffer): Promise<boolean> => {
    const { stdout } = await runProgram('ssh-keygen', ['-F', name, '-f', join(env['HOME'] ?? homedir(), '.ssh', 'known_hosts')]);
    const lines = String(stdout).split('\n');
    const withKey = lines.filter((line) => line.split(/\s+/).includes(key.toString('base64')));
    return withKey.length > 0 && !withKey.some((line) => line.startsWith('@'));
  };
  return (key: Buffer, answer: (isAccepted: boolean) => void): void => void isKnown(key).then(answer, () => answer(false));
}
