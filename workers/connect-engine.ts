import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import Docker from 'dockerode';
import { dockerEndpoint } from '../config/docker-endpoint.mjs';

const USUAL_SOCKET = '/var/run/docker.sock';

/**
 * Connects to the Docker engine that the user's Docker command line uses, because `slipway setup` builds its images
 * there.
 * @throws Error if the chosen Docker context does not exist
 */
export function connectEngine(env: NodeJS.ProcessEnv = process.env): Docker {
  const { context, host, certificates } = dockerEndpoint(env);
  // dockerode reads DOCKER_HOST itself, and finds Docker Desktop's socket if the usual one is missing.
  if (context === 'default') {
    return host === undefined && existsSync(USUAL_SOCKET) ? new Docker({ socketPath: USUAL_SOCKET }) : new Docker();
  }
  if (host === undefined) throw new Error(`Docker's context ${context} names no engine`);
  return new Docker(optionsOf(host, certificates, env));
}

function optionsOf(host: string, certificates: string | undefined, env: NodeJS.ProcessEnv): Docker.DockerOptions {
  if (host.startsWith('unix://')) return { socketPath: host.slice('unix://'.length) };
  const { protocol, hostname, port, username } = new URL(host);
  const { SSH_AUTH_SOCK: agent } = env;
  if (protocol === 'ssh:') {
    return {
      protocol: 'ssh',
      host: hostname,
      port: port === '' ? 22 : Number(port),
      username,
      sshOptions: agent === undefined ? {} : { agent },
    };
  }
  if (certificates === undefined) return { protocol: 'http', host: hostname, port };
  const [ca, cert, key] = ['ca.pem', 'cert.pem', 'key.pem'].map((name) => readFileSync(join(certificates, name), 'utf8'));
  return { protocol: 'https', host: hostname, port, ca, cert, key };
}
