import { expect, test } from 'vitest';
import { apiAddress, describeAddress, sshAddress, sshReach } from '../../../../domain/network/reach.ts';

test.each([
  ['that has only a port on record', { sshPort: 22_001 }, { host: '127.0.0.1', port: 22_001, user: 'root' }],
  [
    'with an address of its own',
    { sshPort: 22, ssh: { host: '192.0.2.7', user: 'admin' } },
    { host: '192.0.2.7', port: 22, user: 'admin' },
  ],
])('returns the SSH address of a Machine %s', (_of, machine, expected) => {
  expect(sshAddress({ ...machine })).toEqual(expected);
  expect(sshReach({ ...machine })).toEqual(machine);
});

test("a cluster's API address is on the provider host's loopback interface unless its allocation names another host", () => {
  expect(describeAddress(apiAddress({ apiServerHostPort: 22_000 }))).toBe('127.0.0.1:22000');
  expect(describeAddress(apiAddress({ apiServerHost: '192.0.2.2', apiServerHostPort: 6443 }))).toBe('192.0.2.2:6443');
});
