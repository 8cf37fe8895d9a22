import { describe, expect, test } from 'vitest';
import { apply, specificationHash, type ApplyRequest } from '../../../../domain/commands/apply.ts';
import { resultOf } from '../../../../domain/commands/command.ts';
import { compareManifest } from '../../../../domain/fleet/fleet-plan.ts';
import type { MemberProgress } from '../../../../domain/fleet/fleet-state.ts';
import { judgeState, judgeUnseen, progressAfter, type Verdict, replicasOf } from '../../../../domain/fleet/judge-member.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { autoscaler, type Operation } from '../../../../domain/state/operation.ts';
import type { Remediation } from '../../../../domain/state/remediation.ts';
import { atRest } from '../support/at-rest.ts';
import { accepted, desired, firstPool, now, placement, withOperations } from '../support/clusters.ts';
import { actor, scaled, restarted, applying } from '../support/commands.ts';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { mapOwners } from '../../../../domain/state/owner.ts';
import { decideBesideFleets, findLeftClusters } from '../../../../domain/fleet/other-fleets.ts';
import { undo } from '../../../../domain/commands/undo.ts';

const rested = atRest(desired());
const pool = { role: 'worker', name: firstPool(desired()).name } as const;
const after = (facts: Partial<Operation>): ClusterState => withOperations(rested, { verb: 'apply', ...facts });

const remediated = (since: number, more: Partial<Remediation> = {}): ClusterState => ({
  ...rested,
  remediations: [
    {
      machine: 'm',
      owner: pool,
      phase: 'Recovered',
      operation: 'o',
      signal: 'NodeGone',
      message: 'gone',
      since,
      attempt: 1,
      tried: [],
      ...more,
    },
  ],
});

describe("what a cluster's state means for its fleet", () => {
  test.for<readonly [string, ClusterState | undefined, Verdict['action'] | undefined]>([
    ['at rest, its health decides', rested, undefined],
    ['an operation runs', after({ phase: 'Running' }), 'changing'],
    ['the autoscaler does not hold the wave', after({ verb: 'scale', phase: 'Running', actor: autoscaler }), undefined],
    ['an operation is Blocked', after({ phase: 'Blocked' }), 'failed'],
    ['an operation was cancelled', after({ phase: 'Cancelled' }), 'failed'],
    ['a Machine turned unhealthy, even if it has recovered', remediated(now + 2000), 'failed'],
    ['an earlier remediation does not count', remediated(now + 500), undefined],
    ['a remediation that a person asked for does not count', remediated(now + 2000, { asked: true }), undefined],
    ['it was deleted', undefined, 'failed'],
    ['it has moved on', { ...rested, movedOn: { reasons: ['the store is older'], since: now } }, 'failed'],
  ])('%s', ([, state, action]) => expect(judgeState(state, now + 1000)?.action).toBe(action));
});

test('a changed cluster gets time to become healthy, and a healthy one only the time to confirm its problem', () => {
  const sick: Verdict = { action: 'unhealthy', reasons: ['a check fails'], patienceMs: 600_000 };
  const failsAfter = (phase: MemberProgress['phase'], ms: number) => {
    const checking = progressAfter({ phase, since: 0, reasons: [] }, sick, 0);
    return checking && progressAfter(checking, sick, ms)?.phase === 'Failed';
  };
  expect([failsAfter('Changing', 599_000), failsAfter('Changing', 600_000)]).toEqual([false, true]);
  expect([failsAfter('Healthy', 9000), failsAfter('Healthy', 10_000)]).toEqual([false, true]);
});

test('a cluster gets two minutes after a gap in watching, and when it cannot be read', () => {
  const sick: Verdict = { action: 'unhealthy', reasons: ['a check fails'], patienceMs: 1000 };
  const checking = { phase: 'Checking', since: 0, reasons: [], deadline: 10_000 } as const;
  expect([119_000, 120_000].map((at) => progressAfter(checking, sick, at, 0)?.phase)).toEqual([undefined, 'Failed']);
  expect(progressAfter({ phase: 'Healthy', since: 0, reasons: [] }, judgeUnseen('no answer'), 0)?.deadline).toBe(120_000);
});

const byHand = (state: ClusterState, workers: number, at: number): ClusterState =>
  accepted(apply(state, { desired: desired(1, workers), placement, actor, onFailure: 'block' }, at));

describe("a fleet's change that is sent later", () => {
  const seenSpecification = specificationHash(rested.desired);
  const ofFleet = { desired: desired(1, 3), placement, actor, onFailure: 'block', keepsStopped: true, seenSpecification } as const;
  const send = (state: ClusterState) => apply(state, { ...ofFleet, askedAt: now + 1000 }, now + 9000);
  test.for<readonly [string, () => ClusterState, ReturnType<typeof resultOf>]>([
    ['follows an earlier apply of other replicas', () => byHand(rested, 5, now), 'started'],
    ['does not overwrite a later one', () => byHand(rested, 5, now + 2000), 'refused'],
    ['nor a later one that has only taken a scale over', () => byHand(grownByScale(), 5, now + 2000), 'refused'],
    ['is accepted again after a scale', () => scaled(accepted(send(rested)), pool, 5), 'attached'],
  ])('%s', ([, state, result]) => expect(resultOf(send(state()))).toBe(result));

  function grownByScale(): ClusterState {
    const { overrides = [] } = scaled(rested, pool, 5);
    return { ...atRest(desired(1, 5)), overrides };
  }
});

