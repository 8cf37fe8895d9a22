// @ts-check
/**
 * Makes the manual's pictures of a real create: `slipway up`, then `node docs/pictures/make.mjs`.
 * It creates cluster `demo` of the installation that SLIPWAY_HOME names, looks at it meanwhile, and deletes it.
 */
import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { chromium } from 'playwright-core';
import { findBrowser } from '../../setup/browser.mjs';
import { screenHtml } from './terminal-screen.mjs';

const folder = fileURLToPath(new URL('.', import.meta.url));
const slipway = `${process.execPath} ${fileURLToPath(new URL('../../cli/bin.mjs', import.meta.url))}`;
const link = execFileSync('sh', ['-c', `${slipway} ui`], { encoding: 'utf8' }).trim();
const workflows = `${new URL(link).origin}/namespaces/default/workflows`;
const columns = ['Status', 'Workflow ID', 'Type', 'ClusterPhase', 'KubernetesVersion', 'ClusterHealthy', 'ClusterBlocked'];

const browser = await chromium.launch({
  executablePath: findBrowser() ?? '',
  args: ['--no-sandbox', '--disable-gpu', '--disable-background-networking', '--disable-component-update', '--disable-sync'],
});
const page = await browser.newPage({ viewport: { width: 1760, height: 1200 } });
await page.addInitScript(
  (shown) => localStorage.setItem('namespace-workflow-table-columns', shown),
  JSON.stringify({ default: columns.map((label) => ({ label })) }),
);

page.setDefaultTimeout(60_000);
// Loads the Web UI beforehand, so that it opens quickly during the create.
await page.goto(link);
await page.getByText('Saved Views').waitFor();

// script(1) gives the command a terminal.
const command = 'create cluster demo --control-plane-machine-count 1 --worker-machine-count 2';
const child = spawn('script', ['-qfec', `stty cols 100 rows 30; exec ${slipway} ${command}`, '/dev/null'], {
  stdio: ['ignore', 'pipe', 'inherit'],
});
let written = '';
child.stdout.setEncoding('utf8').on('data', (text) => (written += text));

/** @param {string} file */
async function lookAtCluster(file) {
  await page.goto(`${workflows}/cluster%2Fdemo`);
  await page.getByRole('tab', { name: 'User Metadata' }).click();
  const details = page.frameLocator("xpath=//*[normalize-space(text())='Current Details']/following::iframe[1]");
  await details.getByRole('heading', { name: /Machines/ }).waitFor();
  await takePart(file, 60, 1000);
}

/** @param {string} query @param {string} file */
async function lookAtList(query, file) {
  await page.goto(`${workflows}?query=${encodeURIComponent(query)}`);
  await page.getByRole('link', { name: 'cluster/demo', exact: true }).first().waitFor();
  await takePart(file, 60, 400);
}

/** @param {string} query @param {string} file */
async function lookAtStep(query, file) {
  await page.goto(`${workflows}?query=${encodeURIComponent(query)}`);
  await page
    .getByRole('link', { name: /\/init$/ })
    .first()
    .click();
  await page
    .getByText(/runKubeadm.*kubeadm init/)
    .first()
    .waitFor();
  const heading = await page.getByRole('heading', { name: 'Timeline' }).boundingBox();
  await takePart(file, (heading?.y ?? 0) - 16, 340);
}

/** Saves a screenshot of the page without the Web UI's side menu. @param {string} file @param {number} y @param {number} height */
async function takePart(file, y, height) {
  await page.screenshot({ path: join(folder, file), clip: { x: 256, y, width: 1504, height } });
}

/** @param {RegExp} shown on the terminal */
async function until(shown) {
  while (!shown.test(screenHtml(written).replace(/<[^>]*>/g, '')) && child.exitCode === null) await delay(50);
}

await Promise.all([
  until(/Bootstrapping: kubeadm join/).then(() => drawTerminal(screenHtml(written), 'live-tree.png')),
  until(/Bootstrapping: kubeadm init/).then(() => lookAtCluster('web-ui-cluster.png')),
]);
if (child.exitCode === null) await once(child, 'close');
await lookAtList('ClusterName="demo"', 'web-ui-list.png');
await lookAtStep('ClusterName="demo" AND WorkflowType="initControlPlane"', 'web-ui-step.png');
await drawTimeline('timeline.png');
await browser.close();
await once(spawn('sh', ['-c', `${slipway} delete cluster demo --yes`], { stdio: 'inherit' }), 'close');

/** @param {string} html @param {string} file */
async function drawTerminal(html, file) {
  const terminal = await browser.newPage({ deviceScaleFactor: 1.5 });
  await terminal.setContent(
    `<body style="margin:0;background:#1e1e1e"><pre id="t" style="display:inline-block;margin:0;padding:16px 20px;font:14px/1.35 'DejaVu Sans Mono',monospace;color:#e5e5e5">$ slipway ${command}\n${html}</pre>`,
  );
  await terminal.locator('#t').screenshot({ path: join(folder, file) });
  await terminal.close();
}

/** Saves a screenshot of `slipway history --timeline`. Adds a worker first, so that it shows two operations. @param {string} file */
async function drawTimeline(file) {
  execFileSync('sh', ['-c', `${slipway} scale md/demo-md-0 --replicas 3 --reason 'room for the batch jobs'`]);
  const timeline = await browser.newPage({ viewport: { width: 1280, height: 600 } });
  await timeline.setContent(execFileSync('sh', ['-c', `${slipway} history demo --timeline -`], { encoding: 'utf8' }));
  await timeline.screenshot({ path: join(folder, file), fullPage: true });
}
