import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { LIMITS } from '../../../../api/limits.ts';
import {
  fixedAddresses,
  hostPortRange,
  listPortCandidates,
  listSubnetCandidates,
  nextAddresses,
  withoutOverlaps,
} from '../../../../domain/network/allocation.ts';
import { formatIpv4, networksOverlap, parseIpv4Network } from '../../../../domain/network/ipv4.ts';

const seed = 'fa9d3c1e-3d8c-4d5e-9a41-1f1a7f4b9d11';

describe('subnets of clusters', () => {
  test('a seed always gives the same order of distinct /21 cluster subnets, outside of commonly used ranges', () => {
    const candidates = listSubnetCandidates(seed);
    expect(candidates).toEqual(listSubnetCandidates(seed));
    expect(candidates[0]).toMatch(/^172\.30\.\d+\.0\/21$/);
    expect(new Set(candidates).size).toBe(42 * 32);
    expect(candidates.every((candidate) => candidate === `${formatIpv4(parseIpv4Network(candidate).base)}/21`)).toBe(true);
    expect(withoutOverlaps(candidates, ['10.96.0.0/12', '10.244.0.0/16', '192.168.0.0/16', '172.17.0.0/16'])).toEqual(candidates);
  });

  test("different seeds give different first candidates for a cluster's subnet", () => {
    const starts = new Set(Array.from({ length: 64 }, (_, index) => listSubnetCandidates(`${seed}-${index}`)[0]));
    expect(starts.size).toBeGreaterThan(20);
  });

  test("a candidate for a cluster's subnet is dropped if it overlaps with a network in use, whichever is larger", () => {
    expect(withoutOverlaps(['172.30.4.0/24', '172.30.5.0/24', '10.201.0.0/24'], ['172.30.4.128/25', '10.0.0.0/8'])).toEqual([
      '172.30.5.0/24',
    ]);
    expect(withoutOverlaps(['172.30.4.0/24'], ['0.0.0.0/0'])).toEqual([]);
  });

  test('no remaining subnet candidate overlaps with a network in use (property)', async () => {
    const network = fc
      .tuple(fc.constantFrom('172.30', '172.29', '10.201', '10.220', '192.168'), fc.nat(255), fc.nat(255), fc.integer({ min: 8, max: 32 }))
      .map(([pool, third, fourth, prefix]) => `${pool}.${third}.${fourth}/${prefix}`);
    const candidates = listSubnetCandidates(seed).slice(0, 600);
    const subnets = candidates.map((candidate) => ({ candidate, subnet: parseIpv4Network(candidate) }));
    await fc.assert(
      fc.property(fc.array(network, { maxLength: 12 }), (taken) => {
        const left = withoutOverlaps(candidates, taken);
        const networks = taken.map(parseIpv4Network);
        const free = subnets.filter(({ subnet }) => !networks.some((other) => networksOverlap(subnet, other)));
        expect(left).toEqual(free.map(({ candidate }) => candidate));
      }),
      { numRuns: 50 },
    );
  });

  test('the gateway has the first address of a subnet, and the load balancer the second', () => {
    expect(fixedAddresses('172.30.4.0/24')).toEqual({ gateway: '172.30.4.1', loadBalancerAddress: '172.30.4.2' });
  });
});

describe('addresses of Machines', () => {
  test('Machines get the lowest free addresses, beginning at .10', () => {
    expect(nextAddresses({ subnet: '172.30.4.0/24', taken: [], count: 3 })).toEqual(['172.30.4.10', '172.30.4.11', '172.30.4.12']);
    expect(nextAddresses({ subnet: '172.30.4.0/24', taken: ['172.30.4.10', '172.30.4.12'], count: 2 })).toEqual([
      '172.30.4.11',
      '172.30.4.13',
    ]);
  });

  test('fewer Machine addresses than requested are allocated if the subnet is full', () => {
    const all = nextAddresses({ subnet: '172.30.4.0/24', taken: [], count: 1000 });
    expect([all.length, all.at(-1)]).toEqual([245, '172.30.4.254']);
    expect(nextAddresses({ subnet: '172.30.4.0/24', taken: all.slice(1), count: 2 })).toEqual(['172.30.4.10']);
    expect(nextAddresses({ subnet: '172.30.4.0/24', taken: all, count: 1 })).toEqual([]);
  });

  test('the subnet of a new cluster has addresses for a thousand Machines and a successor for each', () => {
    const [subnet = ''] = listSubnetCandidates(seed);
    expect(nextAddresses({ subnet, taken: [], count: 2 * LIMITS.machines + 1 })).toHaveLength(2 * LIMITS.machines + 1);
  });

  test('a Machine never gets an address that is in use, and no address is given twice (property)', async () => {
    await fc.assert(
      fc.property(fc.uniqueArray(fc.integer({ min: 10, max: 254 })), fc.nat(20), (used, count) => {
        const taken = used.map((last) => `172.30.4.${last}`);
        const next = nextAddresses({ subnet: '172.30.4.0/24', taken, count });
        expect(new Set([...next, ...taken]).size).toBe(next.length + taken.length);
        expect(next).toHaveLength(Math.min(count, 245 - taken.length));
      }),
    );
  });
});

test("the candidates for a cluster's host ports list each port once, all below the ephemeral ranges", () => {
  const candidates = listPortCandidates(seed);
  expect(candidates).toEqual(listPortCandidates(seed));
  expect([...candidates].sort((a, b) => a - b)).toEqual(
    Array.from({ length: hostPortRange.last - hostPortRange.first + 1 }, (_, index) => hostPortRange.first + index),
  );
  expect(hostPortRange.last).toBeLessThan(30_000);
});
