import { expect } from 'vitest';
import type { Kubectl } from './kubectl.ts';

/** Kubernetes objects that a recovery must bring back. They are of several kinds, because etcd stores each kind under its own prefix. */
const kinds = [
  ['configmap', 'sentinel', '--from-literal=word=here'],
  ['secret', 'generic', 'sentinel', '--from-literal=word=here'],
  ['namespace', 'sentinel'],
  ['serviceaccount', 'sentinel'],
] as const;

/** Creates the Kubernetes objects that a backup taken now must contain. */
export async function writeSentinels(kubectl: Kubectl): Promise<void> {
  for (const kind of kinds) await kubectl('create', ...kind);
}

/** Creates one Kubernetes object, changes one and deletes one after the backup. A recovery must undo all three. */
export async function writeTooLate(kubectl: Kubectl): Promise<void> {
  await kubectl('create', 'configmap', 'too-late', '--from-literal=word=gone');
  await kubectl('patch', 'configmap', 'sentinel', '--type=merge', '--patch={"data":{"word":"changed"}}');
  await kubectl('delete', 'secret', 'sentinel');
}

/** Checks that the test's Kubernetes objects are as they were at the time of the backup. */
export async function expectSentinels(kubectl: Kubectl): Promise<void> {
  const found = await kubectl('get', 'configmap,secret,serviceaccount,namespace', '--field-selector=metadata.name=sentinel', '-o', 'name');
  expect(found.trim().split('\n').toSorted()).toEqual([
    'configmap/sentinel',
    'namespace/sentinel',
    'secret/sentinel',
    'serviceaccount/sentinel',
  ]);
  expect(await kubectl('get', 'configmap', 'sentinel', '-o', 'jsonpath={.data.word}')).toBe('here');
  await expect(kubectl('get', 'configmap', 'too-late')).rejects.toThrow(/NotFound/);
}
