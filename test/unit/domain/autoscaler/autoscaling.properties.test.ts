import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import { howMany } from '../../../how-many.ts';
import { decideAutoscaling } from '../../../../domain/autoscaler/decide/decide-autoscaling.ts';
import type { AutoscalerInput, PodRow } from '../../../../domain/autoscaler/input.ts';
import { viewGroups } from '../../../../domain/autoscaler/decide/group-views.ts';
import { placedPods } from '../../../../domain/autoscaler/place/placed-pods.ts';
import { placePods } from '../../../../domain/autoscaler/place/place-pods.ts';
import { Snapshot, type Pool } from '../../../../domain/autoscaler/place/snapshot.ts';
import type { PodClass } from '../../../../domain/autoscaler/pod-class.ts';
import { app, GiB, group, input, minute, node, now } from './support/inputs.ts';

const zoneKey = 'topology.kubernetes.io/zone';
const hostname = 'kubernetes.io/hostname';
const zones = ['a', 'b', 'c'];
const runs = { numRuns: howMany(60) };

/** Returns the placement rules that Pods of an application may have. */
function rulesOf(name: string): readonly Partial<PodClass>[] {
  const labels = { matchLabels: { app: name } };
  const term = (topologyKey: string) => [{ topologyKey, pods: { labels, namespaces: ['default'] } }];
  return [
    {},
    {},
    { antiAffinity: term(hostname) },
    { antiAffinity: term(zoneKey) },
    { affinity: term(zoneKey) },
    { spread: [{ topologyKey: zoneKey, maxSkew: 1, labels }] },
    { spread: [{ topologyKey: hostname, maxSkew: 1, labels }] },
    { spread: [{ topologyKey: hostname, maxSkew: 1, minDomains: 3, labels }] },
    { nodeSelector: { [zoneKey]: 'a' } },
    { hostPorts: [{ protocol: 'TCP', port: 80 }] },
  ];
}

const anyClass = fc.constantFrom('web', 'db', 'job').chain((name) =>
  fc
    .record({
      cpu: fc.constantFrom(100, 500, 1000, 3000),
      memory: fc.constantFrom(0.25, 1, 6),
      rule: fc.constantFrom(...rulesOf(name)),
      priority: fc.constantFrom(0, 0, 100),
    })
    .map(({ cpu, memory, rule, priority }) => app(name, { priority, requests: { cpu, memory: memory * GiB }, ...rule })),
);

/** Generates clusters whose Nodes have been empty for long, with Pods that wait for a Node. */
const cluster = fc
  .record({
    classes: fc.array(anyClass, { minLength: 1, maxLength: 6 }),
    nodes: fc.array(fc.constantFrom(...zones), { maxLength: 8 }),
    counts: fc.array(fc.nat(12), { minLength: 6, maxLength: 6 }),
  })
  .map(({ classes, nodes: places, counts }): AutoscalerInput => {
    const nodes = places.map((zone, index) => node(`n-${index}`, { group: `md-${zone}`, labels: { [zoneKey]: zone } }));
    return input({
      classes,
      nodes,
      nodeGroups: zones.map((zone) =>
        group(`md-${zone}`, {
          maxSize: 9,
          target: places.filter((place) => place === zone).length,
          manifest: { labels: { [zoneKey]: zone }, taints: [] },
        }),
      ),
      pods: classes.flatMap((_class, index) =>
        Array.from({ length: counts[index] ?? 0 }, (_, place): PodRow => [`pod-${index}-${place}`, index, -1, now - 60 * minute]),
      ),
      memory: { unneededSince: Object.fromEntries(nodes.map(({ name }) => [name, now - 60 * minute])) },
    });
  });

/** Schedules pending Pods on the existing Nodes, and returns the autoscaler's input for the resulting cluster. */
function settle(facts: AutoscalerInput): { readonly snapshot: Snapshot; readonly facts: AutoscalerInput } {
  const snapshot = new Snapshot(facts, placedPods(facts));
  for (const [index] of facts.classes.entries()) {
    placePods(snapshot, snapshot.pools, index, facts.pods.filter(([, podClass]) => podClass === index).length);
  }
  const pods = snapshot.slots.flatMap((slot, place) =>
    [...slot.pods].flatMap(([index, count]) =>
      Array.from({ length: count }, (_, number): PodRow => [`pod-${index}-${place}-${number}`, index, place, now - 60 * minute]),
    ),
  );
  return { snapshot, facts: { ...facts, pods } };
}

test('Pods that the autoscaler places never request more than their Node has', async () => {
  await fc.assert(
    fc.property(cluster, (facts) => {
      const { snapshot, facts: settled } = settle(facts);
      for (const resource of ['cpu', 'memory']) {
        for (const [place, { allocatable }] of settled.nodes.entries()) {
          const requests = settled.pods.map(([, index, on]) => (on === place ? (settled.classes[index]?.requests[resource] ?? 0) : 0));
          expect(requests.reduce((sum, each) => sum + each, 0)).toBeLessThanOrEqual(allocatable[resource] ?? 0);
        }
      }
      expect(snapshot.slots.every(({ free }) => free.every((amount) => amount >= 0))).toBe(true);
    }),
    runs,
  );
});

