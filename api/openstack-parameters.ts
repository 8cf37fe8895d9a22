import { z } from 'zod';

/** Name of the provisioner for OpenStack, which comes with Slipway. */
export const OPENSTACK_PROGRAM = 'slipway-openstack';

/** Returns why a pool gets no bastion although its OpenStackCluster asks for one, or undefined if it gets one. */
export const explainNoBastion = (pool: {
  readonly jumpHost?: unknown;
  readonly provisioner?: { readonly command: string } | undefined;
}): string | undefined => {
  if (pool.jumpHost !== undefined) return 'has a jumpHost';
  // Another program may not know the role `bastion`, and its clusters ran with this field before Slipway made bastions.
  return pool.provisioner?.command === OPENSTACK_PROGRAM ? undefined : `has another provisioner than ${OPENSTACK_PROGRAM}`;
};

/** Environment variables that pass the content of a clouds.yaml and of a CA certificate to slipway-openstack, in place of files. */
export const OPENSTACK_VARIABLES = { clouds: 'OS_CLOUDS_YAML', authority: 'OS_CACERT_PEM' } as const;

/** Keys of the Secret that an OpenStackCluster names. */
export const CLOUDS_SECRET = { clouds: 'clouds.yaml', authority: 'cacert' } as const;

export const DEFAULT_OPENSTACK_CIDR = '10.6.0.0/24';

/** Matches the name of a further disk, which becomes its tag in Nova. */
export const DISK_NAME = /^[\w.-]{1,60}$/;

const word = z.string().min(1);
const words = z.array(word);

/** Selects one OpenStack resource, such as a network, by name, by ID or by a filter that matches exactly one. */
const selector = z.union([
  word,
  z.strictObject({ name: word, projectID: word, cidr: word, tags: words, tagsAny: words, notTags: words, notTagsAny: words }).partial(),
]);

const rule = z
  .strictObject({
    role: z.enum(['control-plane', 'worker']),
    direction: z.enum(['ingress', 'egress']),
    etherType: z.enum(['IPv4', 'IPv6']),
    protocol: word,
    portRangeMin: z.int(),
    portRangeMax: z.int(),
    remoteIPPrefix: word,
    remoteGroupID: word,
    description: word,
  })
  .partial();

const rootVolume = z.strictObject({
  sizeGiB: z.int().positive(),
  type: word.optional(),
  zone: word.optional(),
  inMachineZone: z.boolean().optional(),
});

const port = z.strictObject({ network: selector, subnet: selector, vnicType: word, allowedAddresses: words }).partial();

/** The parameters of slipway-openstack. docs/reference/openstack-parameters.md explains each. */
export const openStackParametersSchema = z
  .strictObject({
    network: selector,
    subnet: selector,
    cidr: z.cidrv4(),
    dnsNameservers: z.array(z.ipv4()),
    allocationPools: z.array(z.strictObject({ start: z.ipv4(), end: z.ipv4() })),
    mtu: z.int().positive(),
    router: selector,
    externalNetwork: z.union([z.literal(false), selector]),
    floatingIPs: z.boolean(),
    allowedCIDRs: z.array(z.cidrv4()).min(1),
    securityGroupRules: z.array(rule),
    serverGroupPolicy: z.enum(['soft-anti-affinity', 'anti-affinity']),
    endpointFixedIP: z.ipv4(),
    endpointFloatingIP: z.ipv4(),
    bastionFloatingIP: z.ipv4(),
    loadBalancer: z.strictObject({ flavor: word, image: selector, rootVolume }).partial(),
    tags: words,

    flavor: word,
    image: selector,
    rootVolume,
    serverTags: words,
    keyName: word,
    securityGroups: z.array(selector),
    serverGroup: word,
    configDrive: z.boolean(),
    metadata: z.record(word, z.string()),
    schedulerHints: z.record(word, z.string()),
    port,
    extraPorts: z.array(port.extend({ securityGroups: z.array(selector).optional() })),
    extraDisks: z.array(rootVolume.extend({ name: z.string().regex(DISK_NAME), local: z.boolean().optional() })),

    // Slipway itself reads cpu, memory, zone and labels from the parameters of every provisioner.
    cpu: z.unknown(),
    memory: z.unknown(),
    zone: z.unknown(),
    labels: z.unknown(),
  })
  .partial();

export type OpenStackParameters = Omit<z.output<typeof openStackParametersSchema>, 'cpu' | 'memory' | 'zone' | 'labels'>;
export type OpenStackSelector = z.output<typeof selector>;
export type OpenStackRule = z.output<typeof rule>;
