import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { z } from 'zod';
import { knownReleases, newestRelease } from '../../api/kubernetes-releases.mjs';
import { askService } from '../e2e/harness/ask-service.ts';
import { expectSound } from '../e2e/harness/expect-sound.ts';
import type { Installation } from '../e2e/harness/installation.ts';
import { getNodes, kubectlFor, type Kubectl } from '../e2e/harness/kubectl.ts';
import { writeManifest, ofVersion } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { applyServedWorkload } from '../e2e/harness/served-workload.ts';
import { untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines } from '../e2e/harness/views.ts';

/** Kubernetes version of the oldest clusters that a release of Slipway has created. */
const from = knownReleases.find((release) => release.startsWith('v1.34.')) ?? '';
const onTheWay = knownReleases.slice(knownReleases.indexOf(from));
const installed = useInstallation('all-minors');

async function hasControlPlaneOf(version: string, installation: Installation, cluster: string): Promise<boolean> {
  return (await getMachines(installation, cluster)).some((machine) => machine.role === 'control-plane' && machine.version === version);
}

/**
 * Runs `kubectl logs` and `kubectl exec` for a Pod of the workload continuously, and counts the results by the version
 * of the API server that answered.
 */
function readLogs(kubectl: Kubectl): { readonly stop: () => Promise<ReadonlyMap<string, { ok: number; refused: string[] }>> } {
  const seen = new Map<string, { ok: number; refused: string[] }>();
  const state = { isStopped: false };
  const reading = (async () => {
    while (!state.isStopped) {
      const version = await kubectl('version', '-o', 'json').then(
        (text) => z.object({ serverVersion: z.object({ gitVersion: z.string() }) }).parse(JSON.parse(text)).serverVersion.gitVersion,
        () => undefined,
      );
      if (version !== undefined) {
        const counted = seen.get(version) ?? { ok: 0, refused: [] };
        seen.set(version, counted);
        try {
          await kubectl('logs', 'deployment/web', '--tail=1');
          await kubectl('exec', 'deployment/web', '--', '/probe', 'resolve', 'localhost');
          counted.ok += 1;
        } catch (error) {
          if (/Forbidden|forbidden/.test(String(error))) counted.refused.push(String(error).slice(0, 300));
        }
      }
      await new Promise((resolve) => setTimeout(resolve, 1000));
    }
    return seen;
  })();
  return {
    stop: () => {
      state.isStopped = true;
      return reading;
    },
  };
}

test(`a single apply upgrades a cluster from ${from} to ${newestRelease}, and a backup taken during the upgrade can be restored as a new cluster`, async () => {
  const installation = installed();
  const cluster = installation.clusterName('minors');
  const size = { cluster, controlPlanes: 1, workers: 2 };
  await installation.succeed(['apply', '-f', await writeManifest(installation, { ...size, spec: ofVersion(from) }), '--yes']);
  const kubectl = await kubectlFor(installation, cluster);
  const port = await applyServedWorkload(installation, kubectl);
  const client = askService({ kubeconfigFile: join(installation.home.root, `${cluster}.kubeconfig`), port, path: '/', timeoutMs: 5000 });
  const logs = readLogs(kubectl);
  onTestFinished(async () => {
    client.abort();
    await logs.stop();
  });

  const startedAt = performance.now();
  const upgraded = await writeManifest(installation, { ...size, spec: ofVersion(newestRelease) });
  const applied = installation.succeed(['apply', '-f', upgraded, '--yes']);
  const between = onTheWay.at(1) ?? '';
  const isBetween = async (): Promise<boolean> => (await getMachines(installation, cluster)).some(({ version }) => version === between);
  await untilTrue(`a Machine of ${between}`, isBetween, { everyMs: 1000 });
  await untilTrue(`no control plane of ${from}`, async () => !(await hasControlPlaneOf(from, installation, cluster)), { everyMs: 1000 });
  const backup = (await installation.succeed(['backup', 'create', `cluster/${cluster}`])).trim();
  await applied;
  note(`${from} → ${newestRelease}, 1 + 2: ${Math.round((performance.now() - startedAt) / 1000)} s`);
  const { requests, failed, longestGapMs } = await client.stop();
  note(`the Service: ${failed.length} of ${requests} requests failed, longest gap ${Math.round(longestGapMs)} ms`);
  expect(failed).toEqual([]);
  expect(requests).toBeGreaterThan(500);
  await expectSound(installation, cluster);
  expect((await getNodes(kubectl)).map(({ status }) => status.nodeInfo.kubeletVersion)).toEqual([
    newestRelease,
    newestRelease,
    newestRelease,
  ]);

  const answered = await logs.stop();
  for (const version of onTheWay) {
    expect(answered.get(version)?.ok, `kubectl logs and exec with an API server of ${version}`).toBeGreaterThan(0);
    expect(answered.get(version)?.refused).toEqual([]);
  }

  const clone = installation.clusterName('clone');
  await installation.succeed(['recover', `cluster/${clone}`, '--from', backup, '--allow-clone', '--yes']);
  const { kubectl: ofClone } = await expectSound(installation, clone);
  const restored = (await getNodes(ofClone)).map(({ status }) => status.nodeInfo.kubeletVersion);
  note(`restored from the backup: ${restored.join(', ')}`);
  expect(onTheWay.slice(1, -1)).toContain(restored[0]);
});
