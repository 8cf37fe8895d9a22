/**
 * The shapes of a ClusterClass and of a Cluster's topology. A field that is `copied` goes into a derived document, whose own schema checks
 * it.
 */
import { z } from 'zod';
import type { Version } from '../kinds.ts';
import { LIMITS } from '../limits.ts';
import { checkDuration } from '../validation/durations.ts';
import { checkGoPattern } from '../validation/go-patterns.ts';
import { checkThat } from '../validation/wrong.ts';
import { integer, list, notSupported, object, only, text } from './fields.ts';
import { status, templateMeta } from './metadata.ts';

const copied = z.unknown().optional();
const copiedFields = (...names: readonly string[]) => Object.fromEntries(names.map((name) => [name, copied]));
const optional = (fields: z.ZodRawShape) => object(fields).optional();
const named = <Item extends z.ZodType<{ readonly name: string }>>(item: Item, max = 1000) =>
  list(item, { max, key: ({ name }) => name }).optional();

const goTemplate = text(
  checkThat(({ length }) => length <= LIMITS.textLength, {
    reason: 'Too long',
    message: `has more than ${LIMITS.textLength} characters`,
    expected: 'split it into several patches',
  }),
).optional();

const bound = integer({ min: 0, max: Number.MAX_SAFE_INTEGER, expected: 'write a whole number' }).optional();

const variableSchema: z.ZodType = z.lazy(() =>
  object({
    type: z.enum(['', 'object', 'array', 'string', 'integer', 'number', 'boolean']).optional(),
    properties: z.record(z.string(), variableSchema).optional(),
    ...Object.fromEntries(['additionalProperties', 'items', 'not'].map((name) => [name, variableSchema.optional()])),
    ...Object.fromEntries(['allOf', 'oneOf', 'anyOf'].map((name) => [name, z.array(variableSchema).optional()])),
    ...Object.fromEntries(['Properties', 'Items', 'Length'].flatMap((of) => [`min${of}`, `max${of}`]).map((name) => [name, bound])),
    ...copiedFields('description', 'example', 'default', 'format', 'x-metadata'),
    pattern: text(checkGoPattern).optional(),
    ...Object.fromEntries(['minimum', 'maximum'].map((name) => [name, z.number().optional()])),
    ...Object.fromEntries(['exclusiveMinimum', 'exclusiveMaximum', 'uniqueItems'].map((name) => [name, z.boolean().optional()])),
    ...copiedFields('x-kubernetes-preserve-unknown-fields', 'x-kubernetes-int-or-string', 'x-kubernetes-validations'),
    required: z.array(z.string()).optional(),
    enum: z.array(z.unknown()).optional(),
  }),
);

const variable = object({
  name: text(
    checkThat((name) => name !== 'builtin', { message: 'is the name of the built-in variables', expected: 'choose another' }),
    checkThat(/^[^.]*$/, { message: 'has a dot, which a patch reads as a path', expected: 'choose another' }),
  ),
  required: z.boolean().optional(),
  schema: object({ openAPIV3Schema: variableSchema }),
  ...copiedFields('metadata', 'deprecatedV1Beta1Metadata'),
});

const variablePath = text(
  checkThat((path) => path.split('.').every((part) => /^[^[\]]*(\[\d+\])?$/.test(part)), {
    message: 'is no path of a variable',
    expected: 'write one such as proxy.hosts[0].name',
  }),
);

const classNames = optional({ names: z.array(z.string()).optional() });
const NO_EXTENSIONS = 'only a management cluster can call a Runtime Extension';

const patch = object({
  name: z.string(),
  description: copied,
  enabledIf: goTemplate,
  external: notSupported(`external patches are not supported: ${NO_EXTENSIONS}`, 'write its changes as definitions with jsonPatches'),
  definitions: z
    .array(
      object({
        selector: object({
          apiVersion: z.string(),
          kind: z.string(),
          matchResources: object({
            controlPlane: z.boolean().optional(),
            infrastructureCluster: z.boolean().optional(),
            machineDeploymentClass: classNames,
            machinePoolClass: classNames,
          }),
        }),
        jsonPatches: z.array(
          object({
            op: z.enum(['add', 'replace', 'remove']),
            path: text(checkThat(/^\/(spec$|spec\/|metadata\/)/, { message: 'is outside of the spec', expected: 'begin it with /spec/' })),
            value: copied,
            valueFrom: optional({ variable: variablePath.optional(), template: goTemplate }),
          }),
        ),
      }),
    )
    .optional(),
});

