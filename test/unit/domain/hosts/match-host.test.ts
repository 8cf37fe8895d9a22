import { describe, expect, test } from 'vitest';
import type { Host, HostEntry } from '../../../../domain/hosts/host.ts';
import { matchHost, type DescribedHost } from '../../../../domain/hosts/match-host.ts';
import { createHost, storedFacts } from './example-facts.ts';

const [old, current] = [{ uri: 'http://old.lab.example/' }, { uri: 'http://mirror.lab.example/' }];
const entry = (name: string, more?: Partial<Host>): HostEntry => ({ host: createHost(name, { pool: 'lab', ...more }) });
const match = (described: Partial<DescribedHost>, entries: readonly HostEntry[]) => {
  const matched = matchHost({ address: 'a', user: 'root', ...described }, entries);
  return 'refused' in matched ? matched : matched.host.packageRepository;
};

describe('the node address of a host', () => {
  const network = '10.0.0.0/24';
  const free = entry('a', { nodeAddress: '10.0.0.1', facts: storedFacts });
  const used = { ...free, claim: { cluster: { installation: 'i', name: 'demo', uid: 'one' }, machine: 'm', at: 0 } };
  const neighbour = entry('b', { nodeAddress: network });

  test.for<readonly [string, Partial<DescribedHost>, readonly HostEntry[], unknown]>([
    ['stays if a command omits it', {}, [free], '10.0.0.1'],
    ['goes if a manifest omits it', { isWhole: true }, [free], undefined],
    ['goes with "none"', { nodeAddress: 'none' }, [free], undefined],
    ["is its pool's network if the host is new", { pool: 'lab' }, [entry('c', { nodeAddress: '10.0.0.3' }), neighbour], network],
    ['is not inherited by a host that was in the pool before', {}, [entry('a'), neighbour], undefined],
    ['may become the network of the address in use', { nodeAddress: network }, [used], network],
    ['cannot change while it is in use', { nodeAddress: '10.1.0.0/24' }, [used], expect.stringContaining('cannot be changed')],
    ['cannot go while it is in use', { isWhole: true }, [used], expect.stringContaining('cannot be removed')],
  ])('%s', ([, described, entries, expected]) => {
    const matched = matchHost({ address: 'a', user: 'root', ...described }, entries);
    expect('refused' in matched ? matched.refused.what : matched.host.nodeAddress).toEqual(expected);
  });
});

describe('the package repository of a host', () => {
  test("a host's package repository comes from the host list, which can also remove it", () => {
    expect(match({ packageRepository: current }, [entry('a', { packageRepository: old })])).toEqual(current);
    expect(match({ isWhole: true }, [entry('a', { packageRepository: old }), entry('b', { packageRepository: old })])).toBeUndefined();
  });

  test('a host that is added without a package repository gets that of the other hosts in its pool', () => {
    const others = [entry('b', { packageRepository: current }), entry('c', { pool: 'other', packageRepository: old })];
    expect(match({ pool: 'lab' }, others)).toEqual(current);
    expect(match({}, others)).toBeUndefined();
    expect(match({}, [entry('a'), ...others])).toEqual(current);
    expect(match({ pool: 'other' }, [entry('a', { packageRepository: current }), ...others])).toEqual(old);
  });
});

test("a host's failure domain and power commands are removed if a manifest omits them, but kept if an imported host list does", () => {
  const before = entry('a', { failureDomain: 'rack-1', power: { on: ['switch', 'a'] } });
  const found = (described: Partial<DescribedHost>) => matchHost({ address: 'a', user: 'root', ...described }, [before]);
  expect(found({})).toMatchObject({ host: { failureDomain: 'rack-1', power: { on: ['switch', 'a'] } } });
  expect(found({ failureDomain: 'rack-2' })).toMatchObject({ host: { failureDomain: 'rack-2' } });
  expect(found({ isWhole: true })).toMatchObject({
    host: expect.not.objectContaining({ failureDomain: expect.anything(), power: expect.anything() }),
  });
});
