import { array, assert, property, subarray } from 'fast-check';
import { describe, expect, test } from 'vitest';
import { chooseHosts, type HostRequest } from '../../../../domain/hosts/choose-hosts.ts';
import type { Host, HostEntry } from '../../../../domain/hosts/host.ts';
import { createHost } from './example-facts.ts';

const host = (name: string, more?: Partial<Host>): HostEntry => ({ host: createHost(name, more) });
const withoutFacts = ({ facts: _looked, ...rest }: Host): Host => rest;
const request = (machine: string, more: Partial<HostRequest> = {}): HostRequest => ({ machine, requirements: {}, ...more });
const cluster = { installation: 'i', name: 'other', uid: 'u' };
const labelled = (names: readonly string[]): Readonly<Record<string, string>> => Object.fromEntries(names.map((name) => [name, '']));
const note = { at: 0, actor: 'anna', reason: 'new disk' };

describe('choosing SSH hosts for Machines', () => {
  test('a Machine gets the first free host by name, whatever the order of the inventory', () => {
    const { chosen, without } = chooseHosts([request('a'), request('b')], [host('h3'), host('h1'), host('h2')]);
    expect([...chosen]).toEqual([
      ['a', 'h1'],
      ['b', 'h2'],
    ]);
    expect(without).toEqual([]);
  });

  test('a host is kept for a Machine that can run nowhere else, and a less demanding Machine gets another host', () => {
    const gpu = { requirements: { hostSelector: { matchLabels: { gpu: 'yes' } } } };
    const { chosen, without } = chooseHosts([request('any'), request('gpu', gpu)], [host('h1', { labels: { gpu: 'yes' } }), host('h2')]);
    expect([Object.fromEntries(chosen), without]).toEqual([{ any: 'h2', gpu: 'h1' }, []]);
  });

  test.each<[string, HostEntry, Partial<HostRequest>, string]>([
    ['another cluster has it', { ...host('h1'), claim: { cluster, machine: 'x', at: 0 } }, {}, 'of 1 host 1 is in use by cluster other'],
    ['it is cordoned', host('h1', { cordoned: note }), {}, 'of 1 host 1 is cordoned'],
    ['it was not clean', host('h1', { quarantined: note }), {}, 'of 1 host 1 is in quarantine'],
    ['it is in another pool', host('h1', { pool: 'lab' }), { requirements: { pool: 'default' } }, 'of 1 host 1 is in another pool'],
    [
      'it is in another failure domain',
      host('h1', { failureDomain: 'b' }),
      { failureDomain: 'a' },
      'of 1 host 1 is in another failure domain than a',
    ],
    ['it was never checked', { host: withoutFacts(host('h1').host) }, {}, 'of 1 host 1 is not checked yet'],
  ])('a Machine gets no unsuitable host, and the reason is given: %s', (_, entry, more, reason) => {
    expect(chooseHosts([request('a', more)], [entry])).toEqual({ chosen: new Map(), without: [{ machine: 'a', reason }] });
  });

  test('if a Machine gets no host, the reason is given for every host', () => {
    const { without } = chooseHosts(
      [request('a'), request('b')],
      [host('h1'), host('h2', { cordoned: note }), host('h3', { cordoned: note })],
    );
    expect(without).toEqual([{ machine: 'b', reason: 'of 3 hosts 2 are cordoned, 1 is taken by another Machine of this cluster' }]);
  });

  test('as many Machines as possible get a host, and no two get the same one', async () => {
    const labels = subarray(['a', 'b', 'c']);
    await assert(
      property(array(labels, { maxLength: 6 }), array(labels, { maxLength: 6 }), (has, wants) => {
        const hosts = has.map((names, index) => host(`h${index}`, { labels: labelled(names) }));
        const requests = wants.map((names, index) =>
          request(`m${index}`, { requirements: { hostSelector: { matchLabels: labelled(names) } } }),
        );
        const { chosen, without } = chooseHosts(requests, hosts);
        expect(new Set(chosen.values()).size).toBe(chosen.size);
        expect(chosen.size + without.length).toBe(wants.length);
        for (const [machine, name] of chosen) {
          const [wanted, given] = [wants[Number(machine.slice(1))] ?? [], has[Number(name.slice(1))] ?? []];
          expect(wanted.every((label) => given.includes(label))).toBe(true);
        }
        expect(chosen.size).toBe(mostServed(wants, has));
      }),
    );
  });
});

/** Returns the largest number of Machines that can get a host, by trying all combinations. */
function mostServed([first, ...rest]: readonly (readonly string[])[], hosts: readonly (readonly string[])[]): number {
  if (first === undefined) return 0;
  const served = hosts.flatMap((has, index) =>
    first.every((label) => has.includes(label)) ? [1 + mostServed(rest, hosts.toSpliced(index, 1))] : [],
  );
  return Math.max(mostServed(rest, hosts), ...served);
}

test('a Machine gets no other host than the one that its plan names', () => {
  const planned = [request('a', { planned: 'h2' })];
  expect(chooseHosts(planned, [host('h1'), host('h2')]).chosen.get('a')).toBe('h2');
  expect(chooseHosts(planned, [host('h1'), host('h2', { cordoned: note })]).without[0]?.reason).toContain('host h2, which is cordoned');
});

test('a control plane prefers a host that is large enough', () => {
  const { facts } = createHost('h1');
  const hosts = [host('h1', facts && { facts: { ...facts, cpus: 1 } }), host('h2')];
  expect(chooseHosts([request('a', { role: 'control-plane' })], hosts).chosen.get('a')).toBe('h2');
});
