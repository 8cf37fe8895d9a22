import { z } from 'zod';
import { LIMITS } from '../limits.ts';
import { checkObjectName } from '../validation/names.ts';
import { chosenEndpoint } from './cluster.ts';
import { failureDomains, failureDomainsV1Beta2, preLoadImages } from './docker.ts';
import { addWrong, checked, integer, list, notEmpty, object, text } from './fields.ts';
import { labelSelector } from './label-selector.ts';
import { headOf, status, templateMeta } from './metadata.ts';
import { parameters } from './provisioner.ts';
import { providerID } from './machines.ts';
import { conflictsWith, missing } from '../validation/wrong.ts';

const controlPlaneEndpoint = chosenEndpoint.describe(
  'Where clients reach the API servers. Default: the address of the only control-plane Machine, which cannot be replaced until the cluster gets an endpoint.',
);

const loadBalancer = object({
  onControlPlanes: z
    .boolean()
    .optional()
    .describe('The control planes hold the address themselves. If its holder fails, it moves to another.'),
  hosts: checked(
    list(text(checkObjectName), { max: LIMITS.loadBalancerHosts, key: (name) => name }),
    notEmpty('name two hosts of the inventory; they are then not used for Machines'),
  )
    .optional()
    .describe('Instead of `onControlPlanes`: names of the inventory hosts that run HAProxy. If one fails, the address moves to another.'),
  pool: text(checkObjectName)
    .optional()
    .describe(
      'Instead of `hosts`: an SSHHostPool whose provisioner makes the endpoint: a load balancer of its cloud, or an address and two machines that run HAProxy.',
    ),
  virtualRouterID: integer({ min: 1, max: 255, expected: 'use a number from 1 to 255 that no other VRRP router in the network has' })
    .optional()
    .describe('VRRP router ID, unique in the network. Default: the last number of the address.'),
})
  .superRefine((given, context) => {
    if (given.pool === undefined && given.hosts === undefined && given.onControlPlanes !== true) {
      addWrong(
        context,
        ['hosts'],
        missing('write onControlPlanes: true, name two hosts of the inventory, or write pool with an SSHHostPool that has a provisioner'),
      );
    }
    for (const field of ['hosts', 'pool'] as const) {
      if (given.onControlPlanes === true && given[field] !== undefined) addWrong(context, [field], conflictsWith('onControlPlanes'));
    }
    for (const field of ['hosts', 'virtualRouterID'] as const) {
      if (given.pool === undefined || given[field] === undefined) continue;
      addWrong(context, [field], conflictsWith('pool'));
    }
  })
  .optional();

const selfFencing = z.boolean().optional().meta({
  description:
    'A host that is cut off stops the Pods that must not run twice, so that Slipway can move them without a power command. Needs three hosts.',
  default: false,
});

const sshClusterOf = <FailureDomains extends z.ZodType>(version: 'v1beta1' | 'v1beta2', domains: FailureDomains) =>
  object({
    ...headOf('SSHCluster', version),
    spec: object({ controlPlaneEndpoint, loadBalancer, selfFencing, failureDomains: domains.optional() }).optional(),
    status,
  });

export const sshClusterSchema = sshClusterOf('v1beta1', failureDomains);
export const sshClusterV1Beta2 = sshClusterOf('v1beta2', failureDomainsV1Beta2);

const sshMachineTemplateOf = (version: 'v1beta1' | 'v1beta2') =>
  object({
    ...headOf('SSHMachineTemplate', version),
    spec: object({
      template: object({
        metadata: templateMeta.optional(),
        spec: object({
          pool: text(checkObjectName).optional().describe('Name of an SSHHostPool. Default: hosts of any pool.'),
          hostSelector: labelSelector().optional().describe('Selects hosts by their labels. Default: all hosts.'),
          parameters: parameters.optional().describe("For the provisioner of `pool`. They replace the pool's parameters, key by key."),
          preLoadImages: preLoadImages.describe(
            "Images to load onto the host before kubeadm runs. They must be present in the Docker engine of the worker's host.",
          ),
          providerID,
        }).superRefine((spec, context) => {
          if (spec.parameters === undefined || spec.pool !== undefined) return;
          addWrong(context, ['pool'], missing('name the SSHHostPool whose provisioner gets the parameters'));
        }),
      }),
    }),
    status,
  }).transform(({ metadata, spec: { template } }) => {
    const { pool, hostSelector, parameters: given, preLoadImages: images } = template.spec;
    const ssh = { pool, hostSelector, parameters: given };
    return { metadata, spec: { template: { metadata: template.metadata, spec: { ssh, preLoadImages: images } } } };
  });

export const sshMachineTemplateSchema = sshMachineTemplateOf('v1beta1');
export const sshMachineTemplateV1Beta2 = sshMachineTemplateOf('v1beta2');
