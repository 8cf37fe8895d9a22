import { z } from 'zod';

/** Version of the protocol between Slipway and provisioner programs. Within a version, Slipway only adds optional fields and requests. */
export const PROVISIONER_API_VERSION = 'provisioner.slipway.dev/v1alpha1';

const apiVersion = z.literal(PROVISIONER_API_VERSION);
const word = z.string().min(1).max(253);
const port = z.int().min(1).max(65_535);
const address = z.union([z.ipv4(), z.ipv6(), z.hostname()], { error: 'expected an IP address or a DNS name' });
/** Allows no spaces or quotes, because it becomes an argument of the kubelet. */
const providerID = z.string().regex(/^[\w.+-]{1,63}:\/\/[\w.:/@=+-]{1,448}$/, 'expected an ID such as openstack:///4f1c…');
const values = z.record(z.string(), z.unknown());

const ofPool = {
  apiVersion,
  pool: word.describe('Name of the SSHHostPool.'),
  parameters: values.describe("The pool's parameters. In a CreateRequest, those of the machine template replace them key by key."),
  tags: z
    .record(z.string(), z.string())
    .describe('Put all of these tags on every resource that you create. The request applies to the resources that have all of them.'),
};
const cluster = z.object({ name: word, uid: word, apiServerPort: port, podCIDR: word });
const shared = values.describe('The `shared` values that the program returned for the PrepareRequest; empty if it returned none.');
const order = word.describe('ID of the order, and value of the tag `slipway-order`. It is a valid host name: use it to name the machine.');
const id = word.describe("The cloud's ID of the machine, from its CreateAnswer.");
const role = z.enum(['control-plane', 'worker', 'load-balancer', 'bastion']);
const place = word.describe('What the machine fails together with, such as the name of its hypervisor.');
const sentences = z.array(z.string().max(1000)).max(20);

export const provisionerRequestSchema = z.discriminatedUnion('kind', [
  z.object({
    kind: z.literal('PrepareRequest'),
    ...ofPool,
    cluster,
    endpoint: z
      .object({
        port,
        host: address.optional().describe('Set once the cluster uses this address. Make no endpoint with another, but answer `problems`.'),
      })
      .optional()
      .describe('Set if the cluster takes its endpoint from this pool. The answer then needs `endpoint`.'),
    shared: shared.optional(),
    coming: z
      .array(z.object({ role, parameters: values, failureDomain: word.optional() }))
      .optional()
      .describe('The machines that Slipway orders next. If they cannot be had, refuse before you make anything that costs money.'),
    hasBastion: z
      .boolean()
      .optional()
      .describe("True if Slipway orders a machine with the role `bastion`, for an OpenStackCluster's `bastion`."),
    machines: z
      .array(z.object({ order, id: id.optional(), role: word, isBehindBastion: z.boolean().optional() }))
      .optional()
      .describe("The cluster's machines that may exist already. Changed rules must reach them too."),
    mayBeOutdated: z
      .boolean()
      .optional()
      .describe('True if `parameters` come from a backup. Make what is missing, but leave the rules and sizes of what exists.'),
    formerParameters: z
      .array(values)
      .optional()
      .describe('Parameters with which an earlier release of Slipway may have prepared the cluster, to recognize what was made then.'),
  }),
  z.object({
    kind: z.literal('CreateRequest'),
    ...ofPool,
    cluster,
    shared,
    order,
    role,
    crowding: z
      .record(z.string(), z.number())
      .optional()
      .describe('A number for each `place` that has a control plane of the cluster. Prefer a place without one, then the lowest number.'),
    isBehindBastion: z
      .boolean()
      .optional()
      .describe("True if the worker reaches the machine through the cluster's bastion, so it needs no public address."),
    failureDomain: word.optional().describe("The Machine's failure domain, else the parameter `zone`. If it is missing, use any zone."),
    userData: z.string().describe('For cloud-init: the line `#cloud-config`, then JSON. It holds a private key.'),
  }),
  z.object({ kind: z.literal('DeleteRequest'), ...ofPool, order, id: id.optional() }),
  z.object({
    kind: z.literal('ListRequest'),
    ...ofPool,
    known: z
      .array(z.object({ order, id }))
      .optional()
      .describe('The machines that Slipway knows. List each that still exists, even if it has lost its tags.'),
  }),
  z.object({ kind: z.literal('CleanUpRequest'), ...ofPool, cluster, shared }),
  z.object({
    kind: z.literal('PowerRequest'),
    ...ofPool,
    shared,
    order,
    id,
    action: z.enum(['read', 'off', 'on']).describe('`read` changes nothing. `off` cuts the power, without a shutdown.'),
  }),
]);

