import { expect, test } from 'vitest';
import { ALLOW_DATA_LOSS_ANNOTATION, DELETION_PROTECTION_ANNOTATION, isProtected } from '../../../../api/annotations.ts';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { annotate } from '../../../../domain/commands/annotate.ts';
import { resume } from '../../../../domain/commands/resume.ts';
import { undo } from '../../../../domain/commands/undo.ts';
import { withEarlierTemplate } from '../../../../domain/commands/undo-template.ts';
import { keepProtection } from '../../../../domain/loss/keep-protection.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { mapOwners, ownersIn, type Owner } from '../../../../domain/state/owner.ts';
import { recovering, running } from '../recovery/recoveries.ts';
import { accepted, desired, now } from '../support/clusters.ts';
import { actor, applying } from '../support/commands.ts';
import { inPhase } from '../support/newest-operation.ts';

const saying = (value: string, manifest = desired(3, 2)): DesiredCluster => ({
  ...manifest,
  metadata: { labels: {}, annotations: { [DELETION_PROTECTION_ANNOTATION]: value } },
});
const protect = (state: ClusterState) =>
  accepted(annotate(state, { set: { [DELETION_PROTECTION_ANNOTATION]: 'true' }, remove: [], actor }, now));
const guarded = protect(running(3, 2));
const byManifest = accepted(applying(running(3, 2), saying('true', desired(5, 2))));

test.each<readonly [string, () => ClusterState]>([
  ['an apply of the unchanged manifest', () => accepted(applying(guarded, desired(3, 2)))],
  ['an apply of a manifest that has lost the line', () => accepted(applying(byManifest, desired(3, 3)))],
  ['an undo', () => accepted(undo(guarded, { target: { revision: 1, desired: desired(3, 1) }, actor }, now))],
  ['the abort of the apply that has set it', () => accepted(resume(inPhase(byManifest, 'Blocked'), { how: 'abort', actor }, now))],
  ['a recovery from an older backup', () => recovering(guarded)],
])('the deletion protection outlasts %s', (_case, act) => {
  expect(isProtected(act().desired.metadata)).toBe(true);
});

test('a manifest ends the protection by naming it, but not against a later `annotate`', () => {
  expect(isProtected(accepted(applying(byManifest, saying('false'))).desired.metadata)).toBe(false);
  const annotated = protect({ ...running(3, 2), desired: { ...running(3, 2).desired, metadata: saying('false').metadata } });
  expect(applying(annotated, saying('false'))).toMatchObject({ refusal: 'Conflict', reasons: [expect.stringContaining('--force')] });
});

test('an earlier specification gives up no volumes that the owner now wants', () => {
  const annotations = { [ALLOW_DATA_LOSS_ANNOTATION]: 'true' };
  const careless = mapOwners(desired(), (owner) => ({ ...owner, metadata: { labels: {}, annotations } }));
  expect(keepProtection(careless, desired()).machineDeployments[0]?.metadata?.annotations).toEqual({});
  expect(keepProtection(careless, careless)).toEqual(careless);
});

test.each<Owner | undefined>([undefined, ...ownersIn(desired())])('an undo of %j gives up no volumes by an earlier template', (owner) => {
  const machineMetadata = { labels: {}, annotations: { [ALLOW_DATA_LOSS_ANNOTATION]: 'true' } };
  const careless = mapOwners(desired(), (wanted) => ({ ...wanted, machineMetadata }));
  expect(withEarlierTemplate(desired(), careless, owner)).toEqual(desired());
  expect(withEarlierTemplate(careless, careless, owner)).toEqual(careless);
});
