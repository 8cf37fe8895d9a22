import { parseAllDocuments, stringify } from 'yaml';
import { isMap } from '../../../../api/read/manifest-document.ts';
import type { Setting } from './small-manifest.ts';

export type Fields = Readonly<Record<string, unknown>>;

/**
 * Converts a v1beta1 manifest to v1beta2. It is written by hand after Cluster API's conversion functions, so that
 * tests do not compare the product with itself. Fields that v1beta2 lacks stay unchanged.
 */
export const toV1Beta2 = (text: string, { isDev = false }: { readonly isDev?: boolean } = {}): string =>
  (isDev ? toDevV1Beta2 : toDockerV1Beta2)(text);

/** Replaces the Docker kinds with the Dev kinds, in either version. */
export const toDevKinds = (text: string): string => toDockerDev(text);

/** Returns the documents of a text as plain values. */
export const readValues = (text: string): readonly Fields[] =>
  parseAllDocuments(text)
    .map((document) => mapOf(document.toJS()))
    .filter((document) => Object.keys(document).length > 0);

const write = (documents: readonly Fields[]): string =>
  documents.map((document) => stringify(document, { aliasDuplicateObjects: false })).join('---\n');

/** Returns the manifest with one field set, in any API version. */
export const withField = (text: string, { kind, path, value }: Setting): string =>
  parseAllDocuments(text)
    .map((document) => {
      if (document.get('kind') === kind) document.setIn(path, value);
      return document.toString();
    })
    .join('---\n')
    .replaceAll('---\n---\n', '---\n');

/** Returns a manifest converter that caches each converted document, because most manifests in these tests differ in one field. */
const ofEachDocument = (convertOne: (document: Fields) => Fields): ((text: string) => string) => {
  const known = new Map<string, string>();
  const convertText = (text: string): string => {
    const converted = known.get(text) ?? write(readValues(text).map(convertOne));
    known.set(text, converted);
    return converted;
  };
  return (text) =>
    text
      .split(/^---\n/m)
      .map(convertText)
      .filter((converted) => converted !== '')
      .join('---\n');
};

const mapOf = (value: unknown): Fields => (isMap(value) ? value : {});

/** Builds a map without its undefined fields. */
const set = (fields: Fields): Fields => Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined));
const setOrNone = (fields: Fields): Fields | undefined => (Object.keys(set(fields)).length === 0 ? undefined : set(fields));

/** Converts one document to v1beta2. */
export const asV1Beta2 = (document: Fields): Fields => {
  const { apiVersion, spec, ...rest } = document;
  const version = String(apiVersion).replace(/v1beta1$/, 'v1beta2');
  const converted = spec === undefined ? {} : { spec: convertSpec(String(document['kind']), mapOf(convertValues(spec))) };
  return { ...rest, apiVersion: version, ...converted };
};

const convertSpec = (kind: string, spec: Fields): Fields => {
  if (kind === 'KubeadmControlPlane') return convertControlPlane(spec);
  if (kind === 'MachineDeployment') return convertDeployment(spec);
  if (kind === 'MachineHealthCheck') return convertHealthCheck(spec);
  return kind === 'DockerCluster' || kind === 'SSHCluster' ? convertDomains(spec) : spec;
};

/** Converts references and arguments at any depth. */
const convertValues = (value: unknown): unknown => {
  if (Array.isArray(value)) return value.map(convertValues);
  if (!isMap(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, inner]) => {
      if (/^(kubeletE|e)xtraArgs$/.test(key) && isMap(inner)) {
        return [key, Object.entries(inner).map(([name, argument]) => ({ name, value: argument }))];
      }
      if (key.endsWith('Ref') && isMap(inner) && inner['kind'] !== undefined) {
        const { apiVersion, kind, name } = inner;
        return [key, set({ apiGroup: String(apiVersion).split('/')[0], kind, name })];
      }
      return [key, convertValues(inner)];
    }),
  );
};

const UNITS: Readonly<Record<string, number>> = { s: 1, m: 60, h: 3600 };
const toSeconds = (duration: unknown): unknown => {
  const [, amount, unit = ''] = /^(\d+)([smh])$/.exec(String(duration)) ?? [];
  return amount === undefined ? duration : Number(amount) * (UNITS[unit] ?? 0);
};

const moveTimeouts = ({ nodeDrainTimeout, nodeVolumeDetachTimeout, nodeDeletionTimeout, ...fields }: Fields): Fields =>
  set({
    ...fields,
    deletion: setOrNone({
      nodeDrainTimeoutSeconds: nodeDrainTimeout === undefined ? undefined : toSeconds(nodeDrainTimeout),
      nodeVolumeDetachTimeoutSeconds: nodeVolumeDetachTimeout === undefined ? undefined : toSeconds(nodeVolumeDetachTimeout),
      nodeDeletionTimeoutSeconds: nodeDeletionTimeout === undefined ? undefined : toSeconds(nodeDeletionTimeout),
    }),
  });