describe('an apply that no person is behind', () => {
  const seenSpecification = specificationHash(rested.desired);
  const renamed = { ...rested, desired: { ...rested.desired, metadata: { labels: { by: 'hand' }, annotations: {} } } };
  const grown = { ...rested, desired: atRest(desired(1, 5)).desired };
  test.for<readonly [string, ClusterState | undefined, workers: number, ReturnType<typeof resultOf>]>([
    ['leaves a cancelled operation cancelled', after({ phase: 'Cancelled' }), 1, 'attached'],
    ['leaves a Blocked operation Blocked', after({ phase: 'Blocked' }), 1, 'attached'],
    ['does not continue a cancelled operation with another change', after({ phase: 'Cancelled' }), 2, 'refused'],
    ['may bring the remedy for a Blocked operation', after({ phase: 'Blocked' }), 2, 'started'],
    ['does not overwrite what was applied after its plan', renamed, 2, 'refused'],
    ['does not mind that the cluster has grown since', grown, 2, 'started'],
    ['does not make a deleted cluster again', undefined, 2, 'refused'],
  ])('%s', ([, state, workers, result]) => {
    const request: ApplyRequest = {
      desired: desired(1, workers),
      placement,
      actor,
      onFailure: 'block',
      keepsStopped: true,
      seenSpecification,
    };
    expect(resultOf(apply(state, request, now))).toBe(result);
  });
});

test('a planned create does not overwrite a cluster that somebody has made since', () => {
  const request: ApplyRequest = {
    desired: desired(1, 2),
    placement,
    actor,
    onFailure: 'block',
    seenSpecification: specificationHash(undefined),
  };
  expect([undefined, rested].map((state) => resultOf(apply(state, request, now)))).toEqual(['started', 'refused']);
});

test('a manifest that catches up with a scale must be sent, although it changes nothing', () => {
  const results = [rested, scaled(rested, pool, 2), undefined].map((state) => compareManifest(desired(1, 2), state).result);
  expect([compareManifest(desired(), rested).result, ...results]).toEqual(['matches', 'differs', 'idle', 'differs']);
});

test.for<readonly [string, DesiredCluster, Verdict['action'] | undefined]>([
  ['another template fails', mapOwners(rested.desired, (wanted) => ({ ...wanted, version: 'v1.34.1' })), 'failed'],
  ['other replicas do not', scaled(rested, pool, 2).desired, undefined],
  ['a restart does not', restarted(rested, pool).desired, undefined],
])("a cluster must keep its fleet's manifest: %s", ([, specification, action]) => {
  expect(judgeState({ ...rested, desired: specification }, now, { specification: specificationHash(rested.desired) })?.action).toBe(action);
});

test("a fleet's --force overwrites only what was set before it", () => {
  const request = { desired: desired(), placement, actor, onFailure: 'block', force: true } as const;
  const results = [now + 1, now - 1].map((askedAt) => resultOf(apply(scaled(rested, pool, 2), { ...request, askedAt }, now + 2)));
  expect(results).toEqual(['started', 'refused']);
});

test.for([
  ['Paused', { fleet: 'default' }, 'refuse', 1],
  ['Running', { fleet: 'renamed' }, 'refuse', 1],
  ['Paused', { fleet: 'renamed', force: true }, 'go', 1],
  ['Paused', {}, 'go', 1],
  ['Paused', { fleet: 'shop' }, 'go', 0],
  ['Succeeded', { fleet: 'default' }, 'go', 1],
  ['Succeeded', { fleet: 'renamed' }, 'go', 0],
] as const)('a cluster of the %s fleet shop is applied with %j: %s', ([phase, how, action, length]) => {
  expect(decideBesideFleets([{ name: 'shop', phase, clusters: ['a'] }], how)).toMatchObject({ action, reasons: { length } });
});

const atRestWith = (state: ClusterState) => withOperations(state, { phase: 'Succeeded' });

test('a fleet fails a cluster whose replicas were undone, but not one that was scaled since', () => {
  const sent = desired(1, 3);
  const applied = atRestWith(accepted(applying(rested, sent)));
  const undone = accepted(undo(applied, { target: { revision: 1, desired: rested.desired }, actor }, now + 1));
  const expected = { specification: specificationHash(sent), replicas: replicasOf(sent) };
  const verdicts = [applied, scaled(applied, pool, 1, now + 1), undone].map(
    (state) => judgeState(atRestWith(state), now, expected)?.action,
  );
  expect(verdicts).toEqual([undefined, undefined, 'failed']);
});

test("a folder's plan tells the clusters that have left it from those that were never in it", () => {
  const fleets = [
    { name: 'shop', phase: 'Succeeded', clusters: ['kept', 'removed', 'moved'] },
    { name: 'other', phase: 'Succeeded', clusters: ['moved', 'foreign'] },
  ] as const;
  const found = findLeftClusters({ fleet: 'shop', names: ['kept'], others: ['removed', 'moved', 'foreign', 'by-hand'] }, fleets);
  expect(found).toEqual({ removedClusters: ['removed'], otherClusters: ['by-hand'] });
});
