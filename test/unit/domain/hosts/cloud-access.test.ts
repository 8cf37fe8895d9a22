import { expect, test } from 'vitest';
import type { KnownParameters } from '../../../../api/desired-cluster.ts';
import { findLockedOut } from '../../../../domain/hosts/cloud-access.ts';

const elsewhere = { allowedCIDRs: ['198.51.100.0/24'] };
const withRule = (rule: object) => ({ ...elsewhere, securityGroupRules: [{ remoteIPPrefix: '192.0.2.0/24', ...rule }] });

test.for<readonly [KnownParameters, string, boolean]>([
  [{}, '192.0.2.7', false],
  [{ sshNetworks: ['192.0.2.0/24'] }, '192.0.2.7', false],
  [{ sshNetworks: ['192.0.2.0/24'] }, '2001:db8::7', true],
  [{ sshNetworks: ['198.51.100.0/24'] }, '192.0.2.7', true],
  [{ sshNetworks: ['198.51.100.0/24'] }, '10.0.0.5', false],
  [elsewhere, '10.0.0.5', true],
  [withRule({ protocol: 'tcp', portRangeMin: 22 }), '192.0.2.7', false],
  [withRule({}), '192.0.2.7', false],
  [withRule({ protocol: 'tcp', portRangeMin: 80 }), '192.0.2.7', true],
  [withRule({ role: 'worker' }), '192.0.2.7', true],
])('%j locks out %s: %s', ([parameters, address, isOut]) => {
  expect(findLockedOut(parameters, [{ address, port: 22, whose: 'Slipway' }]).length > 0).toBe(isOut);
});
