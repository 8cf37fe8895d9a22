import { describe, expect, test } from 'vitest';
import { decideEngine } from '../../../setup/docker-engine.mjs';
import { exitCodes, SetupProblem } from '../../../setup/problems.mjs';

type Facts = Parameters<typeof decideEngine>[0];

type Engine = Facts['engine'];

const ready: Engine = { state: 'ready', version: '24.0.7', os: 'linux', arch: 'amd64', root: '/var/lib/docker', kernel: '', info: {} };
const unreachable: Engine = { state: 'unreachable', evidence: 'Cannot connect' };
const forbidden: Engine = { state: 'no-rights', evidence: 'permission denied' };
const debianRoot: Facts = {
  engine: unreachable,
  os: 'linux',
  root: true,
  debian: true,
  elsewhere: false,
  daemon: false,
};

describe('what set-up does about the Docker engine on the host', () => {
  test.each<[string, Partial<Facts>, 'use' | 'start' | 'install']>([
    ['uses an engine that answers, for any user', { engine: ready, root: false, elsewhere: true }, 'use'],
    ['starts an engine that is installed and stopped', { daemon: true }, 'start'],
    ['installs an engine as root on Debian', {}, 'install'],
    ['installs the client if only the daemon is installed', { daemon: true, engine: { state: 'no-client' } }, 'install'],
  ])('set-up %s', (_, facts, decision) => {
    expect(decideEngine({ ...debianRoot, ...facts })).toBe(decision);
  });

  test.each<[string, Partial<Facts>, RegExp, RegExp]>([
    ['no permission to use the engine', { engine: forbidden }, /may not use Docker/, /usermod -aG docker/],
    [
      'another engine is configured and does not answer',
      { elsewhere: true },
      /DOCKER_HOST or the current context/,
      /docker context use default/,
    ],
    ['no engine answers on macOS', { os: 'darwin' }, /no Docker engine answers/, /colima/],
    ['the user is not root, and Docker is not installed', { root: false }, /only root may/, /apt-get install docker\.io/],
    ['the user is not root, and the engine is stopped', { root: false, daemon: true }, /only root may/, /systemctl start docker/],
    ['Docker is not installed, and the host has no apt', { debian: false }, /has no apt/, /docs\.docker\.com/],
    ['an engine that is too old', { engine: { ...ready, version: '19.03.15' } }, /19\.03\.15 is too old/, /upgrade/],
    ['the engine runs Windows containers', { engine: { ...ready, os: 'windows' } }, /windows containers/, /Linux containers/],
  ])('set-up explains what to do, and changes nothing, in this case: %s', (_, facts, what, next) => {
    const problem = problemOf(() => decideEngine({ ...debianRoot, ...facts }));
    expect(problem.code).toBe(exitCodes.docker);
    expect(problem.message).toMatch(what);
    expect(problem.unchanged).toBe('nothing was installed or started');
    expect(problem.next.join('\n')).toMatch(next);
    expect(problem.next.at(-1)).toBe('then run: npm run setup');
  });
});

function problemOf(run: () => unknown): SetupProblem {
  try {
    run();
  } catch (error) {
    if (error instanceof SetupProblem) return error;
    throw error;
  }
  throw new Error('no problem was found');
}