const convertControlPlane = (spec: Fields): Fields => {
  const { machineTemplate, kubeadmConfigSpec, rolloutBefore, rolloutAfter, rolloutStrategy, ...rest } = spec;
  const { remediationStrategy, machineNamingStrategy, ...fields } = rest;
  const { metadata, ...machine } = mapOf(machineTemplate);
  return set({
    ...fields,
    machineTemplate: set({ metadata, spec: moveTimeouts(machine) }),
    kubeadmConfigSpec: moveTimeLimit(mapOf(kubeadmConfigSpec)),
    rollout: setOrNone({ before: rolloutBefore, after: rolloutAfter, strategy: rolloutStrategy }),
    remediation: isMap(remediationStrategy) ? convertRemediation(remediationStrategy) : remediationStrategy,
    machineNaming: machineNamingStrategy,
  });
};

const moveTimeLimit = (config: Fields): Fields => {
  const { apiServer, ...configuration } = mapOf(config['clusterConfiguration']);
  const { timeoutForControlPlane, ...server } = mapOf(apiServer);
  if (timeoutForControlPlane === undefined) return config;
  const timeouts = { controlPlaneComponentHealthCheckSeconds: toSeconds(timeoutForControlPlane) };
  return {
    ...config,
    clusterConfiguration: { ...configuration, apiServer: server },
    initConfiguration: { ...mapOf(config['initConfiguration']), timeouts },
  };
};

const convertDeployment = (spec: Fields): Fields => {
  const { strategy, minReadySeconds, rolloutAfter, machineNamingStrategy, template, ...fields } = spec;
  const { rollingUpdate, remediation, ...rollout } = mapOf(strategy);
  const { deletePolicy, ...amounts } = mapOf(rollingUpdate);
  const { metadata, spec: machine } = mapOf(template);
  return set({
    ...fields,
    template: set({ metadata, spec: set({ ...moveTimeouts(mapOf(machine)), minReadySeconds }) }),
    rollout: setOrNone({
      after: rolloutAfter,
      strategy: setOrNone({ ...rollout, rollingUpdate: setOrNone(amounts) }),
    }),
    deletion: setOrNone({ order: deletePolicy }),
    remediation,
    machineNaming: machineNamingStrategy,
  });
};

const secondsOf = (duration: unknown): unknown => (duration === undefined ? undefined : toSeconds(duration));

const convertRemediation = ({ retryPeriod, minHealthyPeriod, ...fields }: Fields): Fields =>
  set({ ...fields, retryPeriodSeconds: secondsOf(retryPeriod), minHealthyPeriodSeconds: secondsOf(minHealthyPeriod) });

const convertHealthCheck = (spec: Fields): Fields => {
  const {
    unhealthyConditions,
    unhealthyMachineConditions,
    nodeStartupTimeout,
    maxUnhealthy,
    unhealthyRange,
    remediationTemplate,
    ...fields
  } = spec;
  const unhealthyNodeConditions = Array.isArray(unhealthyConditions)
    ? unhealthyConditions.map((condition) => {
        const { timeout, ...rest } = mapOf(condition);
        return set({ ...rest, timeoutSeconds: secondsOf(timeout) });
      })
    : unhealthyConditions;
  return set({
    ...fields,
    checks: setOrNone({ unhealthyNodeConditions, unhealthyMachineConditions, nodeStartupTimeoutSeconds: secondsOf(nodeStartupTimeout) }),
    remediation: setOrNone({
      triggerIf: setOrNone({ unhealthyLessThanOrEqualTo: maxUnhealthy, unhealthyInRange: unhealthyRange }),
      templateRef: remediationTemplate,
    }),
  });
};

const convertDomains = ({ failureDomains, ...spec }: Fields): Fields =>
  set({
    ...spec,
    failureDomains: isMap(failureDomains)
      ? Object.entries(failureDomains).map(([name, domain]) => ({ name, ...mapOf(domain) }))
      : failureDomains,
  });

const DEV_KINDS: Readonly<Record<string, string>> = {
  DockerCluster: 'DevCluster',
  DockerMachineTemplate: 'DevMachineTemplate',
};

/** Converts one document to the Dev kinds, in its own API version. */
export const asDevKind = (document: Fields): Fields => {
  const kind = String(document['kind']);
  const renamed = mapOf(renameReferences(document));
  const dev = DEV_KINDS[kind];
  if (dev === undefined) return renamed;
  const spec = mapOf(document['spec']);
  if (kind === 'DockerCluster') return { ...renamed, kind: dev, spec: moveBackend(spec, 'controlPlaneEndpoint') };
  const template = mapOf(spec['template']);
  return {
    ...renamed,
    kind: dev,
    spec: { ...spec, template: { ...template, spec: moveBackend(mapOf(template['spec']), 'providerID') } },
  };
};

/** Moves all fields except `outside` to `backend.docker`, where the Dev kinds have them. */
const moveBackend = ({ ...fields }: Fields, outside: string): Fields => {
  const { [outside]: kept, ...docker } = fields;
  return set({ [outside]: kept, backend: { docker } });
};

const renameReferences = (value: unknown): unknown => {
  if (Array.isArray(value)) return value.map(renameReferences);
  if (!isMap(value)) return value;
  return Object.fromEntries(
    Object.entries(value).map(([key, inner]) => {
      if (!key.endsWith('Ref') || !isMap(inner)) return [key, renameReferences(inner)];
      const kind = String(inner['kind']);
      return [key, { ...inner, kind: DEV_KINDS[kind] ?? kind }];
    }),
  );
};

const toDockerV1Beta2 = ofEachDocument(asV1Beta2);
const toDevV1Beta2 = ofEachDocument((document) => asDevKind(asV1Beta2(document)));
const toDockerDev = ofEachDocument(asDevKind);
