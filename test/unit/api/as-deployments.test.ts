import { expect, test } from 'vitest';
import { parseFields, parseGoodFields, problemsIn } from './support/parse-good.ts';
import { makeManifest, type Fields } from './support/small-manifest.ts';

const object = (group: string, kind: string, spec: object): Fields => ({
  apiVersion: `${group}cluster.x-k8s.io/v1beta1`,
  kind,
  metadata: { name: 'own' },
  spec,
});
const refer = ({ apiVersion, kind }: Fields) => ({ apiVersion, kind, name: 'own' });
const config = object('bootstrap.', 'KubeadmConfig', { preKubeadmCommands: ['sync'] });
const images = { preLoadImages: ['web:1'] };
const machineSpec = (machine: Fields) => ({
  clusterName: 'demo',
  version: 'v1.34.4',
  bootstrap: { configRef: refer(config) },
  infrastructureRef: refer(machine),
});
const withMachine = (machine: Fields) => [...makeManifest(), config, machine, object('', 'Machine', machineSpec(machine))];
const withPool = (pool: Fields) => [
  ...makeManifest(),
  config,
  pool,
  object('', 'MachinePool', { clusterName: 'demo', replicas: 3, template: { spec: machineSpec(pool) } }),
];

test.for([
  ['a worker Machine', withMachine(object('infrastructure.', 'DockerMachine', images)), 1],
  ['a DockerMachinePool', withPool(object('infrastructure.', 'DockerMachinePool', { template: images })), 3],
  ['a DevMachinePool', withPool(object('infrastructure.', 'DevMachinePool', { backend: { docker: images } })), 3],
] as const)('%s becomes a MachineDeployment', ([, documents, replicas]) => {
  expect(parseGoodFields(documents).cluster.machineDeployments.find(({ name }) => name === 'own')).toMatchObject({
    replicas,
    bootstrap: { preKubeadmCommands: [{ plain: 'sync' }] },
    infrastructure: images,
  });
});

test('an error names the object and field that the person wrote', () => {
  const problems = problemsIn(parseFields(withPool(object('infrastructure.', 'DockerMachinePool', { template: { customImage: '?' } }))));
  expect(problems).toMatchObject([{ kind: 'DockerMachinePool', path: 'spec.template.customImage' }]);
});

test('a Namespace causes only a warning', () => {
  const { warnings } = parseGoodFields([...makeManifest(), { apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'own' } }]);
  expect(warnings).toEqual([expect.stringContaining('needs no Namespace')]);
});
