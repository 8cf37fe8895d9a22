import { probeImage } from '../../../api/versions.mjs';
import type { Kubectl } from '../../e2e/harness/kubectl.ts';
import { getNodes } from '../../e2e/harness/kubectl.ts';

/** Starts a Pod on each Node, and returns the pairs of them that do not reach each other. */
export async function findCutOffPods(kubectl: Kubectl): Promise<readonly string[]> {
  const nodes = (await getNodes(kubectl)).map(({ metadata }) => metadata.name);
  for (const nodeName of nodes) {
    const overrides = JSON.stringify({ spec: { nodeName, terminationGracePeriodSeconds: 1, tolerations: [{ operator: 'Exists' }] } });
    await kubectl('run', nodeName, `--image=${probeImage}`, '--labels=app=traffic', `--overrides=${overrides}`);
  }
  await kubectl('wait', 'pods', '-l', 'app=traffic', '--for=condition=Ready', '--timeout=3m');
  const addresses = (await kubectl('get', 'pods', '-l', 'app=traffic', '-o', 'jsonpath={.items[*].status.podIP}')).split(' ');
  const tries = nodes.flatMap((from) =>
    addresses.map((to) =>
      kubectl('exec', from, '--', '/probe', 'fetch', `http://${to}:8080/`).then(
        () => [],
        () => [`${from} → ${to}`],
      ),
    ),
  );
  const cutOff = (await Promise.all(tries)).flat();
  await kubectl('delete', 'pods', '-l', 'app=traffic');
  return cutOff;
}
