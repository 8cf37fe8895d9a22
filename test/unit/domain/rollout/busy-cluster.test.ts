import { expect, test } from 'vitest';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { formatPath } from '../../../../api/validation/hidden.ts';
import { publishedBefore, wantedPublished } from '../../../../domain/rollout/published.ts';
import { outdatedControlPlanes, outdatedWorkers } from '../../../../domain/rollout/rollout-turn.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { unfinishedOperations } from '../../../../domain/state/operations-of.ts';
import { listFields, type FieldExample } from '../../api/support/field-examples.ts';
import { parseGoodFields } from '../../api/support/parse-good.ts';
import { bare, makeManifest } from '../../api/support/small-manifest.ts';
import { isFull } from '../../../how-many.ts';
import { happen, runningSteps, settle, type Happening } from './support/happenings.ts';
import { worldOf, type World } from './support/world.ts';
import { withPools, want } from './support/desired-changes.ts';
import { findDesired } from '../../../../domain/state/owner.ts';
import { applying } from '../support/commands.ts';

type Change = { readonly before: DesiredCluster; readonly after: DesiredCluster };

/** Returns a sample cluster's specification before and after one manifest field is changed. */
function changeOf(field: FieldExample): Change {
  const sizes = [
    { kind: 'KubeadmControlPlane', path: ['spec', 'replicas'], value: 3 },
    { kind: 'MachineDeployment', path: ['spec', 'replicas'], value: 2 },
  ];
  const [before, after] = [[], [field]].map((set) => parseGoodFields(makeManifest(bare(field.kind), ...sizes, ...set)).cluster);
  if (before === undefined || after === undefined) throw new Error('no cluster was read');
  const other = before.machineDeployments.map((deployment) => ({ ...deployment, name: 'demo-other' }));
  return {
    before: { ...before, machineDeployments: [...before.machineDeployments, ...other] },
    after: { ...after, machineDeployments: [...after.machineDeployments, ...other] },
  };
}

/** Operations that may be running when the test applies its changed manifest. Each test case uses one of them. */
const others: Readonly<Record<string, Happening>> = {
  'a control plane is replaced': { kind: 'replace', pick: 0 },
  'a worker is replaced': { kind: 'replace', pick: 3 },
  'a pool is scaled': want('one more', withPools({ replicas: 3 }, 'demo-other')),
};

/** Returns the parts of the specification that have not been applied to the cluster yet, such as "addons". */
function whatIsMissing(state: ClusterState): readonly string[] {
  const wanted = wantedPublished(state.desired, state.desired.controlPlane);
  const held = publishedBefore(state);
  return [
    ...(['config', 'addons', 'nodes', 'detector'] as const).filter((part) => (held[part] ?? 'none') !== wanted[part]),
    ...outdatedControlPlanes(state).keys(),
    ...state.desired.machineDeployments.flatMap((deployment) => [...outdatedWorkers(state, deployment).keys()]),
  ];
}

/**
 * Applies a changed manifest while another operation is running and has finished `stepsBefore` steps.
 * @returns the parts of the specification that were still not applied when the apply reported success
 */
function applyMeanwhile({ before, after }: Change, other: Happening, stepsBefore: number): readonly string[] | undefined {
  let world: World = settle(happen(worldOf(before), other));
  for (let count = 0; count < stepsBefore; count += 1) world = settle(happen(world, { kind: 'step', pick: 0 }));
  if (runningSteps(world).length === 0) return undefined;
  const { replicas = 0 } = findDesired(world.state.desired, { role: 'worker', name: 'demo-other' }) ?? {};
  const decision = applying(world.state, withPools({ replicas }, 'demo-other')(after), {}, world.now);
  // Ignores a manifest change that starts no operation, for example because the field is immutable.
  if (decision.action === 'refuse' || decision.answer.result !== 'started') return undefined;
  world = { ...world, state: decision.state };
  const operation = decision.answer.operationId;
  for (let count = 0; count < 400; count += 1) {
    world = settle(world);
    if (world.state.operations.find(({ id }) => id === operation)?.phase === 'Succeeded') return whatIsMissing(world.state);
    world = happen({ ...world, now: world.now + 10_000 }, { kind: 'step', pick: count });
  }
  throw new Error(`it never ends: ${JSON.stringify(unfinishedOperations(world.state))}`);
}

/** How many steps an earlier operation has finished when the test applies a changed manifest. Each number is tried. */
const stepsBefore = isFull ? [0, 1, 2, 3, 4, 5, 6] : [2];
const plain = listFields('honoured').slice(0, 1).map(changeOf);
const detector = plain.map(({ before }) => ({ before, after: { ...before, remediation: { problemDetector: { monitors: [] } } } }));
const changes = [
  ...listFields('honoured').map((field) => [`${field.kind} ${formatPath(field.path)}`, () => changeOf(field)] as const),
  ...detector.map((change) => ['RemediationPolicy spec.nodeProblemDetector', () => change] as const),
];

test.each(changes)('a change of the field %s is carried out completely, although another operation is running', (_name, read) => {
  const change = read();
  const lost = Object.entries(others)
    .slice(isFull ? 0 : 1)
    .flatMap(([name, other]) =>
      stepsBefore.flatMap((steps) => {
        const missing = applyMeanwhile(change, other, steps);
        return missing === undefined || missing.length === 0 ? [] : [`${name}, after ${steps} steps: ${missing.join(', ')}`];
      }),
    );
  expect(lost).toEqual([]);
});
