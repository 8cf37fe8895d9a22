import { stringify } from 'yaml';
import { apiVersionOf, type Kind } from '../../../../api/kinds.ts';
import { isMap } from '../../../../api/read/manifest-document.ts';

export type Fields = Readonly<Record<string, unknown>>;

/** metadata.name of each object in the test manifest, by kind. */
const NAMES = {
  Cluster: 'demo',
  DockerCluster: 'demo-infra',
  KubeadmControlPlane: 'demo-cp',
  DockerMachineTemplate: 'demo-machine',
  SSHCluster: 'demo-infra',
  SSHMachineTemplate: 'demo-machine',
  MachineDeployment: 'demo-md',
  KubeadmConfigTemplate: 'demo-config',
  MachineHealthCheck: 'demo-check',
  RemediationPolicy: 'demo-policy',
  BackupSchedule: 'nightly',
  ClusterAutoscaler: 'demo',
} as const satisfies Partial<Record<Kind, string>>;

type SmallKind = keyof typeof NAMES;
const isSmallKind = (kind: string): kind is SmallKind => Object.hasOwn(NAMES, kind);

const refer = (kind: SmallKind) => ({ apiVersion: apiVersionOf(kind), kind, name: NAMES[kind] });

const DOCKER = ['DockerCluster', 'DockerMachineTemplate'] as const;
const SSH = ['SSHCluster', 'SSHMachineTemplate'] as const;

const makeSpecs = ([cluster, machine]: typeof DOCKER | typeof SSH): Readonly<Record<SmallKind, Fields>> => ({
  Cluster: {
    controlPlaneRef: refer('KubeadmControlPlane'),
    infrastructureRef: refer(cluster),
  },
  DockerCluster: {},
  SSHCluster: { controlPlaneEndpoint: { host: 'api.demo.example' } },
  KubeadmControlPlane: {
    version: 'v1.34.4',
    machineTemplate: { infrastructureRef: refer(machine) },
    kubeadmConfigSpec: {},
  },
  DockerMachineTemplate: { template: { spec: {} } },
  SSHMachineTemplate: { template: { spec: {} } },
  MachineDeployment: {
    clusterName: NAMES.Cluster,
    template: {
      spec: {
        clusterName: NAMES.Cluster,
        version: 'v1.33.13',
        bootstrap: { configRef: refer('KubeadmConfigTemplate') },
        infrastructureRef: refer(machine),
      },
    },
  },
  KubeadmConfigTemplate: { template: { spec: {} } },
  MachineHealthCheck: { clusterName: NAMES.Cluster, selector: { matchLabels: { 'cluster.x-k8s.io/cluster-name': NAMES.Cluster } } },
  RemediationPolicy: { clusterName: NAMES.Cluster },
  BackupSchedule: { clusterName: NAMES.Cluster },
  ClusterAutoscaler: { clusterName: NAMES.Cluster },
});

/** Optional kinds of objects. The test manifest has one only if a test sets one of its fields. */
const OPTIONAL: ReadonlySet<string> = new Set(['MachineHealthCheck', 'RemediationPolicy', 'BackupSchedule', 'ClusterAutoscaler']);

/** Returns an edit that adds an object of an optional kind, such as MachineHealthCheck, to the test manifest. */
export const bare = (kind: string): Setting => ({ kind, path: ['kind'], value: kind });

export type Setting = {
  readonly kind: string;
  readonly path: readonly (string | number)[];
  /** New value of the field; undefined removes the field. */
  readonly value: unknown;
};

/** Splits a path such as "files[0].path" into its parts. */
export const readPath = (text: string): Setting['path'] =>
  [...text.matchAll(/[^.[\]]+/g)].map(([part]) => (/^\d+$/.test(part) ? Number(part) : part));

export const set = (kind: string, field: string, value: unknown): Setting => ({ kind, path: readPath(field), value });

/** Returns an edit of the test manifest that sets an object's whole spec, and adds the required `clusterName`. */
export const setSpec = (kind: string, spec: object): Setting => set(kind, 'spec', { clusterName: NAMES.Cluster, ...spec });

/**
 * Returns the documents of a minimal manifest with the given fields set. It describes SSH hosts if one of the fields belongs to an SSH
 * kind, else Docker containers.
 */
export const makeManifest = (...settings: readonly Setting[]): readonly Fields[] => {
  const isOfHosts = settings.some(({ kind }) => kind.startsWith('SSH'));
  const others: readonly string[] = isOfHosts ? DOCKER : SSH;
  const specs = makeSpecs(isOfHosts ? SSH : DOCKER);
  const wanted = Object.entries(specs).filter(
    ([kind]) => !others.includes(kind) && (!OPTIONAL.has(kind) || settings.some((setting) => setting.kind === kind)),
  );
  const missing = settings.find(({ kind }) => !wanted.some(([one]) => one === kind));
  if (missing !== undefined) throw new Error(`There is no ${missing.kind} in the manifest`);
  return wanted.map(([kind, spec]) => {
    if (!isSmallKind(kind)) throw new Error(`There is no kind ${kind}`);
    return withSettings({ apiVersion: apiVersionOf(kind), kind, metadata: { name: NAMES[kind] }, spec }, ...settings);
  });
};

/** Returns a copy of a manifest document with the given fields set. Fields of other kinds are ignored. */
export const withSettings = (document: Fields, ...settings: readonly Setting[]): Fields =>
  settings.reduce((changed, { kind, path, value }) => (kind === document['kind'] ? setAt(changed, path, value) : changed), document);

const setAt = (map: Fields, [part, ...rest]: Setting['path'], value: unknown): Fields => {
  const key = String(part);
  if (rest.length === 0) return { ...map, [key]: value };
  if (rest.length === 1 && rest[0] === 0) return { ...map, [key]: [value] };
  return { ...map, [key]: setAt(isMap(map[key]) ? map[key] : {}, rest, value) };
};

/** Returns the YAML text of the smallest valid manifest with these fields set. */
export const writeManifest = (...settings: readonly Setting[]): string => writeDocuments(makeManifest(...settings));

export const writeDocuments = (documents: readonly Fields[]): string =>
  documents.map((document) => stringify(document, { aliasDuplicateObjects: false })).join('---\n');
