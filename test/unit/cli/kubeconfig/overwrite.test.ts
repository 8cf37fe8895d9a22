import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { refuseOverwrite } from '../../../../cli/kubeconfig/private-file.ts';
import { isKubeconfigOf, releasedNote } from '../../../../cli/kubeconfig/renewable.ts';
import { scratchOfTest } from '../../../scratch.ts';

const kubeconfig = (...clusters: readonly string[]): string =>
  `apiVersion: v1\nkind: Config\nclusters:\n${clusters.map((name) => `- {name: ${name}, cluster: {}}\n`).join('')}`;

function check(text: string): () => void {
  const path = join(scratchOfTest(), 'file');
  writeFileSync(path, text);
  return () =>
    refuseOverwrite(
      path,
      isKubeconfigOf((entry) => entry === 'slipway-prod'),
    );
}

test.each([
  ['an empty file', ''],
  ['an earlier kubeconfig of the cluster', kubeconfig('slipway-prod')],
])('a kubeconfig replaces %s', (_what, text) => {
  expect(check(text)).not.toThrow();
});

test.each([
  ['a manifest', 'apiVersion: cluster.x-k8s.io/v1beta2\nkind: Cluster\n'],
  ['a file that is no YAML', '{{{'],
  ['a kubeconfig with other clusters too', kubeconfig('slipway-prod', 'work')],
  ["another cluster's kubeconfig", kubeconfig('slipway-test')],
  ['the only kubeconfig of a released cluster of that name', releasedNote + kubeconfig('slipway-prod')],
])('a kubeconfig does not replace %s', (_what, text) => {
  expect(check(text)).toThrow('already exists, and its content would be lost');
});

test('no command replaces a device or a folder by a file', () => {
  expect(() => refuseOverwrite('/dev/null')).toThrow('is not a regular file');
  expect(() => refuseOverwrite(scratchOfTest())).toThrow('is not a regular file');
});
