import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { knownReleases, newestRelease } from '../../api/kubernetes-releases.mjs';
import { runCommand } from '../../setup/run-command.mjs';
import { toolPath } from '../../config/tool-paths.mjs';
import { expectSound } from '../e2e/harness/expect-sound.ts';
import { ofVersion, writeManifest } from '../e2e/harness/manifest.ts';
import { note } from '../e2e/harness/note.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { buildSuite } from './build-suite.ts';
import { withRegistry } from './registry.ts';

const installed = useInstallation('conformance');
/** Number of conformance tests that run at once. They wait most of the time, so there may be more than cores. */
const parallel = 8;

test.each([
  { kind: 'new', applied: [newestRelease] },
  { kind: 'upgraded', applied: [...knownReleases.filter((release) => release.startsWith('v1.34.')), newestRelease] },
])("the $kind cluster passes the parallel part of Kubernetes' conformance suite", async ({ kind, applied }) => {
  const suite = await buildSuite();
  const installation = installed();
  const cluster = installation.clusterName(kind);
  for (const version of applied) {
    await installation.succeed([
      'apply',
      '-f',
      await writeManifest(installation, { cluster, workers: 2, spec: ofVersion(version) }),
      '--yes',
    ]);
  }
  const { machines } = await expectSound(installation, cluster);

  await withRegistry({ suite, network: `slipway-${cluster}`, machines: machines.map(({ name }) => name) }, async () => {
    const log = fileURLToPath(new URL(`../../test-output/${cluster}.log`, import.meta.url));
    note(`the suite writes to ${log}`);
    const chosen = [`--procs=${parallel}`, '--no-color', '--silence-skips', '--label-filter=Conformance && !Serial'];
    const access = [`--kubeconfig=${join(installation.home.root, `${cluster}.kubeconfig`)}`, `--kubectl-path=${toolPath('kubectl')}`];
    const output = await runCommand(join(suite, 'bin/ginkgo'), [...chosen, join(suite, 'e2e.test'), '--', ...access], {
      log,
      timeoutMs: 60 * 60_000,
    });
    const [totals = '', passed] = /(\d+) Passed \| 0 Failed/.exec(output) ?? [];
    note(`${kind} cluster: ${totals}`);
    expect(Number(passed)).toBeGreaterThan(400);
  });
  await installation.succeed(['delete', 'cluster', cluster, '--yes']);
});