const target = { apiVersion: z.string(), kind: z.string(), name: z.string() };
const timeouts = ['nodeDrainTimeout', 'nodeVolumeDetachTimeout', 'nodeDeletionTimeout'] as const;
const metadata = templateMeta.optional();
const naming = optional({ template: goTemplate });
const amounts = ['maxSurge', 'maxUnavailable'];

/** The parts that differ between the versions. `health` takes the fields that only a topology has. */
const PARTS = {
  v1beta1: {
    reference: { ref: object({ ...target, namespace: copied }) },
    naming: { namingStrategy: naming },
    deletion: () => Object.fromEntries(timeouts.map((name) => [name, text(checkDuration).optional()])),
    health: (ofTopology: boolean) => ({
      machineHealthCheck: optional({
        ...(ofTopology && { enable: z.boolean().optional() }),
        ...copiedFields('unhealthyConditions', 'unhealthyMachineConditions', 'maxUnhealthy', 'unhealthyRange'),
        ...copiedFields('nodeStartupTimeout', 'remediationTemplate'),
      }),
    }),
    rollout: {
      strategy: optional({
        type: copied,
        rollingUpdate: optional(copiedFields(...amounts, 'deletePolicy')),
        remediation: optional({ maxInFlight: copied }),
      }),
      rollout: optional({ after: copied }),
    },
  },
  v1beta2: {
    reference: { templateRef: object(target) },
    naming: { naming },
    deletion: (...more: readonly string[]) => ({ deletion: optional(copiedFields(...timeouts.map((name) => `${name}Seconds`), ...more)) }),
    health: (ofTopology: boolean) => ({
      healthCheck: optional({ ...(ofTopology && { enabled: z.boolean().optional() }), ...copiedFields('checks', 'remediation') }),
    }),
    rollout: { rollout: optional(copiedFields('after', 'strategy')) },
  },
};

/** Returns the fields that a class and a topology can both set, for each kind of owner of Machines. */
const settingsOf = (version: Version<'Cluster'>, ofTopology: boolean) => {
  const { deletion, health, rollout } = PARTS[version];
  return {
    controlPlane: { ...deletion(), ...health(ofTopology), ...copiedFields('taints', 'readinessGates') },
    deployment: {
      ...deletion('order'),
      ...health(ofTopology),
      ...rollout,
      ...copiedFields('taints', 'readinessGates', 'minReadySeconds', 'failureDomain'),
    },
    pool: { ...deletion(), ...copiedFields('taints', 'minReadySeconds', 'failureDomains') },
  };
};

export const clusterClassSchema = (version: Version<'Cluster'>) => {
  const { reference, naming: nameField } = PARTS[version];
  const settings = settingsOf(version, false);
  const templates = { metadata, bootstrap: object(reference), infrastructure: object(reference) };
  const isOld = version === 'v1beta1';
  const workers = (fields: z.ZodRawShape) =>
    list(object({ ...fields, ...nameField, ...(isOld ? { template: object(templates) } : templates), class: z.string() }), {
      max: 100,
      key: (each) => each.class,
    }).optional();
  return object({
    ...copiedFields('apiVersion', 'kind', 'metadata'),
    spec: object({
      infrastructure: object({ ...reference, ...(!isOld && nameField) }),
      ...(isOld && { infrastructureNamingStrategy: naming }),
      controlPlane: object({ metadata, ...reference, machineInfrastructure: object(reference), ...nameField, ...settings.controlPlane }),
      workers: optional({ machineDeployments: workers(settings.deployment), machinePools: workers(settings.pool) }),
      variables: named(variable),
      patches: named(patch),
      upgrade: notSupported(
        `upgrade plans are not supported: ${NO_EXTENSIONS}`,
        'leave it out: Slipway passes each minor version by itself',
      ),
      ...copiedFields('availabilityGates', 'kubernetesVersions'),
    }),
    status,
  });
};

const values = named(
  object({ name: z.string(), value: copied, definitionFrom: only(['', 'inline'], { message: 'external patches are not supported' }) }),
);

export const topologySchema = (version: Version<'Cluster'>) => {
  const settings = settingsOf(version, true);
  const own = { metadata, replicas: copied, variables: optional({ overrides: values }) };
  const workers = (fields: z.ZodRawShape) =>
    named(object({ ...fields, ...own, class: z.string(), name: z.string() }), LIMITS.documents / 4);
  return object({
    ...(version === 'v1beta1'
      ? { class: z.string(), classNamespace: copied, rolloutAfter: copied }
      : { classRef: object({ name: z.string(), namespace: copied }) }),
    version: copied,
    controlPlane: optional({ ...own, ...settings.controlPlane, rollout: optional({ after: copied }) }),
    workers: optional({ machineDeployments: workers(settings.deployment), machinePools: workers(settings.pool) }),
    variables: values,
  });
};
