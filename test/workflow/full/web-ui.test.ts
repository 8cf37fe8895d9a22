import { ApplicationFailure } from '@temporalio/activity';
import type { FrameLocator } from 'playwright-core';
import { afterAll, beforeAll, expect, inject, test } from 'vitest';
import { currentActor } from '../../../client/actor.ts';
import { useBrowser } from '../browser/use-browser.ts';
import { webUi, type WebUi } from '../browser/web-ui.ts';
import { countCalls, desiredCluster, isBlocked, withWorkers } from '../cluster-fixture.ts';
import { createFakeWorld } from '../fake-activities.ts';
import { sessionOf } from '../temporal.ts';
import { runWorkflow } from '../../../client/temporal/run-workflow.ts';
import { useClusters } from '../use-clusters.ts';

/** Reads from a real browser's page what a person sees of clusters in Temporal's Web UI. */

const { env, apply, send, until, untilEnded } = useClusters({ isShared: true });
const page = useBrowser();
const world = createFakeWorld();
const over = Promise.withResolvers<undefined>();
let working: Promise<unknown>;
const ui = (): WebUi => webUi({ page: page(), address: inject('temporal').webUi, namespace: env().client.options.namespace });

const complaint =
  'kubeadm init: exit status 1\n[ERROR Port-10250]: <b>port</b> `10250` is in use\n/var/lib/kubelet/pods/0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef';

/** Returns by how many pixels a panel's text is cut off at the right. */
const overflowOf = (frame: FrameLocator): Promise<number> =>
  frame
    .locator('html')
    .evaluate((html) => Math.max(...[html, ...html.querySelectorAll('main, pre')].map((box) => box.scrollWidth - box.clientWidth)));

/** Creates three clusters: one that is running and has received a request, one that is Blocked, and one that is still provisioning. */
beforeAll(async () => {
  working = withWorkers(env(), world, () => over.promise);
  world.failing.set('runKubeadm', ({ machine }) =>
    machine?.startsWith('stuck-') === true
      ? ApplicationFailure.create({ nonRetryable: true, type: 'KubeadmFailedError', message: complaint, details: [{ attempt: 1 }] })
      : undefined,
  );
  await apply(desiredCluster('demo', 1, 1));
  await apply(desiredCluster('stuck', 1, 1));
  await untilEnded('demo');
  await until('stuck', isBlocked);
  world.hanging.add('waitForSsh');
  const before = countCalls(world, 'waitForSsh');
  await apply(desiredCluster('busy', 1, 1));
  await until('busy', () => countCalls(world, 'waitForSsh') === before + 2);
  await runWorkflow(sessionOf(env()), { type: 'readHistory', idPrefix: 'cluster/demo/history', input: { name: 'demo', limit: 1 } });
});
afterAll(async () => {
  over.resolve(undefined);
  await working;
});

test("one filter in Temporal's Web UI lists a cluster with its state and its steps, but no read-only request", async () => {
  const rows = await ui().list('ClusterName="demo"', 3);
  const entity = {
    Type: 'clusterWorkflow',
    ClusterPhase: 'Provisioned',
    KubernetesVersion: 'v1.34.4',
    ClusterHealthy: 'TRUE',
    ClusterBlocked: 'FALSE',
  };
  expect(rows.get('cluster/demo')).toMatchObject(entity);
  const types = [...rows.values()].map((row) => row['Type'] ?? '').toSorted();
  expect(types).toEqual(['clusterWorkflow', 'initControlPlane', 'joinMachine']);
  expect([...rows.keys()].every((id) => id === 'cluster/demo' || id.startsWith('cluster/demo/'))).toBe(true);
  expect([...rows.values()].every((row) => row['ClusterName'] === 'demo')).toBe(true);
});

test('a Blocked cluster is found by its search attribute, and shows where and why it is Blocked and how to resume it', async () => {
  const rows = await ui().list('ClusterBlocked=true', 1);
  expect([...rows.keys()]).toEqual(['cluster/stuck']);
  expect(rows.get('cluster/stuck')).toMatchObject({ ClusterPhase: 'Provisioning', ClusterHealthy: 'FALSE', ClusterBlocked: 'TRUE' });
  await ui().open('cluster/stuck', 'user-metadata');
  const details = ui().metadata('Current Details');
  await details.getByRole('heading', { name: 'Blocked' }).waitFor();
  expect(await details.getByText(/^At cluster\/stuck\/machine\/.*init/).innerText()).toMatch(
    /: kubeadm init \(attempt 3 of 3\)\. KubeadmFailedError, attempt 3:$/,
  );
  const shown = (await details.locator('code').allInnerTexts()).join('\n').replaceAll('\u200B', '');
  expect(shown).toContain(complaint);
  expect(shown).toContain('slipway resume cluster stuck --retry');
  expect(await overflowOf(details)).toBe(0);
  expect(await details.locator('body').innerText()).not.toMatch(/&\w+;/);
  const step = details.getByRole('link', { name: /^cluster\/stuck\/machine\/.*\/init$/ });
  const [stepPage] = await Promise.all([page().waitForEvent('popup'), step.click()]);
  await stepPage.getByRole('heading', { name: await step.innerText() }).waitFor();
});

