import { existsSync, mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Command } from 'commander';
import { localHome } from '../../client/local/home.ts';
import { readRecord } from '../../client/local/process-record.ts';
import { shellWord } from '../../client/shell-word.ts';
import { fetchCluster } from '../../client/temporal/clusters.ts';
import { toolPath } from '../../config/tool-paths.mjs';
import { currentOperation } from '../../domain/state/cluster-state.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { createCluster } from '../change/apply-cluster.ts';
import { parseOrExplain, readManifests } from '../change/manifest-input.ts';
import { createKubectl } from '../demo/kubectl.ts';
import { proveNetwork, type NetworkProof } from '../demo/prove-network.ts';
import { runSimulatedDemo, simulatedCluster } from '../demo/simulated-demo.ts';
import { addApplyFlags, type ApplyFlags } from '../flags.ts';
import { listViews } from '../get/list-views.ts';
import { fetchKubeconfig } from '../kubeconfig/get-kubeconfig.ts';
import { writePrivateFile } from '../kubeconfig/private-file.ts';
import { renderNext } from '../render/next.ts';
import { renderTimings } from '../render/timings.ts';
import { colorsFor, currentVerbosity, isLiveTerminal, setVerbosity, writeData, writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';
import { bringUp } from './up.ts';
import { describeWebUi } from '../local/web-ui.ts';
import { SetupError } from '../../client/errors.ts';
import { isCheckout } from '../../config/checkout.mjs';
import { runSetup } from '../local/run-setup.ts';

const examples = fileURLToPath(new URL('../../examples/', import.meta.url));

export function register(command: Command): void {
  addApplyFlags(command)
    .description(
      'Starts what is missing, creates the cluster of examples/demo.yaml, deploys a small workload on it that tests its\n' +
        'network, and leaves everything running. Can be run again.',
    )
    .option('--simulated', 'without Docker: create a simulated cluster, stop a Machine, show its remediation, and upgrade')
    .action(async (given: ApplyFlags & { readonly simulated?: true }) => {
      const { detach: _, simulated, ...flags } = given;
      await (simulated === true ? showSimulated(flags) : showReal(flags));
    });
}

async function showReal(flags: ApplyFlags): Promise<void> {
  // In a checkout, `npm run demo` has run set-up, which installs this command's packages too.
  if (!isCheckout && (await runSetup(['--for-demo'], 'stderr')) !== 0) {
    throw new SetupError({ what: "the demo's images are missing", next: ['follow the advice above, then run: slipway demo'] });
  }
  const { hasOwnServer } = await bringUp({}, { mayCompile: false });
  const [{ cluster: desired }] = (await parseOrExplain(await readManifests({ paths: [join(examples, 'demo.yaml')] }))).manifests;
  const applied = await createCluster(desired, flags);
  if (applied.result === 'unchanged') await tellTimings(desired.name);
  const kubeconfig = await storeKubeconfig(desired.name);
  const kubectl = createKubectl(kubeconfig);
  writeStory('deploying examples/demo-workload.yaml: two Pods on two machines, and a Service');
  tellProof(await proveNetwork(kubectl, join(examples, 'demo-workload.yaml')));
  writeStory('');
  writeData(await kubectl(['get', 'nodes', '-o', 'wide']));
  tellNext(desired.name, hasOwnServer ? ownWebUi() : undefined, [
    'slipway get clusters -o wide',
    `${shellWord(toolPath('kubectl'))} --kubeconfig ${shellWord(kubeconfig)} get pods -A -o wide`,
  ]);
}

async function showSimulated(flags: ApplyFlags): Promise<void> {
  if (currentVerbosity() === 'normal' && flags.output !== 'wide' && !isLiveTerminal(process.stderr)) setVerbosity('brief');
  const { hasOwnServer } = await bringUp({ simulator: true }, { usesDocker: false, mayCompile: false });
  await runSimulatedDemo(join(examples, 'in-memory.yaml'), flags);
  writeStory('');
  await listViews({ kind: 'operation', names: [], cluster: simulatedCluster, format: { output: 'table', headers: true } });
  const page = `/namespaces/default/workflows/${encodeURIComponent(clusterWorkflowId(simulatedCluster))}`;
  tellNext(simulatedCluster, hasOwnServer ? ownWebUi(page) : undefined, [
    `slipway history cluster ${simulatedCluster}`,
    'slipway get remediations',
  ]);
}

async function tellTimings(cluster: string): Promise<void> {
  const state = await withTemporal((session) => fetchCluster(session, cluster));
  const operation = currentOperation(state);
  if (operation !== undefined) writeStory(`\n${renderTimings({ operation, steps: state.steps, now: Date.now() })}`);
}

/** Keeps the kubeconfig of an earlier demo while it works, because each new one adds a ClusterRoleBinding. */
async function storeKubeconfig(cluster: string): Promise<string> {
  const directory = join(localHome().root, 'kubeconfig');
  mkdirSync(directory, { recursive: true, mode: 0o700 });
  const path = join(directory, cluster);
  const works = existsSync(path) && (await createKubectl(path)(['auth', 'can-i', '*', '*'], 5_000).catch(() => 'no')).startsWith('yes');
  if (works) return path;
  writePrivateFile(path, await withTemporal((session) => fetchKubeconfig(session, cluster, 'slipway demo')));
  return path;
}

function tellProof({ service, requests, from, answeredBy }: NetworkProof): void {
  const check = colorsFor(process.stderr).green('✓');
  writeStory(`${check} cluster DNS: Pod ${from.pod} on ${from.node} found ${service}`);
  writeStory(`${check} Pod-to-Pod traffic across machines: ${answeredBy.join(' and ')} answered it, after ${requests} requests`);
}

function ownWebUi(page?: string): string {
  return describeWebUi(localHome(), readRecord(localHome(), 'temporal')?.webUi ?? '', page);
}

function tellNext(cluster: string, webUi: string | undefined, more: readonly string[]): void {
  writeStory(`\nEverything is left running.  Web UI: ${webUi ?? 'use the Web UI of your own Temporal server'}`);
  writeStory(renderNext([`slipway describe cluster ${cluster}`, ...more, `slipway delete cluster ${cluster}`, 'slipway down']));
}
