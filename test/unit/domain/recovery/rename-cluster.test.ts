import { describe, expect, test } from 'vitest';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';
import { nameProblems, renameCluster } from '../../../../domain/recovery/rename-cluster.ts';
import { desired, firstPool } from '../support/clusters.ts';

function named(controlPlaneName: string, ...deployments: readonly string[]): DesiredCluster {
  const plain = desired();
  const machineDeployments = deployments.map((name) => ({ ...firstPool(plain), name }));
  return { ...plain, controlPlane: { ...plain.controlPlane, name: controlPlaneName }, machineDeployments };
}

describe("renaming a cluster's specification", () => {
  test.each<[string, DesiredCluster, readonly string[]]>([
    [
      'renames the control plane and MachineDeployments of a generated manifest',
      named('demo-control-plane', 'demo-md-0'),
      ['new-control-plane', 'new-md-0'],
    ],
    ["renames a control plane that has the cluster's own name", named('demo', 'demo-md-0'), ['new', 'new-md-0']],
    [
      'keeps the names of control planes and MachineDeployments that are not named after the cluster',
      named('masters', 'demolition', 'web-demo'),
      ['masters', 'demolition', 'web-demo'],
    ],
  ])('renaming a cluster %s', (_what, cluster, expected) => {
    const { name, controlPlane, machineDeployments } = renameCluster(cluster, 'new');
    expect([name, controlPlane.name, ...machineDeployments.map((deployment) => deployment.name)]).toEqual(['new', ...expected]);
    expect(nameProblems(cluster, 'new')).toEqual([]);
    expect(renameCluster(renameCluster(cluster, 'new'), 'demo')).toEqual(cluster);
  });

  test('when a cluster is renamed, its MachineHealthChecks refer to the renamed control plane and MachineDeployments', () => {
    const owners = [
      { role: 'control-plane', name: 'masters' },
      { role: 'worker', name: 'demo-md-0' },
    ] as const;
    const cluster: DesiredCluster = {
      ...named('masters', 'demo-md-0'),
      remediation: { off: true, healthChecks: [{ name: 'all', owners, nodeConditions: [] }] },
    };
    const { remediation } = renameCluster(cluster, 'new');
    expect(remediation).toMatchObject({ off: true, healthChecks: [{ owners: [{ name: 'masters' }, { name: 'new-md-0' }] }] });
  });

  test.each<[string, DesiredCluster, string, readonly string[]]>([
    ['is refused if the new name is invalid', named('cp'), 'New', [expect.stringContaining('cluster New: must be a DNS-1123 label')]],
    [
      'is refused if the name of a control plane or MachineDeployment would be too long for its Machines',
      named('cp', 'demo-a'.padEnd(45, 'a')),
      'new-and-longer',
      [expect.stringMatching(/^MachineDeployment new-and-longer-aa*: has 55 characters/)],
    ],
    [
      'is refused if two control planes or MachineDeployments would get the same name',
      named('cp', 'demo-md', 'new-md'),
      'new',
      ['two MachineDeployments would be called new-md'],
    ],
  ])('renaming a cluster %s', (_what, cluster, name, expected) => {
    expect(nameProblems(cluster, name)).toEqual(expected);
  });
});