test('the step that failed is listed as Failed, and its page has the attempts that the history has', async () => {
  const rows = await ui().list('ClusterName="stuck" AND ExecutionStatus="Failed"', 1);
  expect([...rows.values()]).toMatchObject([{ Type: 'initControlPlane' }]);
  await ui().open([...rows.keys()].join(''), 'user-metadata');
  const [details, { steps }] = [ui().metadata('Current Details'), await until('stuck', isBlocked)];
  await details.getByRole('heading', { name: `Blocked at attempt ${steps.find(({ state }) => state === 'Blocked')?.attempts}` }).waitFor();
  const [phase, began] = await Promise.all(['phase', 'began'].map((name) => details.getByRole('columnheader', { name }).boundingBox()));
  expect((began?.x ?? 0) - (phase?.x ?? 0) - (phase?.width ?? 0)).toBeGreaterThan(8);
  expect(await overflowOf(details)).toBe(0);
});

test("a cluster's page in Temporal's Web UI shows its operation, who started it, and each Machine", async () => {
  await ui().open('cluster/demo', 'user-metadata');
  const details = ui().metadata('Current Details');
  await details.getByRole('heading', { name: 'demo: Provisioned' }).waitFor();
  expect(await details.getByText('demo-create-1').innerText()).toContain('Succeeded');
  expect(await details.locator('body').innerText()).toContain('Asked for by tester');
  const { machines } = await until('demo', () => true);
  const rows = await details.getByRole('listitem').allInnerTexts();
  for (const { name, role, address: ip } of machines) {
    const row = rows.find((text) => text.startsWith(name)) ?? '';
    for (const fact of [role, 'Running', ip]) expect(row).toContain(fact);
  }
});

test("a cluster's page in Temporal's Web UI shows which steps are running, and why", async () => {
  await ui().open('cluster/busy', 'user-metadata');
  const steps = ui().metadata('Current Details').getByRole('listitem').filter({ hasText: 'because' });
  await steps.first().waitFor();
  const texts = await steps.allInnerTexts();
  expect(texts).toHaveLength(2);
  for (const text of texts) expect(text).toMatch(/^machine\/busy-.*\/provision since .*Z, because Machines are provisioned side by side$/);
});

test("a step's page in Temporal's Web UI names its activities by Machine and purpose, and shows its phases", async () => {
  const [id = ''] = (await ui().list('ClusterName="demo" AND WorkflowType="initControlPlane"', 1)).keys();
  const machine = id.split('/')[3] ?? '';
  await ui().open(id);
  for (const phase of ['load balancer backend', 'kubeadm init', 'API server']) {
    await page().getByText(`${machine}: ${phase}`).first().waitFor();
  }
  await ui().open(id, 'user-metadata');
  await ui()
    .metadata('Summary')
    .getByText(`${machine}: init control plane, because the first control-plane Machine starts the cluster`)
    .waitFor();
  await ui().metadata('Details').getByText('For operation demo-create-1 (create), asked for by tester').waitFor();
  await ui().metadata('Current Details').getByRole('heading', { name: 'Done' }).waitFor();
  const phases = await ui().metadata('Current Details').getByRole('row').allInnerTexts();
  expect(phases.find((row) => row.startsWith('kubeadm init'))).toMatch(/ s\s+done$/);
});

test("the page of a CLI request in Temporal's Web UI shows who sent it", async () => {
  const [workflowId = ''] = (await ui().list('TemporalNamespaceDivision="requests"', 1)).keys();
  // The list's link names the run. The Web UI answers 404 for the ID of a request alone.
  await page().getByRole('link', { name: workflowId }).first().click();
  await page().getByRole('tab', { name: 'User Metadata' }).click();
  const summary = ui().metadata('Summary').getByText('demo: history');
  await summary.waitFor();
  expect(await summary.innerText()).toBe(`demo: history, asked for by ${currentActor()}`);
});

test("after a repair, the cluster's page says what was done and links to the step", async () => {
  const machine = (await until('demo', () => true)).machines.find(({ role }) => role === 'worker')?.name ?? '';
  await send('demo', 'remediate', { machine, action: 'restart' });
  await untilEnded('demo');
  await ui().open('cluster/demo', 'user-metadata');
  await ui().metadata('Current Details').getByText(`${machine}: Recovered. Tried: restart`).waitFor();
  await ui()
    .metadata('Current Details')
    .getByRole('link', { name: `machine/${machine}/repair` })
    .waitFor();
  await ui().open(`cluster/demo/machine/${machine}/repair`, 'user-metadata');
  expect(await ui().metadata('Current Details').getByRole('heading').innerText()).toMatch(/^Done: restarted/);
});
