import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { currentOperation } from '../../../../domain/state/cluster-state.ts';
import { publishedBefore, wantedPublished } from '../../../../domain/rollout/published.ts';
import { resolveAmounts } from '../../../../domain/state/resolve-amount.ts';
import { outdatedControlPlanes, outdatedWorkers } from '../../../../domain/rollout/rollout-turn.ts';
import { etcdMinorOf, membersTooOld } from '../../../../domain/version/etcd-upgrade.ts';
import { finish, happen, mayHappen, settle, type Happening, type Look } from './support/happenings.ts';
import { ofEachLook } from './support/rules.ts';
import {
  want,
  clusterOf,
  clusters,
  controlPlane,
  happenings,
  image,
  upgraded,
  withControlPlane,
  withPools,
  type ClusterOptions,
} from './support/desired-changes.ts';
import { factsOf, isAvailable, worldOf, type World } from './support/world.ts';
import { howMany, isFull } from '../../../how-many.ts';
import { testRules } from '../support/properties.ts';

/** Property tests of rollouts: for any sequence of failures and manifest changes, the invariants hold and the rollout ends. */

/** Seed of the random event sequences: fixed in normal runs, new in full runs. SLIPWAY_TEST_SEED repeats a run. */
const seed = Number(process.env['SLIPWAY_TEST_SEED'] ?? (isFull ? Date.now() % 2 ** 31 : 20_261_121));
const runs = { numRuns: howMany(20, 2000), seed };

function play(cluster: ClusterOptions, events: readonly Happening[], onLook: (done: Look) => void = () => undefined, etcd?: string): World {
  return events
    .filter((event) => event.kind !== 'approve')
    .reduce((world, event) => (mayHappen(world, event) ? settle(happen(world, event), onLook) : world), worldOf(clusterOf(cluster), etcd));
}

/** True if the cluster matches its specification and has no surplus Machines. */
function isWhole({ state }: World): boolean {
  const { controlPlane: own, machineDeployments } = state.desired;
  const wanted = wantedPublished(state.desired, own);
  const held = publishedBefore(state);
  return (
    currentOperation(state)?.phase === 'Succeeded' &&
    outdatedControlPlanes(state).size === 0 &&
    machineDeployments.every((deployment) => outdatedWorkers(state, deployment).size === 0) &&
    [own, ...machineDeployments].every(({ name, replicas }) => state.machines.filter(({ owner }) => owner === name).length === replicas) &&
    state.machines.every(({ phase, deletion }) => phase === 'Running' && deletion === undefined) &&
    held.config === wanted.config &&
    held.addons === wanted.addons &&
    held.nodes === wanted.nodes
  );
}

const itEnds = 'once failures and pauses stop, every rollout ends with all Machines matching the current specification';

/** Returns the names of the invariants that are broken after any pass of the workflow's loop, or after the last event. */
function findBroken(cluster: ClusterOptions, events: readonly Happening[], luck: number): ReadonlySet<string> {
  const broken = new Set<string>();
  const onLook = (done: Look): void => {
    for (const [name, holds] of Object.entries(ofEachLook)) if (!holds(done)) broken.add(name);
  };
  if (!isWhole(finish(play(cluster, events, onLook), luck, onLook))) broken.add(itEnds);
  return broken;
}

describe('in random rollouts, after each reconciliation', () => {
  testRules(
    [...Object.keys(ofEachLook), itEnds],
    fc.tuple(clusters, happenings, fc.nat({ max: 99 })),
    (story) => findBroken(...story),
    runs,
  );
});

/** Filters out events that give the control plane a custom image, which Slipway would refuse because its etcd version is unknown. */
const isPlain = (event: Happening): boolean =>
  event.kind !== 'want' || !event.what.startsWith('image') || !event.what.endsWith(controlPlane);

const scaleTo = (replicas: number): Happening => want(`${replicas} of demo-md-0`, withPools({ replicas }, 'demo-md-0'));
const imageA = (name: string): Happening => ({ kind: 'want', what: `image a of ${name}`, desired: withPools(image('a'), name) });
const ends = (...picks: readonly number[]): readonly Happening[] => picks.map((pick) => ({ kind: 'step', pick }));

const endsWhole = (cluster: ClusterOptions, ...events: readonly Happening[]) => isWhole(finish(play(cluster, events), 0));
const upgrade = want('upgrade', upgraded);

