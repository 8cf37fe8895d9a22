import { expect, test } from 'vitest';
import { apiAddress, describeAddress, sshAddress, sshReach } from '../../../../domain/network/reach.ts';

test.each([
  ['whose record has only a port is root at 127.0.0.1', { sshPort: 22_001 }, { host: '127.0.0.1', port: 22_001, user: 'root' }],
  [
    'whose record has a host and a user is that user at that host',
    { sshPort: 22, ssh: { host: '192.0.2.7', user: 'admin' } },
    { host: '192.0.2.7', port: 22, user: 'admin' },
  ],
])('the SSH address of a Machine %s', (_of, machine, expected) => {
  expect(sshAddress({ ...machine })).toEqual(expected);
  expect(sshReach({ ...machine })).toEqual(machine);
});

test("a cluster's API server is reached at 127.0.0.1 unless another address is recorded for it", () => {
  expect(describeAddress(apiAddress({ apiServerHostPort: 22_000 }))).toBe('127.0.0.1:22000');
  expect(describeAddress(apiAddress({ apiServerHost: '192.0.2.2', apiServerHostPort: 6443 }))).toBe('192.0.2.2:6443');
});
