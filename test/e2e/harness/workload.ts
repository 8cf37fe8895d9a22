import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { z } from 'zod';
import { versions } from '../../../node-image/versions.mjs';
import type { Installation } from './installation.ts';
import type { Kubectl } from './kubectl.ts';
import { until } from './until.ts';

/** Every Machine's image contains this image, so that nothing is pulled. */
const template = (app: string) => ({
  metadata: { labels: { app } },
  spec: {
    terminationGracePeriodSeconds: 1,
    containers: [{ name: 'probe', image: `slipway.dev/probe:${versions.probe}`, imagePullPolicy: 'IfNotPresent' }],
  },
});

const one = (app: string) => ({ replicas: 1, selector: { matchLabels: { app } }, template: template(app) });

/**
 * Creates a Deployment "guarded", whose PodDisruptionBudget allows no eviction, and a StatefulSet "stateful", with one
 * replica each.
 */
export async function applyWorkload(installation: Installation, kubectl: Kubectl): Promise<void> {
  const objects = [
    { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'guarded' }, spec: one('guarded') },
    {
      apiVersion: 'policy/v1',
      kind: 'PodDisruptionBudget',
      metadata: { name: 'guarded' },
      spec: { minAvailable: 1, selector: { matchLabels: { app: 'guarded' } } },
    },
    { apiVersion: 'apps/v1', kind: 'StatefulSet', metadata: { name: 'stateful' }, spec: { serviceName: 'stateful', ...one('stateful') } },
  ];
  const file = join(installation.home.root, 'workload.yaml');
  await writeFile(file, objects.map((object) => stringify(object)).join('---\n'));
  await kubectl('apply', '-f', file);
}

const podSchema = z.object({
  metadata: z.object({ name: z.string(), deletionTimestamp: z.string().optional() }),
  spec: z.object({ nodeName: z.string().optional() }),
  status: z.object({ phase: z.string() }),
});

/** Waits until a Pod of the app runs on the Machine, and returns the Pod's name. */
export async function untilPodRuns(kubectl: Kubectl, app: string, machine: string): Promise<string> {
  return until(`a Pod of ${app} on ${machine}`, async () => {
    const list = z.object({ items: z.array(podSchema) }).parse(JSON.parse(await kubectl('get', 'pods', '-l', `app=${app}`, '-o', 'json')));
    const pod = list.items.find(
      ({ metadata, spec, status }) => spec.nodeName === machine && status.phase === 'Running' && metadata.deletionTimestamp === undefined,
    );
    return pod?.metadata.name;
  });
}
