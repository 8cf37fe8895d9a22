import { expect, test } from 'vitest';
import { idOf, type MirrorObject } from '../../../../domain/mirror/mirror-object.ts';
import { running } from '../recovery/recoveries.ts';
import { accepted, now } from '../support/clusters.ts';
import { decide } from '../../../../domain/commands/commands.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { type MirrorFacts, decideRequests } from '../../../../domain/mirror/decide-requests.ts';
import type { ObservedNode } from '../../../../domain/state/observation.ts';
import { decideWrites } from '../../../../domain/mirror/decide-writes.ts';
import { machinesOf, ownersIn } from '../../../../domain/state/owner.ts';
import { viewMirror } from '../../../../domain/mirror/view-mirror.ts';

const plain = running(3, 2);
const changes = Object.fromEntries(ownersIn(plain.desired).map(({ name }) => [name, { minReplicas: 1, maxReplicas: 5 }]));
const whole: ClusterState = { ...plain, desired: { ...plain.desired, mirror: { changes } } };
const owner = { role: 'worker', name: whole.desired.machineDeployments[0]?.name ?? '' } as const;
const [first = '', second = ''] = machinesOf(whole.machines, owner)
  .map(({ name }) => name)
  .toSorted();

function factsOf(state: ClusterState, found: readonly MirrorObject[], { sick = '', epoch = 'one' } = {}): MirrorFacts {
  const nodes = state.machines.map(({ name }): ObservedNode => ({
    name,
    ready: name === sick ? 'False' : 'True',
    reason: 'R',
    message: '',
    kubeletVersion: '',
    readySince: 0,
  }));
  return { state, epoch, found, wanted: viewMirror(state, nodes, now) };
}

const writesOf = (facts: MirrorFacts) => decideWrites(facts, new Set(), now + facts.found.length * 1000);
const withMetadata = (object: MirrorObject, more: object): MirrorObject => ({ ...object, metadata: { ...object.metadata, ...more } });
const stored = (state: ClusterState) => writesOf(factsOf(state, [])).map(({ object }) => withMetadata(object, { generation: 1 }));
const scaledTo = (replicas: number) =>
  stored(whole).map((object) =>
    object.metadata.name === owner.name ? { ...withMetadata(object, { generation: 2 }), spec: { replicas } } : object,
  );
const deleted = (names: readonly string[], state = whole) =>
  stored(state).map((object) => (names.includes(object.metadata.name) ? withMetadata(object, { deletionTimestamp: 'now' }) : object));

const scaledBy = (actor: string) => accepted(decide('scale', whole, { actor, owner, replicas: 4 }, now));
const replacing = accepted(decide('replace', whole, { actor: 'kubectl', machine: first }, now));
const readOnly = { ...whole, desired: { ...whole.desired, mirror: { changes: {} } } };

test.for<readonly [string, MirrorFacts, string]>([
  ['new replicas', factsOf(whole, scaledTo(3)), 'scale'],
  ['replicas out of bounds', factsOf(whole, scaledTo(6)), 'put back'],
  ['replicas from before a recovery', factsOf(whole, scaledTo(3), { epoch: 'two' }), ''],
  ['an object that is only behind', factsOf(scaledBy('ada'), stored(whole)), ''],
  ['replicas that were carried out', factsOf(scaledBy('kubectl'), scaledTo(4)), ''],
  ['a way back before the answer was written', factsOf(scaledBy('kubectl'), scaledTo(2)), 'scale'],
  ["replicas that cross another's", factsOf(scaledBy('ada'), scaledTo(3)), 'put back'],
  ['two deleted workers', factsOf(whole, deleted([first, second])), 'replace,wait'],
  ['the second while the first leaves', factsOf(replacing, deleted([first, second])), 'wait'],
  ['both after an abort', factsOf(whole, deleted([first, second], replacing)), 'put back,put back'],
  ['all Machines deleted', factsOf(whole, deleted(whole.machines.map(({ name }) => name))), 'replace,wait,wait,wait,wait'],
  ['a deleted worker that is sick', factsOf(whole, deleted([second]), { sick: second }), 'replace'],
  ['a deleted worker beside a sick one', factsOf(whole, deleted([first]), { sick: second }), 'wait'],
  ['a deletion from before a recovery', factsOf(whole, deleted([first]), { epoch: 'two' }), ''],
  ['a deletion in a read-only mirror', factsOf(readOnly, deleted([first])), 'put back'],
])('the requests for %s', ([, facts, actions]) => {
  expect(
    decideRequests(facts)
      .map(({ action }) => action)
      .join(),
  ).toBe(actions);
});

test('a deletion of another epoch is not carried into this one', () => {
  const writes = writesOf(factsOf(whole, deleted([first]), { epoch: 'two' }));
  expect(writes.filter(({ action }) => action === 'remove').map(({ object }) => idOf(object))).toEqual([`Machine/${first}`]);
});

test('among 1000 Machines, nothing is written at rest, and only what has changed with one', () => {
  const copies = whole.machines
    .filter(({ name }) => name === first)
    .flatMap((machine) => Array.from({ length: 995 }, (_, index) => ({ ...machine, name: `copy-${index}` })));
  const large = { ...whole, machines: [...whole.machines, ...copies] };
  const found = stored(large);
  expect(writesOf(factsOf(large, found))).toEqual([]);
  expect(writesOf(factsOf(large, found, { sick: first })).map(({ object }) => object.metadata.name)).toEqual([
    whole.identity.name,
    owner.name,
    first,
  ]);
});
