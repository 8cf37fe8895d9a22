import * as fc from 'fast-check';
import ipaddr from 'ipaddr.js';
import { expect, test } from 'vitest';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { settleSafeguards } from '../../../../domain/commands/settle-safeguards.ts';
import { describePodTraffic } from '../../../../domain/hosts/pod-encryption.ts';
import { formatIpv4, isPublicIpv4 } from '../../../../domain/network/ipv4.ts';
import { atEndpoint } from '../../../../domain/rollout/endpoint-move.ts';
import { atRest } from '../support/at-rest.ts';
import { allocation, desired } from '../support/clusters.ts';
import { applying } from '../support/commands.ts';
import { createHost, storedFacts } from './example-facts.ts';

type Choice = DesiredCluster['podEncryption'];

const inDocker = desired();
const onHosts = (podEncryption?: Choice): DesiredCluster => ({
  ...inDocker,
  controlPlane: { ...inDocker.controlPlane, infrastructure: { extraMounts: [], ssh: {} } },
  firewall: {},
  ...(podEncryption && { podEncryption }),
});
const encrypted = { ...allocation, encryptsPods: true } as const;

test.for<readonly [string, DesiredCluster, DesiredCluster | undefined, Choice]>([
  ['a new cluster on hosts', onHosts(), undefined, 'auto'],
  ['a new cluster that declines it', onHosts('off'), undefined, 'off'],
  ['a new cluster in Docker', { ...inDocker, podEncryption: 'on' }, undefined, undefined],
  ['a new cluster with its own network add-on', { ...onHosts(), networkAddon: 'provided' }, undefined, undefined],
  ['a cluster of an earlier release', onHosts(), onHosts(), undefined],
  ['a cluster whose manifest no longer mentions it', onHosts(), onHosts('on'), 'on'],
])('podEncryption of %s', ([, manifest, current, choice]) => {
  expect(settleSafeguards(manifest, current).podEncryption).toBe(choice);
});

test.for<readonly [Choice, boolean, Choice, string]>([
  [undefined, false, 'on', 'refuse'],
  ['auto', false, 'on', 'refuse'],
  ['off', false, 'on', 'refuse'],
  ['auto', true, 'off', 'refuse'],
  ['on', true, 'off', 'refuse'],
  ['auto', true, 'on', 'accept'],
  ['auto', false, 'off', 'accept'],
])('an apply never switches a running cluster: %s (encrypted: %s) to %s', ([before, isEncrypted, after, action]) => {
  const state = { ...atRest(onHosts(before)), allocation: isEncrypted ? encrypted : allocation };
  const reasons = [expect.stringContaining('podEncryption')];
  expect(applying(state, onHosts(after))).toMatchObject({ action, reasons });
});

test('a cluster keeps its encryption at another endpoint', () => {
  expect(atEndpoint(encrypted, { host: '10.0.0.9', port: 443 }).encryptsPods).toBe(true);
});

test.for<readonly [Choice, string, readonly string[]]>([
  [undefined, '192.0.32.1', ['PublicAddresses']],
  [undefined, '10.0.0.1', []],
  ['off', '192.0.32.1', ['Declined']],
])('describe warns of clear text or not: podEncryption %s at %s', ([choice, nodeAddress, reasons]) => {
  const hosts = [createHost('a', { facts: { ...storedFacts, nodeAddress } })];
  expect(describePodTraffic({ desired: onHosts(choice), allocation }, hosts).map(({ reason }) => reason)).toEqual(reasons);
});

test('an address that ipaddr.js takes for public is public, and one that it takes for private is not', async () => {
  const near = fc.tuple(fc.constantFrom(9, 10, 11, 100, 169, 172, 192, 198, 203), fc.nat(2 ** 24 - 1));
  await fc.assert(
    fc.property(near, ([first, rest]) => {
      const address = formatIpv4(first * 2 ** 24 + rest);
      const range = ipaddr.parse(address).range();
      fc.pre(['unicast', 'private', 'carrierGradeNat', 'linkLocal'].includes(range));
      expect(isPublicIpv4(address)).toBe(range === 'unicast');
    }),
    { seed: 1, numRuns: 3000 },
  );
});
