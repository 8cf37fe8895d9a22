import { z } from 'zod';
import { apiVersionOf } from '../../kinds.ts';
import { checkFailureDomain } from '../../validation/labels.ts';
import { checkObjectName } from '../../validation/names.ts';
import { controlPlaneEndpoint } from '../cluster.ts';
import { dockerClusterFields, dockerMachineFields, failureDomainFields, providerID } from '../docker.ts';
import { list, object, text } from '../fields.ts';
import { objectMeta, status, templateMeta } from '../metadata.ts';

export const failureDomainsV1Beta2 = list(object({ name: text(checkFailureDomain), ...failureDomainFields }), {
  max: 100,
  key: ({ name }) => name,
})
  // Converts v1beta2's list of failure domains to v1beta1's map by name.
  .transform((domains) => Object.fromEntries(domains.map(({ name, ...fields }) => [name, fields])));

/** Fields of a v1beta2 DockerCluster, which spec.backend.docker of a DevCluster has too. */
export const dockerClusterFieldsV1Beta2 = { ...dockerClusterFields, failureDomains: failureDomainsV1Beta2.optional() };

export const dockerClusterV1Beta2 = object({
  apiVersion: z.literal(apiVersionOf('DockerCluster', 'v1beta2')),
  kind: z.literal('DockerCluster'),
  metadata: objectMeta(checkObjectName),
  spec: object({ controlPlaneEndpoint, ...dockerClusterFieldsV1Beta2 }).optional(),
  status,
});

export const dockerMachineTemplateV1Beta2 = object({
  apiVersion: z.literal(apiVersionOf('DockerMachineTemplate', 'v1beta2')),
  kind: z.literal('DockerMachineTemplate'),
  metadata: objectMeta(checkObjectName),
  spec: object({
    template: object({ metadata: templateMeta.optional(), spec: object({ ...dockerMachineFields, providerID }) }),
  }),
  status,
});