/** Schemas of a provisioner's answers, keyed by the kind of request. */
export const provisionerAnswerSchemas = {
  PrepareRequest: z.object({
    apiVersion,
    kind: z.literal('PrepareAnswer'),
    shared: values
      .optional()
      .describe('Values that Slipway passes to later requests for this cluster, such as the ID of its network. Must not contain secrets.'),
    endpoint: z
      .object({
        host: address.describe('Address at which clients reach the API servers.'),
        virtualAddress: z
          .ipv4()
          .optional()
          .describe(
            "Address that Slipway's load balancer holds in the machines' network. Leave it out if the cloud balances: it must then find the machines with the role `control-plane` itself, and check their `/readyz`.",
          ),
      })
      .optional(),
    mended: sentences
      .optional()
      .describe('A sentence for each thing that somebody had removed or changed, and that the program has put back.'),
    problems: sentences.optional().describe('A sentence for each thing that the program cannot put back, with what its owner can do.'),
  }),
  CreateRequest: z.object({
    apiVersion,
    kind: z.literal('CreateAnswer'),
    id: word.describe("The cloud's ID of the machine."),
    address: address.describe("Address at which Slipway's worker reaches SSH."),
    port: port.optional().describe("Port of SSH. Default: the pool's."),
    providerID: providerID.optional().describe("The Node's spec.providerID, by which a cloud controller finds the machine."),
    place: place.optional(),
  }),
  DeleteRequest: z.object({ apiVersion, kind: z.literal('DeleteAnswer') }),
  ListRequest: z.object({
    apiVersion,
    kind: z.literal('ListAnswer'),
    machines: z.array(
      z.object({ order, id: word, createdAt: z.iso.datetime({ offset: true }), address: address.optional(), place: place.optional() }),
    ),
    keepsPrepared: z
      .boolean()
      .optional()
      .describe('True if Slipway should repeat the PrepareRequest every few minutes, so that the program can put back what is missing.'),
    answersPower: z.boolean().optional().describe('True if the program answers a PowerRequest. Otherwise it never gets one.'),
  }),
  CleanUpRequest: z.object({
    apiVersion,
    kind: z.literal('CleanUpAnswer'),
    foundNothing: z
      .boolean()
      .optional()
      .describe(
        'True if nothing that was prepared was found, as with a credential of another project. Slipway decides whether it is gone.',
      ),
  }),
  PowerRequest: z.object({
    apiVersion,
    kind: z.literal('PowerAnswer'),
    state: z
      .enum(['on', 'off', 'gone', 'unknown'])
      .describe("The machine's state after the action. Answer `off` and `gone` only with proof, because its Pods then start elsewhere."),
  }),
};

/** Schema of a provisioner's answer when the cloud has no capacity or quota left for a PrepareRequest or CreateRequest. */
export const provisionerRefusalSchema = z.object({
  apiVersion,
  kind: z.literal('Refusal'),
  reason: z.enum(['NoCapacity', 'QuotaExceeded']),
  message: z.string().describe("The cloud's own error message. Slipway shows it to users."),
});

export type ProvisionerRequest = z.output<typeof provisionerRequestSchema>;
export type ProvisionerAnswer<Kind extends ProvisionerRequest['kind'] = ProvisionerRequest['kind']> = z.output<
  (typeof provisionerAnswerSchemas)[Kind]
>;
export type ProvisionerRefusal = z.output<typeof provisionerRefusalSchema>;

/** Returns the JSON schema of all requests and answers of the provisioner protocol. */
export const printProvisionerSchema = (): string => {
  const all = z.union([...provisionerRequestSchema.options, ...Object.values(provisionerAnswerSchemas), provisionerRefusalSchema]);
  return `${JSON.stringify({ title: PROVISIONER_API_VERSION, ...z.toJSONSchema(all, { io: 'input' }) }, undefined, 2)}\n`;
};