/** Simulates a scale-up for identical Pods, placed in batches of `atOnce`. Returns the numbers of new Nodes and of placed Pods. */
function makeNodes(facts: AutoscalerInput, index: number, atOnce: number): { readonly placed: number; readonly nodes: number } {
  const { snapshot } = settle({ ...facts, pods: [] });
  const pools: Pool[] = [];
  for (const { template } of viewGroups(facts, placedPods(facts))) {
    if (template !== undefined) snapshot.addSlot(pools, snapshot.makeNew(template, 9));
  }
  snapshot.knowDomains(pools);
  let placed = 0;
  const pods = facts.pods.filter(([, podClass]) => podClass === index).length;
  for (let left = pods; left > 0; left -= atOnce) placed += placePods(snapshot, pools, index, Math.min(left, atOnce));
  const used = pools.flatMap(({ slots }) => slots).filter(({ isUsed }) => isUsed);
  return { placed, nodes: used.reduce((sum, { count }) => sum + count, 0) };
}

test('the autoscaler needs no more Nodes for Pods placed together than for Pods placed one by one', async () => {
  await fc.assert(
    fc.property(cluster, (facts) => {
      for (const [index] of facts.classes.entries()) {
        const [together, single] = [makeNodes(facts, index, 1000), makeNodes(facts, index, 1)];
        expect(together.placed).toBe(single.placed);
        expect(together.nodes).toBeLessThanOrEqual(single.nodes);
      }
    }),
    runs,
  );
});

test('after a scale-down, the same Pods cause no scale-up', async () => {
  let removed = 0;
  await fc.assert(
    fc.property(cluster, (facts) => {
      const settled = settle(facts).facts;
      const leaving = (decideAutoscaling(settled).scaleDown?.nodes ?? []).map(({ node: name }) => name);
      removed += leaving.length;
      const nodes = settled.nodes.filter(({ name }) => !leaving.includes(name));
      const placeOf = (on: number) => nodes.findIndex(({ name }) => name === settled.nodes[on]?.name);
      const pods = settled.pods.map(([name, index, on, createdAt]): PodRow => [name, index, placeOf(on), createdAt]);
      const nodeGroups = settled.nodeGroups.map((each) => ({ ...each, target: nodes.filter((one) => one.group === each.name).length }));
      expect(grown({ ...settled, nodes, pods, nodeGroups })).toEqual([]);
    }),
    runs,
  );
  expect(removed).toBeGreaterThan(0);
});

const grown = (facts: AutoscalerInput) => decideAutoscaling(facts).scaleUp?.groups ?? [];

test("the autoscaler's decision does not depend on the order of node groups, Pods and Nodes in the input", async () => {
  const shuffled = cluster.chain((facts) =>
    fc.record({
      facts: fc.constant(facts),
      nodeGroups: fc.shuffledSubarray([...facts.nodeGroups], { minLength: 3 }),
      pods: fc.shuffledSubarray([...facts.pods], { minLength: facts.pods.length }),
      nodes: fc.shuffledSubarray([...facts.nodes], { minLength: facts.nodes.length }),
    }),
  );
  await fc.assert(
    fc.property(shuffled, ({ facts, ...others }) => {
      const [a, b] = [decideAutoscaling(facts), decideAutoscaling({ ...facts, ...others })];
      expect([b.scaleUp, b.scaleDown, b.staying]).toEqual([a.scaleUp, a.scaleDown, a.staying]);
    }),
    runs,
  );
});

test('a scale-up respects group sizes and maxNodesTotal, and the same stored input gives the same decision', async () => {
  await fc.assert(
    fc.property(cluster, fc.integer({ min: 1, max: 14 }), (facts, maxNodesTotal) => {
      const limited = { ...facts, settings: { ...facts.settings, maxNodesTotal } };
      const groups = grown(limited);
      const added = groups.reduce((sum, { from, to }) => sum + to - from, 0);
      expect(added === 0 || facts.nodes.length + added <= maxNodesTotal).toBe(true);
      expect(groups.every(({ to }) => to <= 9)).toBe(true);
      expect(grown(structuredClone(limited))).toEqual(groups);
      // Every node group that the autoscaler reports as chosen for a pending Pod must really grow.
      const awaited = decideAutoscaling(limited).waiting.flatMap(({ groups: reasons }) =>
        Object.values(reasons).flatMap((reason) => (reason.code === 'NotChosen' ? [reason.chosen] : [])),
      );
      expect(groups.map(({ group: name }) => name)).toEqual(expect.arrayContaining([...new Set(awaited)]));
    }),
    runs,
  );
});
