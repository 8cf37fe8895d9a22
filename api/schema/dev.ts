import { z } from 'zod';
import type { InMemoryMachineSpec, Provisioning } from '../desired-cluster.ts';
import { checkDuration, parseDuration } from '../validation/durations.ts';
import { checkThat } from '../validation/wrong.ts';
import { controlPlaneEndpoint } from './cluster.ts';
import { dockerClusterFields, dockerClusterFieldsV1Beta2, dockerMachineFields } from './docker.ts';
import { addWrong, object, text } from './fields.ts';
import { headOf, status, templateMeta } from './metadata.ts';
import { providerID } from './machines.ts';
import { defined } from '../defined.ts';

/**
 * Checks startupJitter, a decimal number in a string. Cluster API uses a string, because programming languages parse floating-point numbers
 * differently.
 */
const checkJitter = checkThat(/^\d{1,2}(\.\d{1,6})?$/, {
  message: 'must be a number from 0 to 99, in quotes',
  expected: 'write the largest random addition as a share of startupDuration, such as "0.2"',
});

const part = object({
  provisioning: object({ startupDuration: text(checkDuration), startupJitter: text(checkJitter).optional() })
    .transform(({ startupDuration, startupJitter = '0' }): Provisioning => ({
      startupMilliseconds: parseDuration(startupDuration) ?? 0,
      startupJitter: Number(startupJitter),
    }))
    .optional(),
}).optional();

/** spec.template.spec.backend.inMemory of a DevMachineTemplate: how long each part of a simulated machine takes to start. */
const inMemoryMachine = object({ vm: part, node: part, apiServer: part, etcd: part }).transform(
  ({ vm, node, apiServer, etcd }): InMemoryMachineSpec =>
    defined({ vm: vm?.provisioning, node: node?.provisioning, apiServer: apiServer?.provisioning, etcd: etcd?.provisioning }),
);

/**
 * Schema of `backend` in a DevCluster or DevMachineTemplate: Docker containers or simulated machines. The default is Docker, as in Cluster
 * API.
 */
const backendOf = <Docker extends z.ZodType, InMemory extends z.ZodType>(docker: Docker, inMemory: InMemory) =>
  object({ docker: docker.optional(), inMemory: inMemory.optional() }).superRefine((backend, context) => {
    if (backend.docker !== undefined && backend.inMemory !== undefined) {
      addWrong(context, ['inMemory'], {
        reason: 'Forbidden',
        message: 'a machine can have only one backend',
        expected: 'leave out docker or inMemory',
      });
    }
  });

const devClusterOf = <Docker extends z.ZodType>(version: 'v1beta1' | 'v1beta2', docker: Docker) =>
  object({
    ...headOf('DevCluster', version),
    spec: object({ controlPlaneEndpoint, backend: backendOf(docker, object({})).optional() }).optional(),
    status,
  }).transform(({ spec, metadata }) => ({ metadata, spec: spec?.backend?.docker }));

export const devClusterSchema = devClusterOf('v1beta1', object(dockerClusterFields));
export const devClusterV1Beta2 = devClusterOf('v1beta2', object(dockerClusterFieldsV1Beta2));

const devMachineTemplateOf = (version: 'v1beta1' | 'v1beta2') =>
  object({
    ...headOf('DevMachineTemplate', version),
    spec: object({
      template: object({
        metadata: templateMeta.optional(),
        spec: object({ providerID, backend: backendOf(object(dockerMachineFields), inMemoryMachine).optional() }),
      }),
    }),
    status,
  }).transform(({ metadata, spec: { template } }) => ({
    metadata,
    spec: {
      template: { metadata: template.metadata, spec: { ...template.spec.backend?.docker, inMemory: template.spec.backend?.inMemory } },
    },
  }));

export const devMachineTemplateSchema = devMachineTemplateOf('v1beta1');
export const devMachineTemplateV1Beta2 = devMachineTemplateOf('v1beta2');
