import {
  CLUSTER_FIELDS,
  CONTROL_PLANE_FIELDS,
  DEPLOYMENT_FIELDS,
  HEALTH_CHECK_FIELDS,
  RECORDED_FIELDS,
  type ChangeEffect,
  type Field,
} from '../../api/compare/change-effects.ts';
import { apiVersionsOf, KIND_NAMES, type Kind } from '../../api/kinds.ts';
import { LIMITS, NAME_LENGTHS } from '../../api/limits.ts';
import { REMOVED_FIELDS, RENAMED_FIELDS } from '../../api/validation/renamed-fields.ts';
import { cell, code, page, table } from './markdown.ts';
import { listSchemaRows, schemaAt, type SchemaRow } from './schema-rows.ts';

const effects: Readonly<Record<ChangeEffect, string>> = {
  immutable: 'never',
  rollout: 'new Machines',
  nodes: 'in place',
  machines: 'more or fewer Machines',
  record: 'at once',
};

/** Path of the KubeadmConfigSpec. Several kinds share its fields, so the reference lists them in a separate table. */
const CONFIG = 'spec.kubeadmConfigSpec';

/** Returns the reference of all fields, from the schemas that check manifests. */
export function printFields(): string {
  return page('Fields of a manifest', {
    from: 'api/schema/',
    parts: [
      'In the newest version of each kind; [v1beta1](#in-v1beta1) has some under other names. What they are for: [manifests.md](../manifests.md).\n',
      table(
        ['kind', 'apiVersion'],
        KIND_NAMES.map((kind) => [code(kind), apiVersionsOf(kind).map(code).join(', ')]),
      ),
      'The last column says what a change of the field does to a cluster that exists. *new Machines*: those that were made before are replaced, one after the other; hosts can get a new version by [kubeadm upgrade](../upgrade.md#in-place-on-hosts) instead. *in place*: Machines and their Nodes take it as they are. ' +
        '*at once*: only what is read later changes. *never*: it is refused; delete the cluster and create it anew.\n',
      section('metadata of every object', rowsOf('Cluster', 'metadata'), () => ''),
      ...(['Cluster', 'DevCluster', 'KubeadmControlPlane'] as const).map(kindSection),
      '`DockerCluster` has the fields below `backend.docker` directly below `spec`.\n',
      section(
        'KubeadmConfigSpec',
        rowsOf('KubeadmControlPlane', CONFIG),
        (path) => effectOf('KubeadmControlPlane', `${CONFIG}.${path}`),
        'Below `spec.kubeadmConfigSpec` of a KubeadmControlPlane, and below `spec.template.spec` of a KubeadmConfigTemplate, where `clusterConfiguration` and `initConfiguration` have no effect. ' +
          'The first control-plane Machine is made with `initConfiguration`, the others with `joinConfiguration`: set both alike.',
      ),
      ...(['MachineDeployment', 'DevMachineTemplate'] as const).map(kindSection),
      '`DockerMachineTemplate` has the fields below `backend.docker` directly below `spec.template.spec`.\n',
      ...(['SSHCluster', 'SSHMachineTemplate', 'OpenStackCluster', 'OpenStackMachineTemplate'] as const).map(kindSection),
      ...(
        [
          'MachineHealthCheck',
          'MachineDrainRule',
          'RemediationPolicy',
          'ClusterAutoscaler',
          'ClusterSafeguards',
          'ClusterEgress',
          'ClusterLogin',
          'ClusterMirror',
          'ClusterCheck',
          'ClusterResourceSet',
          'HelmChartProxy',
          'ConfigMap',
          'Secret',
          'BackupSchedule',
          'MaintenanceSchedule',
          'SSHHostPool',
          'Fleet',
        ] as const
      ).map(kindSection),
      '## In v1beta1\n',
      table(
        ['kind', 'in v1beta1', 'in v1beta2'],
        RENAMED_FIELDS.flatMap(({ kinds, v1beta1, v1beta2 }) => kinds.map((kind) => [code(kind), code(v1beta1), code(v1beta2)])),
      ),
      'Only v1beta1 has these:\n',
      table(
        ['kind', 'in v1beta1', 'in v1beta2'],
        REMOVED_FIELDS.flatMap(({ kinds, v1beta1, instead }) => kinds.map((kind) => [code(kind), code(v1beta1), cell(instead)])),
      ),
      '## Limits\n',
      table(
        ['what', 'at most'],
        limits.map(([what, most]) => [what, String(most)]),
      ),
    ],
  });
}

