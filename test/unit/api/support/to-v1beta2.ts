import { parseAllDocuments } from 'yaml';
import { isMap } from '../../../../api/read/manifest-document.ts';
import { makeManifest, withSettings, writeDocuments, type Fields, type Setting } from './small-manifest.ts';
import { defined } from '../../../../api/defined.ts';

/**
 * Converts a v1beta1 manifest to v1beta2. It is written by hand after Cluster API's conversion functions, so that
 * tests do not compare the product with itself. Fields that v1beta2 lacks stay unchanged.
 */
export const toV1Beta2 = (text: string): string => writeDocuments(readValues(text).map(asV1Beta2));

/** Parses a multi-document YAML text into plain objects, and skips empty documents. */
export const readValues = (text: string): readonly Fields[] =>
  parseAllDocuments(text)
    .map((document) => mapOf(document.toJS()))
    .filter((document) => Object.keys(document).length > 0);

/** Returns the YAML text of a minimal v1beta2 manifest with the given fields set. */
export const writeV1Beta2 = (...settings: readonly Setting[]): string =>
  writeDocuments(makeManifest().map((document) => withSettings(asV1Beta2(document), ...settings)));

const mapOf = (value: unknown): Fields => (isMap(value) ? value : {});

const unlessEmpty = (fields: Fields): Fields | undefined => (Object.keys(defined(fields)).length === 0 ? undefined : defined(fields));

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

/** Converts object references and extraArgs maps to their v1beta2 form, at any depth. */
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
        return [key, defined({ apiGroup: String(apiVersion).split('/')[0], kind, name })];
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
  defined({
    ...fields,
    deletion: unlessEmpty({
      nodeDrainTimeoutSeconds: toSeconds(nodeDrainTimeout),
      nodeVolumeDetachTimeoutSeconds: toSeconds(nodeVolumeDetachTimeout),
      nodeDeletionTimeoutSeconds: toSeconds(nodeDeletionTimeout),
    }),
  });

const convertControlPlane = (spec: Fields): Fields => {
  const { machineTemplate, kubeadmConfigSpec, rolloutBefore, rolloutAfter, rolloutStrategy, ...rest } = spec;
  const { remediationStrategy, machineNamingStrategy, ...fields } = rest;
  const { metadata, ...machine } = mapOf(machineTemplate);
  return defined({
    ...fields,
    machineTemplate: defined({ metadata, spec: moveTimeouts(machine) }),
    kubeadmConfigSpec: moveTimeLimit(mapOf(kubeadmConfigSpec)),
    rollout: unlessEmpty({ before: rolloutBefore, after: rolloutAfter, strategy: rolloutStrategy }),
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
  return defined({
    ...fields,
    template: defined({ metadata, spec: defined({ ...moveTimeouts(mapOf(machine)), minReadySeconds }) }),
    rollout: unlessEmpty({
      after: rolloutAfter,
      strategy: unlessEmpty({ ...rollout, rollingUpdate: unlessEmpty(amounts) }),
    }),
    deletion: unlessEmpty({ order: deletePolicy }),
    remediation,
    machineNaming: machineNamingStrategy,
  });
};

const convertRemediation = ({ retryPeriod, minHealthyPeriod, ...fields }: Fields): Fields =>
  defined({ ...fields, retryPeriodSeconds: toSeconds(retryPeriod), minHealthyPeriodSeconds: toSeconds(minHealthyPeriod) });

const convertConditions = (conditions: unknown): unknown =>
  Array.isArray(conditions)
    ? conditions.map((condition) => {
        const { timeout, ...rest } = mapOf(condition);
        return defined({ ...rest, timeoutSeconds: toSeconds(timeout) });
      })
    : conditions;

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
  return defined({
    ...fields,
    checks: unlessEmpty({
      unhealthyNodeConditions: convertConditions(unhealthyConditions),
      unhealthyMachineConditions: convertConditions(unhealthyMachineConditions),
      nodeStartupTimeoutSeconds: toSeconds(nodeStartupTimeout),
    }),
    remediation: unlessEmpty({
      triggerIf: unlessEmpty({ unhealthyLessThanOrEqualTo: maxUnhealthy, unhealthyInRange: unhealthyRange }),
      templateRef: remediationTemplate,
    }),
  });
};

const convertDomains = ({ failureDomains, ...spec }: Fields): Fields =>
  defined({
    ...spec,
    failureDomains: isMap(failureDomains)
      ? Object.entries(failureDomains).map(([name, domain]) => ({ name, ...mapOf(domain) }))
      : failureDomains,
  });

const DEV_KINDS: Readonly<Record<string, string>> = {
  DockerCluster: 'DevCluster',
  DockerMachineTemplate: 'DevMachineTemplate',
};

/** Converts a manifest document from a Docker kind to the matching Dev kind, such as DevCluster, and keeps its API version. */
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

/** Moves a Docker kind's fields to `backend.docker`, where DevCluster and DevMachineTemplate have them. The field `outside` stays. */
const moveBackend = (fields: Fields, outside: string): Fields => {
  const { [outside]: kept, ...docker } = fields;
  return defined({ [outside]: kept, backend: { docker } });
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
