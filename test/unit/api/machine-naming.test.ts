import { expect, test } from 'vitest';
import { nameMissingMachines } from '../../../domain/plan/name-machines.ts';
import { nameProblems, renameCluster } from '../../../domain/recovery/rename-cluster.ts';
import { withEarlierTemplate } from '../../../domain/commands/undo-template.ts';
import { rolloutId } from '../../../domain/rollout/wanted-templates.ts';
import { hasGeneratedName } from '../../../domain/state/machine.ts';
import { clusterOf, parseFields, problemsIn } from './support/parse-good.ts';
import { makeManifest, set } from './support/small-manifest.ts';
import { asV1Beta2 } from './support/to-v1beta2.ts';

const naming = (kind: string, template: string) => set(kind, 'spec.machineNamingStrategy.template', template);
const named = clusterOf(
  naming('KubeadmControlPlane', '{{.cluster.name}}-master{{ .random }}'),
  naming('MachineDeployment', '{{ .random }}-{{ .machineSet.name }}-eu'),
);
const machinesOf = (desired: typeof named) => nameMissingMachines({ desired, existing: [], newUid: () => '0'.repeat(32) });

test("Machines get the names of their owner's template, and count as made by Slipway", () => {
  expect(machinesOf(named).map(({ name }) => name)).toEqual(['demo-masterbbbbb', 'bbbbb-demo-md-eu']);
  expect(machinesOf(named).map(hasGeneratedName)).toEqual([true, true]);
});

test('a changed template replaces no Machine, and a rollout undo keeps it', () => {
  expect(rolloutId(named)).toBe(rolloutId(clusterOf()));
  expect(withEarlierTemplate(named, clusterOf(), { role: 'worker', name: 'demo-md' })).toEqual(named);
  expect(withEarlierTemplate(named, clusterOf(), { role: 'control-plane', name: 'demo-cp' })).toEqual(named);
});

test('a cluster that is recovered under another name uses that name, which must fit the template', () => {
  expect(machinesOf(renameCluster(named, 'copy')).map(({ name }) => name)).toEqual(['copy-masterbbbbb', 'bbbbb-copy-md-eu']);
  const longest = clusterOf(naming('MachineDeployment', `{{ .cluster.name }}${'a'.repeat(54)}{{ .random }}`));
  expect(nameProblems(longest, 'copy')).toEqual([]);
  expect(nameProblems(longest, 'copy2')).toEqual([expect.stringContaining('of copy2-md gives Machines names of 64 characters')]);
});

test.for([
  ['KubeadmControlPlane', '{{ .cluster.name }}-cp', 'the same name'],
  ['KubeadmControlPlane', '{{ .machineSet.name }}-{{ .random }}', 'does not fill in {{ .machineSet.name }}'],
  ['MachineDeployment', '{{ .kubeadmControlPlane.name }}-{{ .random }}', 'does not fill in {{ .kubeadmControlPlane.name }}'],
  ['MachineDeployment', '{{ trunc 8 .cluster.name }}-{{ .random }}', 'does not fill in {{ trunc 8 .cluster.name }}'],
  ['MachineDeployment', 'Node-{{ .random }}', 'DNS-1123 label'],
  ['MachineDeployment', '{{ .random }}.example.com', 'DNS-1123 label'],
  ['MachineDeployment', '{{ .random }}-', 'DNS-1123 label'],
  ['MachineDeployment', '{{ .random }}-{{ .cluster.name', 'DNS-1123 label'],
  ['MachineDeployment', `{{ .machineSet.name }}${'a'.repeat(52)}{{ .random }}`, 'names of 64 characters'],
  ['KubeadmControlPlane', `{{ .cluster.name }}${'a'.repeat(55)}{{ .random }}`, 'names of 64 characters'],
] as const)('in a %s, the template %s is refused', ([kind, template, reason]) => {
  const [documents, message] = [makeManifest(naming(kind, template)), expect.stringContaining(reason)];
  expect(problemsIn(parseFields(documents))).toMatchObject([{ path: 'spec.machineNamingStrategy.template', message }]);
  expect(problemsIn(parseFields(documents.map(asV1Beta2)))).toMatchObject([{ path: 'spec.machineNaming.template', message }]);
});
