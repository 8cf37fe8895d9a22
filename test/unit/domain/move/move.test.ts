import { expect, test } from 'vitest';
import { admitting, notAdmitting } from '../../../../domain/hosts/cloud-access.ts';
import { judgeClusters, judgeRoom, judgeSettings, readRoom } from '../../../../domain/move/judge-move.ts';
import { decideMove, isAway, movePhases } from '../../../../domain/move/move.ts';

const wishes = ['away', 'back', 'lost', 'up', 'boot'] as const;

test.for([
  [undefined, 'here here here here here'],
  ['preparing', 'prepare abandon abandon here here'],
  ['prepared', 'handOver abandon abandon here here'],
  ['starting', 'startThere fetch reclaim startThere startThere'],
  ['moved', 'there fetch reclaim startThere there'],
  ['returning', 'startThere fetch reclaim startThere startThere'],
  ['arrived', 'unpack unpack unpack unpack unpack'],
  ['cleaning', 'cleanUp cleanUp forget here here'],
] as const)('in phase %s, a move, a return, --lost, up and a boot go on with: %s', ([phase, actions]) => {
  expect(wishes.map((wish) => decideMove(phase, wish).action).join(' ')).toBe(actions);
});

test("while only the host's copy counts, nothing starts here, and nothing deletes or overwrites that copy", () => {
  const away = movePhases.filter(isAway);
  expect(away).toEqual(['starting', 'moved', 'returning']);
  const actions = new Set(away.flatMap((phase) => wishes.map((wish) => decideMove(phase, wish).action)));
  expect(actions).toEqual(new Set(['startThere', 'there', 'fetch', 'reclaim']));
});

const usual = { variables: {}, hasOwnTemporal: true, hasStoreDirectory: true, isClosed: true };

test.for([
  [{ hasOwnTemporal: false }, 'docs/production.md'],
  [{ hasStoreDirectory: false }, 'store copy'],
  [{ isClosed: false }, 'up --close'],
  [{ variables: { SLIPWAY_STORE_KEY_COMMAND: 'pass slipway' } }, 'SLIPWAY_STORE_KEY_FILE='],
  [{ variables: { SLIPWAY_BACKUPS: 's3://b', AWS_PROFILE: 'home' } }, 'AWS_SHARED_CREDENTIALS_FILE='],
  [{ variables: { SLIPWAY_BACKUPS: 's3://b?endpoint=http://127.0.0.1:9000', AWS_ACCESS_KEY_ID: 'a' } }, 'SLIPWAY_BACKUPS='],
  [{ variables: { OS_CLOUD: 'lab' } }, 'OS_CLIENT_CONFIG_FILE='],
  [{ variables: { https_proxy: 'http://ann:secret@localhost:3128' } }, 'https_proxy='],
  [{ variables: { SLIPWAY_METRICS_ADDRESS: '0.0.0.0:9464' } }, 'SLIPWAY_METRICS_ADDRESS=127.0.0.1'],
] as const)('the settings %j cannot move, and the remedy names %s', ([facts, remedy]) => {
  const obstacles = judgeSettings({ ...usual, ...facts });
  expect(obstacles.map(({ next }) => next)).toEqual([expect.stringContaining(remedy)]);
  expect(JSON.stringify(obstacles)).not.toContain('secret');
});

test('a bucket with keys, a webhook, metrics on the loopback and no_proxy can move', () => {
  const variables = {
    SLIPWAY_BACKUPS: 's3://b',
    AWS_ACCESS_KEY_ID: 'a',
    SLIPWAY_WEBHOOK_URL: 'https://localhost.example.com/a',
    SLIPWAY_METRICS_ADDRESS: '127.0.0.1:9464',
    no_proxy: 'localhost',
  };
  expect(judgeSettings({ ...usual, variables })).toEqual([]);
});

test('a cluster in Docker cannot move', () => {
  const clusters = [true, false].map((isOverSsh) => ({ name: isOverSsh ? 'prod' : 'demo', isOverSsh, limitsApi: false }));
  expect(judgeClusters({ clusters }).map(({ next }) => next)).toEqual(['slipway delete cluster demo']);
});

const fit = 'machine=aarch64\nid=b\nowner=\nmemory=2097152\ndisk=4194304\nport=1C41\n';
const needs = [{ name: 'ipmitool', whose: 'the commands of host a' }];

test.for([
  ['', {}, []],
  ['owner=this', {}, []],
  ['owner=that', {}, ['another installation']],
  ['id=a', {}, ['is this computer']],
  ['memory=524288', {}, ['512 MiB of free memory']],
  ['', { dataMiB: 3000 }, ['4096 MiB free']],
  ['', { hasNode: false }, ['not for linux-arm64']],
  ['missing=0', {}, ['lacks ipmitool, for the commands of host a']],
] as const)('a host that says "%s" has, with %j, the obstacles %j', ([line, facts, expected]) => {
  const room = readRoom(`${line}\n${fit}`, needs);
  expect(room.usedPorts).toEqual([7233]);
  const obstacles = judgeRoom(room, { id: 'this', machineId: 'a', dataMiB: 100, hasNode: true, ...facts });
  expect(obstacles.map(({ what }) => what)).toEqual(expected.map((part) => expect.stringContaining(part)));
});

test("a server's address leaves a pool's networks again, unless it is their last", () => {
  const [parameters, address] = [{ sshNetworks: ['192.0.2.0/24'] }, '198.51.100.7'];
  expect(notAdmitting(admitting(parameters, [{ address, port: 22, whose: 'Slipway' }]), address)).toEqual(parameters);
  expect(notAdmitting({ allowedCIDRs: [`${address}/32`] }, address)).toEqual({ allowedCIDRs: [`${address}/32`] });
});
