import { stringify } from 'yaml';
import { apiVersionOf, isKind, type Kind } from '../../../../api/kinds.ts';
import { isMap } from '../../../../api/read/manifest-document.ts';

type Fields = { [key: string]: unknown };

/** Name of the object of each kind. */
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
} as const satisfies Partial<Record<Kind, string>>;

type SmallKind = keyof typeof NAMES;
const isSmallKind = (kind: string): kind is SmallKind => isKind(kind) && Object.hasOwn(NAMES, kind);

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
});

/** Optional kinds of objects. The test manifest has one only if a test sets one of its fields. */
const OPTIONAL: ReadonlySet<string> = new Set(['MachineHealthCheck', 'RemediationPolicy']);

/** Returns a field setting that only makes the test manifest include an object of this optional kind. */
export const bare = (kind: string): Setting => ({ kind, path: ['kind'], value: kind });

export type Setting = {
  readonly kind: string;
  readonly path: readonly (string | number)[];
  /** New value of the field; undefined removes the field. */
  readonly value: unknown;
};

const areOfHosts = (settings: readonly Setting[]): boolean => settings.some(({ kind }) => SSH.some((one) => one === kind));

/**
 * Returns the documents of the smallest valid manifest with these fields set. It uses SSH kinds if a setting names
 * one, and creates missing parent objects.
 */
export const makeManifest = (...settings: readonly Setting[]): readonly Fields[] => {
  const isOfHosts = areOfHosts(settings);
  const others: readonly string[] = isOfHosts ? DOCKER : SSH;
  const specs = makeSpecs(isOfHosts ? SSH : DOCKER);
  const wanted = Object.entries(specs).filter(
    ([kind]) => !others.includes(kind) && (!OPTIONAL.has(kind) || settings.some((setting) => setting.kind === kind)),
  );
  const documents = wanted.map(([kind, spec]): Fields => {
    if (!isSmallKind(kind)) throw new Error(`There is no kind ${kind}`);
    return { apiVersion: apiVersionOf(kind), kind, metadata: { name: NAMES[kind] }, spec };
  });
  for (const { kind, path, value } of settings) {
    const document = documents.find((one) => one['kind'] === kind);
    if (document === undefined) throw new Error(`There is no ${kind} in the manifest`);
    setAt(document, path, value);
  }
  return documents;
};

/** Returns the manifest of `makeManifest` as text. */
export const writeManifest = (...settings: readonly Setting[]): string => {
  const isOfHosts = areOfHosts(settings);
  const isSet = new Set(settings.map(({ kind }) => kind));
  return makeManifest(...settings)
    .map((document) => (isOfHosts || isSet.has(String(document['kind'])) ? writeDocument(document) : writeUnset(document)))
    .join('---\n');
};

const writeDocument = (document: Fields): string => stringify(document, { aliasDuplicateObjects: false });

const unset = new Map<unknown, string>();

/** Returns an unchanged document as text. Each is written only once, because most manifests contain it. */
const writeUnset = (document: Fields): string => {
  const text = unset.get(document['kind']) ?? writeDocument(document);
  unset.set(document['kind'], text);
  return text;
};

export const setAt = (map: Fields, [part, ...rest]: readonly (string | number)[], value: unknown): void => {
  const key = String(part);
  const [next] = rest;
  if (next === undefined) map[key] = value;
  else if (next === 0 && rest.length === 1) map[key] = [value];
  else {
    const inner: Fields = isMap(map[key]) ? { ...map[key] } : {};
    setAt(inner, rest, value);
    map[key] = inner;
  }
};
