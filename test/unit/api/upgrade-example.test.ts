import { expect, test } from 'vitest';
import { approvalGates } from '../../../api/approval-gates.ts';
import { decideClusterVersions } from '../../../domain/version/decide-cluster-versions.ts';
import { knownReleases, newestRelease, releaseBefore } from '../../../api/kubernetes-releases.mjs';
import { machine } from '../domain/support/clusters.ts';
import { changesBetween } from './support/changes.ts';
import { parseGood } from './support/parse-good.ts';
import { readExample } from './support/edit-manifest.ts';

const text = readExample('upgrade.yaml');
const { cluster } = parseGood(text);
const upgraded = parseGood(text.replaceAll(releaseBefore, newestRelease)).cluster;

test('the upgrade example changes only the versions, by one minor version, to known releases', () => {
  const version = { from: releaseBefore, to: newestRelease, effect: 'rollout' };
  expect(changesBetween(cluster, upgraded)).toEqual([
    { field: 'KubeadmControlPlane/upgrade-cp.spec.version', ...version },
    { field: 'MachineDeployment/upgrade-md-0.spec.template.spec.version', ...version },
  ]);
  const machines = [machine('cp-1', 'Running', { role: 'control-plane', owner: 'upgrade-cp', version: cluster.controlPlane.version })];
  expect(decideClusterVersions({ desired: upgraded, machines, known: knownReleases })).toMatchObject({
    action: 'upgrade',
    hops: [newestRelease],
  });
  expect(approvalGates(cluster.metadata)).toEqual(['after-canary']);
});