describe('regressions that random rollouts have found', () => {
  const empty = { replicas: 0, maxSurge: 0, maxUnavailable: 0, minReadySeconds: 0 };
  const newImage = want('image a of the control plane', withControlPlane(image('a')));

  test("a rollout finishes even if the template changes after a worker Machine's join has failed (seed 777000777)", () => {
    const cluster = { controlPlanes: 1, pools: [{ ...empty, minReadySeconds: 30 }, empty], surge: 0 } as const;
    const untilFailure = [scaleTo(3), ...ends(0, 0, 4), imageA('demo-md-0'), { kind: 'blocked', pick: 10 }] as const;
    expect(endsWhole(cluster, ...untilFailure, ...ends(0, 0), imageA('demo-md-1'), { kind: 'retry' }, ...ends(0))).toBe(true);
  });

  test("a rollout finishes if the template changes after a step of a control plane's replacement has failed (seed 1259088311)", () => {
    const cluster = { controlPlanes: 3, pools: [{ ...empty, replicas: 1 }], surge: 1 } as const;
    expect(endsWhole(cluster, { kind: 'replace', pick: 0 }, ...ends(0, 0, 0), { kind: 'blocked', pick: 0 }, newImage)).toBe(true);
  });

  test('a half-joined control plane is replaced if an upgrade has uploaded its configuration and was cancelled (seed 1674468409)', () => {
    const cluster = { controlPlanes: 3, pools: [empty], surge: 0 } as const;
    const halfJoined = [{ kind: 'replace', pick: 0 }, ...ends(0, 0, 0), { kind: 'blocked', pick: 0 }] as const;
    const events = [...halfJoined, upgrade, ...ends(0), { kind: 'cancel', pick: 0 }, { kind: 'retry' }, ...ends(0, 0)] as const;
    expect([...findBroken(cluster, events, 0)]).toEqual([]);
  });

  test('a cancelled upgrade can still finish after a Machine replacement, a pause and an image change (seed 534454540)', () => {
    const cluster = { controlPlanes: 1, pools: [{ ...empty, replicas: 1 }], surge: 0 } as const;
    const resumed = [upgrade, { kind: 'cancel', pick: 0 }, { kind: 'replace', pick: 1 }] as const;
    expect(endsWhole(cluster, ...resumed, { kind: 'pause', owner: controlPlane }, newImage, ...ends(0, 0, 0, 0, 0))).toBe(true);
  });
});

describe('a control plane whose etcd is too old for the next version', () => {
  test('if etcd is too old for an upgrade, the control plane always gets a newer etcd 3.5 before the new Kubernetes version', async () => {
    const check = fc.property(
      clusters,
      happenings,
      fc.nat({ max: 99 }),
      fc.constantFrom('3.5.9', '3.5.21', '3.5.25'),
      (cluster, events, luck, etcd) => {
        const broken: string[] = [];
        const onLook = ({ plan, before }: Look): void => {
          const members = factsOf(before).etcd;
          const tooOld = members.known ? membersTooOld(members.value, 6).map(({ name }) => name) : [];
          const joining = plan.start.flatMap(({ kind, machine }) =>
            before.state.machines.filter(({ name }) => kind === 'JoinControlPlane' && name === machine),
          );
          const isNew = joining.some(({ name, version }) => etcdMinorOf({ version }) === 6 && before.nodes[name] === undefined);
          if (isNew && tooOld.length > 0) broken.push(`${joining[0]?.name} joins ${tooOld.join(', ')}`);
        };
        const world = finish(play(cluster, [upgrade, ...events.filter(isPlain)], onLook, etcd), luck, onLook);
        return broken.length === 0 && isWhole(world);
      },
    );
    await expect(fc.assert(check, { ...runs, numRuns: howMany(8, 750) })).resolves.toBeUndefined();
  });
});

describe('a template whose Nodes never become Ready', () => {
  const picks = fc.array(fc.record({ kind: fc.constant('step' as const), pick: fc.nat({ max: 20 }) }), {
    minLength: 30,
    maxLength: 60,
    size: 'max',
  });
  const bad: Happening = { kind: 'want', what: 'image bad', desired: withPools(image('bad')) };

  test('a template whose Nodes never become Ready reaches at most one Machine of each pool, and an undo restores the cluster', async () => {
    const check = fc.property(clusters, picks, fc.nat({ max: 99 }), (cluster, steps, luck) => {
      const start: World = { ...worldOf(clusterOf(cluster)), badImages: ['bad'] };
      const stuck = [bad, ...steps].reduce((world, event) => settle(happen(world, event)), start);
      const isContained = start.state.desired.machineDeployments.every(({ name, replicas, rollout = {} }) => {
        const machines = stuck.state.machines.filter(({ owner }) => owner === name);
        const made = machines.filter(({ infrastructure }) => infrastructure.customImage === 'bad').length;
        const available = machines.filter((machine) => isAvailable(stuck, machine)).length;
        return made <= 1 && available >= replicas - Math.min(1, resolveAmounts(replicas, rollout).maxUnavailable);
      });
      const undone = finish(settle(happen(stuck, { kind: 'undo' })), luck);
      return (
        isContained && isWhole(undone) && undone.state.machines.every(({ infrastructure }) => infrastructure.customImage === undefined)
      );
    });
    await expect(fc.assert(check, runs)).resolves.toBeUndefined();
  });
});
