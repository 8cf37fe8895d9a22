import { z } from 'zod';
import { apiVersionOf, MACHINE_TEMPLATES } from '../kinds.ts';
import { DEFAULT_REPLICAS } from '../defaults.ts';
import { LIMITS, NAME_LENGTHS } from '../limits.ts';
import { checkName, checkObjectName } from '../validation/names.ts';
import { integer, notSupported, object, only, text, type Body } from './fields.ts';
import { workerConfigSchema } from './kubeadm-config.ts';
import { machineFields, onlyNumber } from './machines.ts';
import { labels, objectMeta, status, templateMeta } from './metadata.ts';
import { referenceTo } from './references.ts';
import { deploymentRemediation } from './remediation.ts';
import { checkAmounts, minReadySeconds, progressDeadlineSeconds, rollingUpdateFields, rolloutAfter, rolloutType } from './rollout.ts';
import { versionField } from './version.ts';

/**
 * Order in which surplus Machines are removed. It is part of the rollout strategy in v1beta1, and a separate field in
 * v1beta2.
 */
export const deletionOrder = z.enum(['', 'Random', 'Newest', 'Oldest']).optional().meta({
  description: 'Which Machines a scale-down removes first. Unhealthy Machines are always removed before healthy ones.',
  default: 'Random',
});

const strategy = object({
  type: rolloutType,
  rollingUpdate: object({ ...rollingUpdateFields, deletePolicy: deletionOrder }).optional(),
  remediation: deploymentRemediation,
}).superRefine(checkAmounts);

export const deploymentMeta = objectMeta(checkName(NAME_LENGTHS.machineDeployment));

const CLUSTER_NAME = 'Name of the Cluster.';

/** Fields of a MachineDeployment that are the same in all versions of Cluster API. */
export const deploymentFields = {
  clusterName: text(checkObjectName).describe(CLUSTER_NAME),
  replicas: integer({
    min: 0,
    max: LIMITS.machines,
    expected: `use a number from 0 to ${LIMITS.machines}`,
  })
    .optional()
    .meta({ description: 'Machines of the pool.', default: DEFAULT_REPLICAS }),
  selector: object({
    matchLabels: labels.optional().describe('Must match the labels of the template.'),
    matchExpressions: notSupported('selectors by expression are not supported', 'use matchLabels, or leave the selector empty'),
  }).optional(),
  paused: notSupported('a MachineDeployment that is paused from the start would never be created', 'leave it out'),
};

/** Fields of the Machine template, except references, that are the same in all versions of Cluster API. */
export const workerFields = {
  clusterName: text(checkObjectName).describe(CLUSTER_NAME),
  version: versionField,
  providerID: notSupported('is set when the machine is created', 'leave it out'),
  // checkDeploymentRules checks that the cluster's infrastructure has this failure domain.
  failureDomain: z.string().optional().describe("Failure domain of the Machines. Must be one of the infrastructure's, if that lists any."),
};

export const dataSecretName = notSupported('Slipway writes the bootstrap data itself', 'use configRef');

export const deploymentNaming = object({
  template: only(['', '{{ .machineSet.name }}-{{ .random }}'], { message: 'names of Machines cannot be chosen' }),
});

export const machineDeploymentSchema = object({
  apiVersion: z.literal(apiVersionOf('MachineDeployment')),
  kind: z.literal('MachineDeployment'),
  metadata: deploymentMeta,
  spec: object({
    ...deploymentFields,
    template: object({
      metadata: templateMeta.optional(),
      spec: object({
        ...workerFields,
        bootstrap: object({ configRef: referenceTo('KubeadmConfigTemplate'), dataSecretName }),
        infrastructureRef: referenceTo(...MACHINE_TEMPLATES),
        ...machineFields,
      }),
    }),
    strategy: strategy.optional(),
    machineNamingStrategy: deploymentNaming.optional(),
    minReadySeconds,
    revisionHistoryLimit: onlyNumber(1, 'the length of the history cannot be chosen'),
    progressDeadlineSeconds,
    rolloutAfter,
  }),
  status,
});

export type MachineDeploymentManifest = Body<typeof machineDeploymentSchema>;

export const kubeadmConfigTemplateSchema = object({
  apiVersion: z.literal(apiVersionOf('KubeadmConfigTemplate')),
  kind: z.literal('KubeadmConfigTemplate'),
  metadata: objectMeta(checkObjectName),
  spec: object({ template: object({ metadata: templateMeta.optional(), spec: workerConfigSchema }) }),
});

export type KubeadmConfigTemplateManifest = Body<typeof kubeadmConfigTemplateSchema>;
