import { expect, test } from 'vitest';
import { readInside } from '../e2e/harness/docker.ts';
import { kubectlFor } from '../e2e/harness/kubectl.ts';
import { note } from '../e2e/harness/note.ts';
import { untilTrue } from '../e2e/harness/until.ts';
import { useInstallation } from '../e2e/harness/use-installation.ts';
import { getMachines } from '../e2e/harness/views.ts';

const installed = useInstallation('daily-use');

test('a short manifest makes a cluster whose pool is relabelled in place, and whose crashed API server is explained', async () => {
  const { succeed, run, clusterName } = installed();
  const cluster = clusterName('daily');
  const generate = ['generate', 'cluster', cluster, '--worker-machine-count', '0'];
  const manifest = (await succeed(generate)).replaceAll(/^( {8})# /gm, '$1');
  await succeed(['apply', '--yes', '-f', '-'], { stdin: manifest });
  const machines = await getMachines(installed(), cluster);
  const kubectl = await kubectlFor(installed(), cluster);
  await succeed(['apply', '--yes', '-f', '-'], {
    stdin: manifest.replace('workload: gpu', 'workload: ai').replace('value: gpu', 'value: ai'),
  });
  expect(await kubectl('get', 'nodes', '-l', 'workload=ai', '-o', 'jsonpath={.items[*].spec.taints[*].value}')).toBe('ai');
  expect((await getMachines(installed(), cluster)).map(({ name }) => name)).toEqual(machines.map(({ name }) => name));
  expect(await succeed(['plan', '-f', '-'], { stdin: await succeed(['get', 'manifest', cluster]) })).toContain('up to date');

  // Paused, so that no repair replaces the Machine meanwhile.
  await succeed(['pause', 'cluster', cluster]);
  const controlPlane = machines.find(({ role }) => role === 'control-plane')?.name ?? '';
  const edit = (script: string) => readInside(controlPlane, `sed -i '${script}' /etc/kubernetes/manifests/kube-apiserver.yaml`);
  await edit('s/--allow-privileged/--allow-privilegd/');
  const options = { timeoutMs: 180_000 };
  await untilTrue('status to fail', async () => (await run(['status'])).stdout.includes(`api/${cluster}`), options);
  expect(await succeed(['get', 'clusters'])).toContain('False (APIServerDown)');
  // The old API server takes half a minute to end.
  const isExplained = async () => (await succeed(['describe', cluster])).includes('unknown flag: --allow-privilegd');
  await untilTrue('the last lines of the API server', isExplained, options);
  expect(await succeed(['logs', controlPlane, '--unit', 'kube-apiserver'])).toContain('unknown flag');

  await edit('s/--allow-privilegd/--allow-privileged/');
  await untilTrue('the end of the outage', async () => / outage .* ended/.test(await succeed(['history'])), options);
  note(await succeed(['history']));
  await succeed(['delete', 'cluster', cluster, '--yes']);
});
