import { inspect } from 'node:util';
import { expect, test } from 'vitest';
import { readWorkerConfig } from '../../../workers/config.ts';

const read = (env: NodeJS.ProcessEnv) => readWorkerConfig({ SLIPWAY_HOME: '/h', ...env });

test.each([
  ['', 'directory', '/h/store'],
  ['/srv/store', 'directory', '/srv/store'],
  ['postgres://me:canary@db:5433/slipway', 'postgres', 'postgres://me@db:5433/slipway'],
  ['postgresql://me:can@ary%2F@[::1]/slipway?sslmode=verify-full', 'postgres', 'postgresql://me@[::1]/slipway?sslmode=verify-full'],
  ['postgres:///slipway?host=/run/postgresql', 'postgres', 'postgres:///slipway?host=/run/postgresql'],
  ['postgresql://ann:canary@/db?host=/run/postgresql', 'postgres', 'postgresql://ann@/db?host=/run/postgresql'],
  ['postgres://me:canary@db', 'postgres', 'postgres://me@db'],
])('SLIPWAY_STORE=%s is a store of the kind %s, shown as %s', (text, kind, shown) => {
  expect(read({ SLIPWAY_STORE: text }).store).toMatchObject({ kind, shown });
});

test.each([
  ['store', 'is not a store address'],
  ['mysql://me:canary@db/x', 'is not a store address'],
  ['postgres:/me:canary@db/x', 'is not a store address'],
  ['postgres://me:canary@db:port/x', /is not of the form \S+$/],
  ['postgres://me:canary@a:1,b:2/x?target_session_attrs=read-write', 'names several hosts'],
  ['postgres://me:canary@a,b/x', 'names several hosts'],
  ['postgres:///x?host=a,b', 'names several hosts'],
  ['postgres://me:1?canary=@db/x', 'percent-encode'],
  ['postgres://me:a,canary/@db/x', 'percent-encode'],
  ['postgres://me:canary/1@db/x', 'percent-encode'],
  ['postgres://me:1/canary@db/x', 'percent-encode'],
  ['postgres://me:1/x#canary@db/x', 'percent-encode'],
  ['postgres://me:canary%@db/x', 'percent-encode'],
  ['postgres://me@db/x?password=canary', 'has the parameter "password"'],
  ['postgres://me:canary@db/x?sslmod=require', 'has the parameter "sslmod"'],
  ['postgres://me:canary@db/x?sslmode=on', 'has a value for sslmode that is not one of'],
  ['postgres://me:canary@db/x?connect_timeout=10s', 'has a value for connect_timeout that is not a number'],
])('SLIPWAY_STORE=%s is refused, and the error does not quote the value', (text, message) => {
  const attempt = () => read({ SLIPWAY_STORE: text });
  expect(attempt).toThrow(message);
  expect(attempt).toThrow(expect.toSatisfy((error) => !inspect(error).includes('canary')));
});

test.each([
  ['keys/store.json, created on demand, if no variable is set', {}, { kind: 'file', path: '/h/keys/store.json', create: true }],
  [
    'the file that SLIPWAY_STORE_KEY_FILE names, which is not created',
    { SLIPWAY_STORE_KEY_FILE: '/run/key' },
    { kind: 'file', path: '/run/key', create: false },
  ],
  ['the text of SLIPWAY_STORE_KEY', { SLIPWAY_STORE_KEY: '{}' }, { kind: 'environment', text: '{}' }],
  ['the command in SLIPWAY_STORE_KEY_COMMAND', { SLIPWAY_STORE_KEY_COMMAND: 'pass slipway' }, { kind: 'command', command: 'pass slipway' }],
])("the store's encryption key comes from %s", (_what, env, source) => {
  expect(read(env).storeKey).toEqual(source);
});

test("the worker refuses two sources for the store's encryption key, and a relative path", () => {
  expect(() => read({ SLIPWAY_STORE_KEY: '{}', SLIPWAY_STORE_KEY_FILE: '/run/key' })).toThrow('set only one of');
  expect(() => read({ SLIPWAY_STORE_KEY_FILE: 'key' })).toThrow('must be an absolute path');
});
