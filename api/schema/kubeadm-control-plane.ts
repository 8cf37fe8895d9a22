import { z } from 'zod';
import { apiVersionOf, MACHINE_TEMPLATES } from '../kinds.ts';
import { DEFAULT_REPLICAS } from '../defaults.ts';
import { NAME_LENGTHS } from '../limits.ts';
import { checkName } from '../validation/names.ts';
import { checkControlPlaneReplicas } from '../validation/replicas.ts';
import { checked, object, only, type Body } from './fields.ts';
import { controlPlaneConfigSchema } from './kubeadm-config.ts';
import { machineFields } from './machines.ts';
import { objectMeta, status, templateMeta } from './metadata.ts';
import { referenceTo } from './references.ts';
import { controlPlaneRemediation } from './remediation.ts';
import { controlPlaneStrategy, rolloutAfter, rolloutBefore } from './rollout.ts';
import { versionField } from './version.ts';

export const controlPlaneMeta = objectMeta(checkName(NAME_LENGTHS.controlPlane));

/** Fields of a KubeadmControlPlane that are the same in all versions of Cluster API. */
export const controlPlaneFields = {
  replicas: checked(z.number(), checkControlPlaneReplicas)
    .meta({ enum: [1, 3, 5, 7] })
    .optional()
    .meta({ description: 'Odd, because of etcd quorum.', default: DEFAULT_REPLICAS }),
  version: versionField,
};

export const controlPlaneNaming = object({
  template: only(['', '{{ .kubeadmControlPlane.name }}-{{ .random }}'], {
    message: 'names of Machines cannot be chosen',
  }),
});

export const kubeadmControlPlaneSchema = object({
  apiVersion: z.literal(apiVersionOf('KubeadmControlPlane')),
  kind: z.literal('KubeadmControlPlane'),
  metadata: controlPlaneMeta,
  spec: object({
    ...controlPlaneFields,
    machineTemplate: object({
      metadata: templateMeta.optional(),
      infrastructureRef: referenceTo(...MACHINE_TEMPLATES),
      ...machineFields,
    }),
    kubeadmConfigSpec: controlPlaneConfigSchema,
    rolloutBefore,
    rolloutAfter,
    rolloutStrategy: controlPlaneStrategy,
    remediationStrategy: controlPlaneRemediation,
    machineNamingStrategy: controlPlaneNaming.optional(),
  }),
  status,
});

export type KubeadmControlPlaneManifest = Body<typeof kubeadmControlPlaneSchema>;
