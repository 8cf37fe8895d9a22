import { hostname } from 'node:os';
import { describe, expect, test } from 'vitest';
import { exemptServer, findProxy, isThisHost } from '../../../client/temporal/proxies.ts';
import { exemptThisHost } from '../../../config/proxy.mjs';

const exempted = (env: NodeJS.ProcessEnv): NodeJS.ProcessEnv => {
  const copy = { ...env };
  exemptThisHost(copy);
  return copy;
};
const loopback = 'localhost,127.0.0.1,::1';

describe('exceptions from proxies for the local host', () => {
  test('proxy exceptions for the local host are added to no_proxy and NO_PROXY, after the existing ones', () => {
    expect(exempted({})).toEqual({ no_proxy: loopback, NO_PROXY: loopback });
    expect(exempted({ NO_PROXY: 'corp.example' })).toEqual({ no_proxy: `corp.example,${loopback}`, NO_PROXY: `corp.example,${loopback}` });
    expect(exempted({ no_proxy: 'a.example, localhost,', NO_PROXY: 'b.example' })).toEqual({
      no_proxy: 'a.example,localhost,127.0.0.1,::1',
      NO_PROXY: `b.example,${loopback}`,
    });
    expect(exempted({ no_grpc_proxy: 'grpc.example' })['no_grpc_proxy']).toBe(`grpc.example,${loopback}`);
    expect(exempted(exempted({}))).toEqual(exempted({}));
  });

  test('the proxy exceptions recognize the local host by its names and addresses', () => {
    for (const host of ['localhost', 'temporal.localhost', '127.0.0.1', '127.1.2.3', '::1', hostname()]) {
      expect(isThisHost(host)).toBe(true);
    }
    for (const host of ['temporal.example', '192.0.2.1', '2001:db8::1']) expect(isThisHost(host)).toBe(false);
  });

  test('the proxy exceptions include the Temporal server only if it runs on the local host', () => {
    expect(exemptServer({ no_proxy: 'corp.example' }, `${hostname()}:7233`)['no_grpc_proxy']).toBe(
      [...new Set(['corp.example', ...loopback.split(','), hostname()])].join(','),
    );
    expect(exemptServer({}, 'temporal.example:7233')).toEqual({});
  });
});

describe('the proxy that the CLI reports for the Temporal server', () => {
  test.for<readonly [string, NodeJS.ProcessEnv, string | undefined]>([
    [
      'is named with its variable and without its password',
      { https_proxy: 'http://ada:secret@proxy.example:3128' },
      'https_proxy proxy.example:3128',
    ],
    [
      'is the one of grpc_proxy before other variables',
      { http_proxy: 'http://a.example:1', grpc_proxy: 'http://b.example:2' },
      'grpc_proxy b.example:2',
    ],
    ['is none if no_proxy exempts the server', { https_proxy: 'http://a.example:1', no_proxy: 'corp.example,temporal.example' }, undefined],
    ['is none if no proxy variable is set', {}, undefined],
  ])('the proxy reported for the Temporal server %s', ([, env, expected]) => {
    const found = findProxy('temporal.example:7233', env);
    expect(found === undefined ? undefined : `${found.variable} ${found.proxy}`).toBe(expected);
  });

  test('the CLI reports no proxy for a Temporal server on the local host', () => {
    expect(findProxy('127.0.0.1:7233', { http_proxy: 'http://a.example:1' })).toBeUndefined();
  });
});
