import { assert, integer, property, tuple } from 'fast-check';
import { describe, expect, test } from 'vitest';
import { checkPodNetworkSize, formatNetwork, overlaps, parseNetwork, type Network } from '../../../api/validation/networks.ts';

const anyNetwork = tuple(integer({ min: 0, max: 2 ** 32 - 1 }), integer({ min: 0, max: 32 })).map(([address, prefix]): Network => ({
  address: Math.floor(address / 2 ** (32 - prefix)) * 2 ** (32 - prefix),
  prefix,
}));

/** Returns a network's prefix as a string of bits. Two networks overlap if one's string begins with the other's. */
const leadingBits = ({ address, prefix }: Network): string => address.toString(2).padStart(32, '0').slice(0, prefix);

describe('IPv4 networks', () => {
  test('formatNetwork writes a network so that parseNetwork reads the same one', async () => {
    const isStable = property(anyNetwork, (network) => {
      expect(parseNetwork(formatNetwork(network))).toEqual(network);
    });
    await expect(assert(isStable)).resolves.toBeUndefined();
  });

  test.for([
    '',
    '10.0.0.0',
    '10.0.0.0/',
    '10.0.0.0/33',
    '10.0.0.0/-1',
    '10.0.0.0/08',
    '10.0.0/8',
    '1.2.3.4.5/8',
    '0x10.0.0.0/8',
    ' 10.0.0.0/8',
    '10.0.0.0/8 ',
    '010.0.0.0/8',
    '256.0.0.0/8',
    '::/0',
  ])('refuses %j as an IPv4 network', (text) => {
    expect(parseNetwork(text)).toBeUndefined();
  });

  test('two networks overlap if one contains the other, in either order', async () => {
    const isPrefix = property(anyNetwork, anyNetwork, (a, b) => {
      const [left, right] = [leadingBits(a), leadingBits(b)];
      expect(overlaps(a, b)).toBe(left.startsWith(right) || right.startsWith(left));
      expect(overlaps(b, a)).toBe(overlaps(a, b));
    });
    await expect(assert(isPrefix, { numRuns: 500 })).resolves.toBeUndefined();
  });

  test('the error for a small Pod network proposes the longest prefix that is large enough', async () => {
    const isProposed = property(integer({ min: 1, max: 100 }), integer({ min: 20, max: 30 }), (machines, nodeMask) => {
      const at = (prefix: number) => checkPodNetworkSize({ address: 0, prefix }, nodeMask, machines);
      const proposed = Number(/\/(\d+)/.exec(at(nodeMask + 1)?.expected ?? '')?.[1]);
      expect(at(proposed)).toBeUndefined();
      expect(at(proposed + 1)).toBeDefined();
    });
    await expect(assert(isProposed)).resolves.toBeUndefined();
  });
});
