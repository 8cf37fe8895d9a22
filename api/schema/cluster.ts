import { z } from 'zod';
import { INFRASTRUCTURE_CLUSTERS, type Kind, type Version } from '../kinds.ts';
import { DEFAULT_NETWORK } from '../defaults.ts';
import { checkEndpointHost } from '../validation/hosts.ts';
import { checkServiceDomain } from '../validation/names.ts';
import { checkNetwork } from '../validation/networks.ts';
import { checked, integer, notSupported, object, orUnset, text } from './fields.ts';
import { headOf, status } from './metadata.ts';
import { groupReferenceTo, referenceTo, type Target } from './references.ts';
import type { Check } from '../validation/wrong.ts';

const checkSingleStack: Check<readonly string[]> = ({ length }) =>
  length > 1
    ? {
        reason: 'Unsupported value',
        message: `has ${length} networks; dual-stack clusters are not supported`,
        expected: 'write one IPv4 network',
      }
    : undefined;

const networkRange = (description: string, usual: string, example = usual) =>
  object({
    cidrBlocks: checked(z.array(text(checkNetwork(example))), checkSingleStack)
      .optional()
      .meta({ description, default: [usual] }),
  });

/** Schema of an endpoint that the user chooses. An empty host with port 0 counts as not set, because Cluster API writes it that way. */
export const chosenEndpoint = orUnset(
  object({
    host: text(checkEndpointHost).describe('Address of an existing load balancer, or with `loadBalancer` an unused IPv4 address.'),
    port: integer({ min: 1, max: 65_535, expected: 'use a port such as 6443' })
      .optional()
      .describe(`Default: \`apiServerPort\` of the Cluster, ${DEFAULT_NETWORK.apiServerPort}.`),
  }),
);

/** Schema of controlPlaneEndpoint for Docker clusters, whose endpoint Slipway creates itself. checkEndpoint says which values can mean it. */
export const controlPlaneEndpoint = orUnset(object({ host: z.string().optional(), port: z.int().optional() })).describe(
  "Not used. Accepted if it can mean the cluster's own load balancer: `CLUSTER-lb`, or an address in 172.16.0.0/12.",
);

/** Fields of a Cluster's spec, except references, that are the same in all versions of Cluster API. */
const clusterFields = {
  paused: notSupported('a manifest cannot pause a cluster', 'leave it out, and use "slipway pause cluster NAME"'),
  clusterNetwork: object({
    apiServerPort: integer({ min: 1, max: 65_535, expected: 'use a port such as 6443' }).optional().meta({
      description: 'Port of the API servers and the load balancer. Must not be a port that the machines already use.',
      default: DEFAULT_NETWORK.apiServerPort,
    }),
    services: networkRange(
      'One IPv4 network from /12 to /28 that does not overlap the Pod network.',
      DEFAULT_NETWORK.serviceCIDR,
    ).optional(),
    pods: networkRange(
      "One IPv4 network. Each Node gets a /24 of it, unless the controller manager's node-cidr-mask-size sets another size, and one must remain free.",
      DEFAULT_NETWORK.podCIDR,
    ).optional(),
    serviceDomain: text(checkServiceDomain)
      .optional()
      .meta({ description: 'Domain of the Services.', default: DEFAULT_NETWORK.serviceDomain }),
  }).optional(),
  controlPlaneEndpoint: chosenEndpoint.describe("The same as in the cluster's infrastructure."),
  topology: z.unknown().optional().describe('Names a ClusterClass, from which Slipway makes the two references and their objects.'),
  availabilityGates: notSupported('availability gates are not supported', 'leave it out'),
};

const clusterOf = (version: Version<'Cluster'>, reference: (...kinds: readonly [Kind, ...Kind[]]) => z.ZodType<Target>) =>
  object({
    ...headOf('Cluster', version),
    spec: object({
      ...clusterFields,
      controlPlaneRef: reference('KubeadmControlPlane'),
      infrastructureRef: reference(...INFRASTRUCTURE_CLUSTERS),
    }),
    status,
  });

export const clusterSchema = clusterOf('v1beta1', referenceTo);
export const clusterV1Beta2 = clusterOf('v1beta2', groupReferenceTo);
