import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { stringify } from 'yaml';
import { z } from 'zod';
import { versions } from '../../../api/versions.mjs';
import { readInside } from './docker.ts';
import type { Installation } from './installation.ts';
import type { Kubectl } from './kubectl.ts';
import { until } from './until.ts';

/** Every Machine's image contains this image, so that nothing is pulled. */
const template = (app: string, container: object) => ({
  metadata: { labels: { app } },
  spec: {
    terminationGracePeriodSeconds: 1,
    containers: [{ name: 'probe', image: `slipway.dev/probe:${versions.probe}`, imagePullPolicy: 'IfNotPresent', ...container }],
  },
});

const one = (app: string, container = {}) => ({ replicas: 1, selector: { matchLabels: { app } }, template: template(app, container) });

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
  await applyObjects(installation, kubectl, objects);
}

/** Applies Kubernetes objects with kubectl. */
export async function applyObjects(installation: Installation, kubectl: Kubectl, objects: readonly object[]): Promise<void> {
  const file = join(installation.home.root, 'workload.yaml');
  await writeFile(file, objects.map((object) => stringify(object)).join('---\n'));
  await kubectl('apply', '-f', file);
}

/** A StatefulSet "db" with one replica, whose claim default/data-db-0 waits for a `local` volume. */
export const database = [
  {
    apiVersion: 'storage.k8s.io/v1',
    kind: 'StorageClass',
    metadata: { name: 'local' },
    provisioner: 'kubernetes.io/no-provisioner',
    volumeBindingMode: 'WaitForFirstConsumer',
  },
  {
    apiVersion: 'apps/v1',
    kind: 'StatefulSet',
    metadata: { name: 'db' },
    spec: {
      ...one('db', { volumeMounts: [{ name: 'data', mountPath: '/data' }] }),
      serviceName: 'db',
      volumeClaimTemplates: [
        {
          metadata: { name: 'data' },
          spec: { storageClassName: 'local', accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Mi' } } },
        },
      ],
    },
  },
];

/**
 * Makes a folder with the file "rows" in a Machine's container, and returns a `local` PersistentVolume for it.
 * @param container name of the container, if the Machine runs on a test host
 */
export async function makeLocalVolume(machine: string, container = machine): Promise<object> {
  await readInside(container, `mkdir -p /var/db && echo ${machine} > /var/db/rows`);
  return localVolume(machine);
}

/** Returns a `local` PersistentVolume for the folder /var/db of a Machine. */
export function localVolume(machine: string): object {
  const hostname = { key: 'kubernetes.io/hostname', operator: 'In', values: [machine] };
  return {
    apiVersion: 'v1',
    kind: 'PersistentVolume',
    metadata: { name: machine },
    spec: {
      storageClassName: 'local',
      capacity: { storage: '1Mi' },
      accessModes: ['ReadWriteOnce'],
      persistentVolumeReclaimPolicy: 'Retain',
      local: { path: '/var/db' },
      nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions: [hostname] }] } },
    },
  };
}

/** Returns a claim on the volume of `makeLocalVolume`, and a Deployment named after the Machine that mounts it, also on a control plane. */
export function readerOf(machine: string): readonly object[] {
  const { template: pod, ...spec } = one(machine, { volumeMounts: [{ name: 'data', mountPath: '/data' }] });
  const volumes = [{ name: 'data', persistentVolumeClaim: { claimName: machine } }];
  const tolerations = [{ key: 'node-role.kubernetes.io/control-plane', operator: 'Exists' }];
  const claim = {
    storageClassName: 'local',
    volumeName: machine,
    accessModes: ['ReadWriteOnce'],
    resources: { requests: { storage: '1Mi' } },
  };
  return [
    { apiVersion: 'v1', kind: 'PersistentVolumeClaim', metadata: { name: machine }, spec: claim },
    {
      apiVersion: 'apps/v1',
      kind: 'Deployment',
      metadata: { name: machine },
      spec: { ...spec, template: { ...pod, spec: { ...pod.spec, volumes, tolerations } } },
    },
  ];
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