const limits: readonly (readonly [string, number])[] = [
  ["characters of a Cluster's name", NAME_LENGTHS.cluster],
  ["characters of a KubeadmControlPlane's name", NAME_LENGTHS.controlPlane],
  ["characters of a MachineDeployment's name", NAME_LENGTHS.machineDeployment],
  ['control-plane Machines', LIMITS.controlPlaneReplicas],
  ['Machines of a cluster', LIMITS.machines],
  ["characters of a file's content, and of a command", LIMITS.textLength],
  ["characters of a ClusterCheck's expression", LIMITS.expressionLength],
  ['bytes of the annotations of an object', LIMITS.annotationBytes],
  ['clusters of a fleet', LIMITS.clusters],
  ['bytes of a file', LIMITS.manifestBytes],
  ['bytes of all files of one command', LIMITS.allFilesBytes],
  ['bytes of the parsed cluster, as JSON', LIMITS.clusterBytes],
  ['values in a file', LIMITS.yamlNodes],
  ['values in all files of one command', LIMITS.allFilesNodes],
  ['levels of nesting', LIMITS.yamlDepth],
  ['problems that are listed', LIMITS.problems],
];

function kindSection(kind: Kind): string {
  const fields = rowsOf(kind).filter(({ path }) => !/^(apiVersion|kind|metadata|status)\b/.test(path) && !path.startsWith(`${CONFIG}.`));
  return section(kind, fields, (path) => effectOf(kind, path));
}

function rowsOf(kind: Kind, below = ''): readonly SchemaRow[] {
  const version = apiVersionsOf(kind)[0]?.split('/').at(-1) ?? '';
  return listSchemaRows(schemaAt(`${kind}.${version}`, below === '' ? [] : below.split('.')));
}

function section(title: string, fields: readonly SchemaRow[], findEffect: (path: string) => string, text?: string): string {
  const rows = fields.map(({ path, takes, description, refused }) => [
    code(path),
    takes,
    cell(description),
    refused ? '' : findEffect(path),
  ]);
  return [`## ${title}\n`, ...(text === undefined ? [] : [`${text}\n`]), table(['field', 'takes', '', 'effect of a change'], rows)].join(
    '\n',
  );
}

function effectOf(kind: Kind, path: string): string {
  const written = `${path.replaceAll('[]', '')}.`;
  const [field] = fieldsOf(kind)
    .filter((one) => written.startsWith(`${one.field}.`))
    .toSorted((a, b) => b.field.length - a.field.length);
  return field === undefined ? '' : effects[field.effect ?? 'rollout'];
}

function fieldsOf(kind: Kind): readonly Field[] {
  if (kind === 'KubeadmControlPlane') return CONTROL_PLANE_FIELDS.filter((field) => field.kind === undefined);
  if (kind === 'MachineDeployment') return DEPLOYMENT_FIELDS.filter((field) => field.kind === undefined);
  if (kind === 'MachineHealthCheck') return HEALTH_CHECK_FIELDS;
  if (kind === 'ClusterCheck' || kind === 'MachineDrainRule') return RECORDED_FIELDS;
  if (kind === 'Cluster') return CLUSTER_FIELDS.filter((field) => field.kind === undefined);
  return [...CLUSTER_FIELDS, ...CONTROL_PLANE_FIELDS].filter((field) => field.kind === kind);
}
