import { expect, test } from 'vitest';
import { decideDefinition, hashAnnotation } from '../../../../domain/helm/decide-definition.ts';

const definition = (annotations: object = {}, storedVersions = ['v1']) => ({
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'routes.example.com', annotations },
  spec: { versions: [{ name: 'v1' }] },
  status: { storedVersions },
});
const wanted = definition({ [hashAnnotation]: 'new' });

test.for([
  ['is missing', 'create', undefined, true],
  ['is the same', 'none', wanted, true],
  ['differs', 'update', definition({ [hashAnnotation]: 'old' }), true],
  ['helm has installed', 'update', definition(), true],
  ['exists before the install', 'leave', definition(), false],
  ["was among the release's templates", 'update', definition({ 'meta.helm.sh/release-name': 'web' }), true],
  ['belongs to another release', 'leave', definition({ 'meta.helm.sh/release-name': 'other' }), true],
  ['has stored a version that the chart lacks', 'leave', definition({}, ['v1', 'v2']), true],
] as const)("a chart's definition that %s: %s", ([, action, live, isUpgrade]) => {
  expect(decideDefinition(wanted, live, { releaseName: 'web', isUpgrade }).action).toBe(action);
});
