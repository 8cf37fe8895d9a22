import { createHash } from 'node:crypto';
import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { beforeEach, describe, expect, test } from 'vitest';
import { connectEngine } from '../../../workers/connect-engine.ts';
import { describeEndpoint, dockerEndpoint } from '../../../config/docker-endpoint.mjs';
import { scratchOfTest } from '../../scratch.ts';

let folder: string;
const chosen = (more?: NodeJS.ProcessEnv): string => describeEndpoint(dockerEndpoint(env(more)));
const env = (more: NodeJS.ProcessEnv = {}): NodeJS.ProcessEnv => ({ DOCKER_CONFIG: folder, ...more });

/** Writes the files of a Docker context, as `docker context create` does. */
const createContext = (name: string, host: string): void => {
  const at = join(folder, 'contexts/meta', createHash('sha256').update(name).digest('hex'));
  mkdirSync(at, { recursive: true });
  writeFileSync(
    join(at, 'meta.json'),
    JSON.stringify({ Name: name, Metadata: {}, Endpoints: { docker: { Host: host, SkipTLSVerify: false } } }),
  );
};
const useContext = (name: string): void => writeFileSync(join(folder, 'config.json'), JSON.stringify({ auths: {}, currentContext: name }));

beforeEach(() => {
  folder = join(scratchOfTest(), 'docker config');
  createContext('rootless', 'unix:///run/user/1000/docker.sock');
  createContext('lab', 'tcp://192.0.2.1:2375');
});

describe("the worker's Docker engine", () => {
  test('the worker uses the Docker engine that the docker command would use', () => {
    expect(chosen()).toBe('unix:///var/run/docker.sock');
    useContext('rootless');
    expect(chosen()).toBe('unix:///run/user/1000/docker.sock (context rootless)');
    expect(chosen({ DOCKER_CONTEXT: 'lab' })).toBe('tcp://192.0.2.1:2375 (context lab)');
    expect(chosen({ DOCKER_CONTEXT: 'default' })).toBe('unix:///var/run/docker.sock');
    expect(chosen({ DOCKER_CONTEXT: 'lab', DOCKER_HOST: 'unix:///mine.sock' })).toBe('unix:///mine.sock');
  });

  test('the worker reaches the Docker engine at the address of its Docker context', () => {
    expect(connectEngine(env({ DOCKER_CONTEXT: 'rootless' })).modem).toMatchObject({ socketPath: '/run/user/1000/docker.sock' });
    expect(connectEngine(env({ DOCKER_CONTEXT: 'lab' })).modem).toMatchObject({ host: '192.0.2.1', port: '2375', protocol: 'http' });
  });

  test('connecting to Docker fails if the chosen Docker context does not exist', () => {
    useContext('gone');
    expect(() => dockerEndpoint(env())).toThrow(/context "gone" does not exist .*config\.json names it/);
    expect(() => dockerEndpoint(env({ DOCKER_CONTEXT: 'away' }))).toThrow(/context "away" does not exist \(DOCKER_CONTEXT names it/);
  });
});
