import { selectNodeLabels } from '../node-labels.ts';
import { problemAt, textsAt, valueAt, type Path } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { listKubeletArguments } from '../read/secret-sources.ts';
import type { Resource } from '../read/read-resources.ts';
import { holdsSecret } from './hidden.ts';
import { isAnnotation, TEMPLATES } from './metadata-warnings.ts';
import { notUsed } from './warning.ts';

/** Where the kinds that select Machines have their selectors. */
const SELECTORS: Partial<Record<Resource['kind'], Path>> = {
  MachineDeployment: ['spec', 'selector'],
  MachineHealthCheck: ['spec', 'selector'],
  MachineDrainRule: ['spec', 'machines'],
};

/** Warns of each label of a Machine template that does not reach the Node, and that no selector of the manifest uses. */
export const findIdleLabels = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const selectors = JSON.stringify(resources.map(({ kind, document }) => SELECTORS[kind] && valueAt(document, SELECTORS[kind])));
  const ofKubelets = resources
    .flatMap(listKubeletArguments)
    .flatMap(({ name, value }) => (name === 'node-labels' ? value.split(',').map((label) => label.split('=')[0]) : []));
  const isUsed = (key: string): boolean =>
    key in selectNodeLabels({ [key]: '' }) ||
    /(^|\.)cluster\.x-k8s\.io\//.test(key) ||
    isAnnotation(key) ||
    ofKubelets.includes(key) ||
    selectors.includes(JSON.stringify(key));
  return resources.flatMap(({ kind, document }) => {
    const path = TEMPLATES[kind] && [...TEMPLATES[kind], 'labels'];
    if (path === undefined) return [];
    return Object.entries(textsAt(document, path))
      .filter(([key, value]) => !isUsed(key) && !holdsSecret(key, value))
      .map(([key]) => {
        const expected = `name it ${key.split('/').at(-1)}, outside of that domain, or put it into the kubelet's node-labels`;
        return problemAt(document, [...path, key], notUsed('the Node does not get this label, and no selector uses it', expected));
      });
  });
};
