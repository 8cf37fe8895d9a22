import { stringify } from 'yaml';
import { DEFAULT_NETWORK } from '../defaults.ts';
import { defined } from '../defined.ts';
import { newestApiVersionOf } from '../kinds.ts';
import { CLOUDS } from './clouds.ts';
import { describePool, describeSchedule, generateManifest, networkFor, type GenerateOptions } from './manifest.ts';

/** Writes a value on one line, as a value and not as text, so that an option cannot add YAML of its own. */
const inline = (value: unknown): string =>
  stringify(value, { collectionStyle: 'flow', flowCollectionPadding: false, lineWidth: 0, version: '1.1' }).trimEnd();

const SECOND_POOL = [
  '# - class: worker',
  '#   name: gpu',
  '#   replicas: 1',
  '#   metadata: {labels: {workload: gpu}}',
  '#   taints: [{key: dedicated, value: gpu, effect: NoSchedule, propagation: Always}]',
];

/**
 * Returns a manifest that names a built-in class. It describes the same cluster as the long one of `generateManifest`.
 * @throws InvalidGenerateOptionsError
 */
export const generateShortManifest = (options: GenerateOptions): string => {
  generateManifest(options);
  const { name, namespace, cloud, controlPlaneMachineCount: controlPlanes, workerMachineCount: workers } = options;
  const isOverSsh = options.infrastructure === 'ssh';
  const head = (kind: 'Cluster' | 'BackupSchedule' | 'SSHHostPool') => [
    `apiVersion: ${newestApiVersionOf(kind)}`,
    `kind: ${kind}`,
    `metadata: ${inline({ name, ...defined({ namespace }) })}`,
  ];
  const { serviceDomain: _domain, ...network } = networkFor(options);
  const variables = listVariables(options).map((variable) => `      - ${inline(variable)}`);
  return [
    ...head('Cluster'),
    'spec:',
    `  clusterNetwork: ${inline(network)}`,
    '  topology:',
    `    classRef: {name: ${cloud?.name ?? (isOverSsh ? 'hosts' : 'docker')}-v1} # built in; "slipway generate class" prints its variables`,
    `    version: ${inline(options.kubernetesVersion)} # to upgrade, change it and apply again`,
    `    controlPlane: {replicas: ${controlPlanes}}`,
    '    workers:',
    '      machineDeployments:',
    `        - {class: worker, name: md-0, replicas: ${workers}}`,
    ...(variables.length > 0 && cloud !== undefined ? [] : SECOND_POOL.map((line) => `        ${line}`)),
    ...(variables.length === 0 ? [] : ['    variables:', ...variables]),
    ...(isOverSsh ? ['---', ...head('BackupSchedule'), `spec: ${inline(describeSchedule(name))}`] : []),
    ...(cloud === undefined ? [] : ['---', ...head('SSHHostPool'), ...printPool(cloud, controlPlanes + workers)]),
    '',
  ].join('\n');
};

const listVariables = ({ infrastructure, virtualAddress, controlPlaneEndpoint: endpoint, ...counts }: GenerateOptions) => {
  const values = defined({
    virtualAddress,
    controlPlaneEndpoint: endpoint && { port: DEFAULT_NETWORK.apiServerPort, ...endpoint },
    controlPlaneRunsPods: counts.workerMachineCount === 0 || undefined,
    selfFencing: counts.controlPlaneMachineCount + counts.workerMachineCount < 3 ? false : undefined,
  });
  return infrastructure === 'ssh' ? Object.entries(values).map(([name, value]) => ({ name, value })) : [];
};

const printPool = (cloud: NonNullable<GenerateOptions['cloud']>, machines: number): readonly string[] => {
  const [{ variable }, { provisioner, nodeNetwork }] = [CLOUDS[cloud.name], describePool(cloud, machines)];
  const parameters = Object.entries(provisioner.parameters).map(([key, value]) => `      ${key}: ${inline(value)}`);
  return [
    'spec:',
    ...(nodeNetwork === undefined ? [] : [`  nodeNetwork: ${inline(nodeNetwork)}`]),
    '  provisioner:',
    `    command: ${provisioner.command}`,
    `    env: [{name: ${variable}, value: "\${${variable}}"}] # read from your shell, so this file can go into Git`,
    `    maxMachines: ${provisioner.maxMachines}`,
    ...(parameters.length > 4 ? [`    parameters: ${inline(provisioner.parameters)}`] : ['    parameters:', ...parameters]),
  ];
};
