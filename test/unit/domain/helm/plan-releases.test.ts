import { expect, test } from 'vitest';
import type { HelmRelease } from '../../../../api/helm-release.ts';
import { keepWhatFits } from '../../../../domain/backup/keep-what-fits.ts';
import { planReleases } from '../../../../domain/helm/plan-releases.ts';
import { forgetReleaseHashes } from '../../../../domain/helm/record-releases.ts';
import { applyReport } from '../../../../domain/progress/apply-report.ts';
import { recordStarted } from '../../../../domain/progress/record-started.ts';
import { stepsToStop } from '../../../../domain/progress/steps-to-stop.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { StepOutcome } from '../../../../domain/state/step.ts';
import { clusterWith, desired, machinesIn, now, accepted } from '../support/clusters.ts';
import { applying } from '../support/commands.ts';
import { recordWindows } from '../../../../domain/plan/decide-windows.ts';
import { starts } from '../support/steps.ts';
import { wholeCluster } from '../rollout/support/rolling.ts';

const release = (name: string, digest = 'a', more: Partial<HelmRelease> = {}): HelmRelease => ({
  name,
  releaseName: name,
  namespace: 'ns',
  repoURL: 'https://charts.example.com',
  chartName: name,
  options: {},
  fetched: { version: '1.0.0', digest, bytes: 1, archive: { ref: digest }, valuesFingerprint: '' },
  ...more,
});
const running = clusterWith(machinesIn({ 'cp-1': 'Running', 'w-1': 'Running' }));
const wanting = (state: ClusterState, ...helmReleases: readonly HelmRelease[]): ClusterState => ({
  ...state,
  desired: { ...state.desired, helmReleases },
});
const plan = (state: ClusterState) => state.operations.flatMap((operation) => planReleases(state, operation).start);

function runNext(state: ClusterState, outcome: StepOutcome): ClusterState {
  const started = plan(state).reduce((before, step) => recordStarted(before, step, now), state);
  const { id: stepId = '', generation = 0 } = started.steps.at(-1) ?? {};
  return applyReport(started, { stepId, generation, outcome, phases: [] }, now);
}

/** Runs steps until none is left. Returns them, and the state afterwards. */
function settle(state: ClusterState): { readonly steps: readonly string[]; readonly state: ClusterState } {
  const steps = plan(state).map(({ kind, release: key }) => `${kind} ${key}`);
  if (steps.length === 0) return { steps, state };
  const rest = settle(runNext(state, { kind: 'done' }));
  return { ...rest, steps: [...steps, ...rest.steps] };
}

const installed = settle(wanting(running, release('a'), release('b'), release('c'))).state;

test('releases are uninstalled first and in the opposite order; only changed ones are installed again', () => {
  expect(settle(wanting(installed, release('b'), release('d'))).steps).toEqual([
    'UninstallRelease ns/c',
    'UninstallRelease ns/a',
    'InstallRelease ns/d',
  ]);
  expect(settle(wanting(installed, release('a'), release('b', 'new'), release('c'))).steps).toEqual(['InstallRelease ns/b']);
  expect(settle(forgetReleaseHashes(installed)).steps).toHaveLength(3);
});

test('only the network is installed before the new Nodes are Ready', () => {
  const joining = clusterWith(machinesIn({ 'cp-1': 'Joined', 'w-1': 'Provisioned' }));
  expect(settle(wanting(joining, release('net', 'a', { network: true }), release('a'))).steps).toEqual(['InstallRelease ns/net']);
});

test('a cloud controller is installed before the new Nodes are Ready, and beside the last chart of the network', () => {
  const joining = clusterWith(machinesIn({ 'cp-1': 'Joined' }));
  const networks = ['crds', 'net'].map((name) => release(name, 'a', { network: true }));
  const cloud = release('cloud', 'a', { cloudController: true });
  const started = (...releases: readonly HelmRelease[]) => plan(wanting(joining, ...releases, release('a'))).map((step) => step.release);
  expect([started(...networks, cloud), started(...networks.slice(1), cloud), started(cloud)]).toEqual([
    ['ns/crds'],
    ['ns/net', 'ns/cloud'],
    ['ns/cloud'],
  ]);
});

const abortedAfter = (...releases: readonly HelmRelease[]) => ({
  ...runNext(wanting(installed, ...releases), { kind: 'cancelled' }),
  desired: installed.desired,
});

test('after a step that did not finish, the earlier manifest installs the earlier chart again, or uninstalls the new release', () => {
  expect(settle(abortedAfter(release('a', 'bad'), release('b'), release('c'))).steps).toEqual(['InstallRelease ns/a']);
  expect(settle(abortedAfter(release('a'), release('b'), release('c'), release('d'))).steps).toEqual(['UninstallRelease ns/d']);
  expect(settle(abortedAfter(release('a'), release('b'))).steps).toEqual(['InstallRelease ns/c']);
});

const once = (digest: string) => release('a', digest, { reconcileStrategy: 'InstallOnce' });

test('a release with InstallOnce is neither upgraded nor uninstalled', () => {
  const { state } = settle(wanting(running, once('a')));
  expect([plan(wanting(state, once('new'))), plan(wanting(state))]).toEqual([[], []]);
});

test('a running install holds up other releases, and is stopped when the manifest corrects it', () => {
  const wanted = wanting(running, release('a'), release('b'));
  const started = plan(wanted).reduce((before, step) => recordStarted(before, step, now), wanted);
  expect([plan(started), stepsToStop(started)]).toEqual([[], []]);
  expect(stepsToStop(wanting(started, release('a', 'new')))).toMatchObject([{ id: 'cluster/demo/helm/ns/a/install' }]);
});

const withChart = (digest: string) => ({ ...desired(), helmReleases: [release('a', digest)] });

test('a backup holds the charts of its revisions, and leaves out the oldest revisions when they no longer fit', () => {
  const revisions = ['one', 'two', 'three'].map((digest, index) => ({ revision: index + 1, desired: withChart(digest) }));
  const keep = (mebibytes: number) => {
    const text = 'x'.repeat(mebibytes * 2 ** 20);
    const kept = keepWhatFits(withChart('three'), revisions, { one: text, two: text, three: text, refused: text });
    return [kept.revisions.map(({ revision }) => revision), Object.keys(kept.delivered)];
  };
  expect(keep(1)).toEqual([
    [1, 2, 3],
    ['three', 'two', 'one'],
  ]);
  expect(keep(20)).toEqual([
    [2, 3],
    ['three', 'two'],
  ]);
});

test('a chart waits for a maintenance window, unless a recovery needs it', () => {
  const [whole, maintenanceSchedule] = [wholeCluster(1, 1), { blackouts: [{ from: '1970-01-01', to: '2999-01-01' }] }];
  const state = accepted(applying(whole, { ...whole.desired, maintenanceSchedule, helmReleases: [release('a')] }));
  const backup = { id: 'b', createdAt: now, kubernetesVersion: 'v1.34.4' };
  const recovered: ClusterState = { ...state, recovery: { backup, acceptedAt: now, lost: [], restored: true } };
  expect([state, recovered].map((each) => starts(recordWindows(each, now)))).toEqual([[], ['InstallRelease']]);
  expect(starts(state)).toEqual(['InstallRelease']);
});
