import { z } from 'zod';
import { withoutEmpty } from '../generate/without-empty.ts';
import { DISK_NAME, type OpenStackParameters, type OpenStackSelector } from '../openstack-parameters.ts';
import type { Path } from '../read/manifest-document.ts';
import { integer, list, notSupported, object, only, text } from './fields.ts';
import { headOf, status } from './metadata.ts';
import {
  atMostOne,
  identityRef,
  ignored,
  listIgnored,
  optionalWord,
  resourceSelector,
  selectorOf,
  subnetSelector,
  word,
  words,
} from './openstack-fields.ts';
import { providerID } from './machines.ts';
import { checkThat } from '../validation/wrong.ts';

const PLAIN_PORT = ['Slipway makes an ordinary port for each machine', 'leave it out'] as const;
const PORT_NAMES = 'Slipway finds a port by the name and description that it gives it';
const KEEPS_SECURITY = 'the port keeps its security groups, because the machine may have a floating IP';
export const SAME_TEMPLATE = 'all Machines of the template would have the same address';

const securityGroups = list(resourceSelector, { max: 20 }).optional();
const byName = selectorOf(object({ name: optionalWord }));

const key = text(
  checkThat(/^[\w.: -]{1,255}$/, { message: 'is not a key that Nova accepts', expected: 'use letters, digits, "-", "_", "." and ":"' }),
);

const port = object({
  network: resourceSelector,
  fixedIPs: atMostOne(
    object({
      subnet: subnetSelector,
      ipAddress: optionalWord.describe("Not used. Accepted for control planes if it is the endpoint's `fixedIP`."),
    }),
    'a machine has one address',
  ),
  securityGroups,
  allowedAddressPairs: list(object({ ipAddress: word, macAddress: notSupported(SAME_TEMPLATE, 'leave it out') }), { max: 9 }).optional(),
  vnicType: optionalWord,
  tags: ignored("a port gets the OpenStackCluster's tags"),
  description: ignored(PORT_NAMES),
  nameSuffix: ignored(PORT_NAMES),
  disablePortSecurity: ignored(KEEPS_SECURITY),
  enablePortSecurity: ignored(KEEPS_SECURITY, (value) => value === true),
  adminStateUp: only([true], { message: 'a machine needs its port' }),
  macAddress: notSupported(SAME_TEMPLATE, 'leave it out'),
  trunk: notSupported(...PLAIN_PORT),
  hostID: notSupported(...PLAIN_PORT),
  profile: notSupported(...PLAIN_PORT),
  propagateUplinkStatus: notSupported(...PLAIN_PORT),
  valueSpecs: notSupported(...PLAIN_PORT),
});

const hint = object({
  name: key,
  value: object({
    type: z.enum(['Bool', 'String', 'Number']),
    bool: z.boolean().optional(),
    number: z.number().optional(),
    string: optionalWord,
  }),
});

const sizeGiB = integer({ min: 1, max: 1_000_000, expected: 'write the size in GiB' });
const volumeFields = {
  type: optionalWord,
  availabilityZone: object({ from: z.enum(['Name', 'Machine']).optional(), name: optionalWord }).optional(),
};

const blockDevice = object({
  name: text(checkThat(DISK_NAME, { message: 'is not a name for a disk', expected: 'use up to 60 letters, digits, "-", "_" and "."' })),
  sizeGiB,
  storage: object({ type: z.enum(['Volume', 'Local']), volume: object(volumeFields).optional() }),
});

const commonFields = {
  image: selectorOf(object({ name: optionalWord, tags: words }), {
    imageRef: notSupported('works only with its Image in the manifest', 'add that, or write id or filter'),
  }).describe("An image that [suits a host](hosts.md#systems) and has cloud-init. Default: the pool's."),
  rootVolume: object({ sizeGiB, ...volumeFields })
    .optional()
    .describe('Boots from a volume, which is deleted with the server.'),
  sshKeyName: optionalWord.describe('A key pair for your own logins. Slipway logs in with its own key.'),
  ports: list(port, { max: 8 })
    .optional()
    .describe("Default: a port in the cluster's subnet. The first has the Node's address and the floating IP."),
  securityGroups: securityGroups.describe("Existing groups that machines get beside the cluster's own."),
  serverGroup: byName.describe("An existing server group. Default for control planes: the cluster's own, with `soft-anti-affinity`."),
  tags: words.describe("Tags for the server, beside the OpenStackCluster's."),
  serverMetadata: list(object({ key, value: z.string() }), { max: 100, key: (entry) => entry.key }).optional(),
  configDrive: z.boolean().optional(),
  schedulerHintAdditionalProperties: list(hint, { max: 20, key: ({ name }) => name }).optional(),
  identityRef: identityRef.optional().describe("Must be the OpenStackCluster's."),
  floatingIPPoolRef: ignored("each machine gets a floating IP from the cluster's external network"),
  trunk: notSupported(...PLAIN_PORT),
  additionalBlockDevices: list(blockDevice, { max: 8, key: ({ name }) => name })
    .optional()
    .describe('Empty disks, which are deleted with the server.'),
  providerID,
};

const specV1Beta1 = object({ ...commonFields, flavor: optionalWord, flavorID: optionalWord });
const specV1Beta2 = object({ ...commonFields, flavor: byName.describe("Default: the pool's.") });

type Spec = Omit<z.output<typeof specV1Beta2>, 'flavor'>;

const toName = (selector: OpenStackSelector | undefined): string | undefined => (typeof selector === 'string' ? selector : selector?.name);

const toVolume = ({ type, availabilityZone, ...disk }: NonNullable<Spec['rootVolume']>) => ({
  sizeGiB: disk.sizeGiB,
  ...withoutEmpty({ type, zone: availabilityZone?.name, inMachineZone: availabilityZone?.from === 'Machine' || undefined }),
});

const toDisk = ({ name, storage, ...disk }: z.output<typeof blockDevice>) => ({
  name,
  ...(storage.type === 'Local' ? { ...disk, local: true } : toVolume({ ...disk, ...storage.volume })),
});

const toPort = (one: z.output<typeof port> | undefined) =>
  withoutEmpty({
    network: one?.network,
    subnet: one?.fixedIPs?.[0]?.subnet,
    vnicType: one?.vnicType,
    allowedAddresses: one?.allowedAddressPairs?.map(({ ipAddress }) => ipAddress),
  });

const toParameters = (spec: Spec, flavor: string | undefined): OpenStackParameters => {
  const [first, ...others] = spec.ports ?? [];
  const groupsOf = (one: typeof first) =>
    [...(spec.securityGroups ?? []), ...(one?.securityGroups ?? [])].filter((group) => group !== undefined);
  return withoutEmpty({
    flavor,
    image: spec.image,
    rootVolume: spec.rootVolume && toVolume(spec.rootVolume),
    keyName: spec.sshKeyName,
    securityGroups: groupsOf(first),
    serverGroup: toName(spec.serverGroup),
    serverTags: spec.tags,
    configDrive: spec.configDrive || undefined,
    metadata: Object.fromEntries((spec.serverMetadata ?? []).map((entry) => [entry.key, entry.value])),
    schedulerHints: Object.fromEntries(
      (spec.schedulerHintAdditionalProperties ?? []).map(({ name, value }) => [
        name,
        String(value.string ?? value.number ?? value.bool ?? ''),
      ]),
    ),
    port: toPort(first),
    extraPorts: others.map((one) => ({ ...toPort(one), ...withoutEmpty({ securityGroups: groupsOf(one) }) })),
    extraDisks: spec.additionalBlockDevices?.map(toDisk),
  });
};

/** Converts an OpenStackMachineTemplate's machine spec to the parameters of slipway-openstack. */
const convertSpec = (spec: Spec, flavor: string | undefined, path: Path) => ({
  parameters: toParameters(spec, flavor),
  identityRef: spec.identityRef,
  warnings: listIgnored(spec, path),
});

/** Returns the schema of a server's spec in a template or a bastion. `path` is the spec's place in its document, for warnings. */
export const machineSpecOf = (version: 'v1beta1' | 'v1beta2', path: Path) =>
  version === 'v1beta1'
    ? specV1Beta1.transform((spec) => convertSpec(spec, spec.flavorID || spec.flavor, path))
    : specV1Beta2.transform((spec) => convertSpec(spec, toName(spec.flavor), path));

const templateOf = (version: 'v1beta1' | 'v1beta2') =>
  object({
    ...headOf('OpenStackMachineTemplate', version),
    spec: object({ template: object({ spec: machineSpecOf(version, ['spec', 'template', 'spec']) }) }),
    status,
  });

export const openStackMachineTemplateSchema = templateOf('v1beta1');
export const openStackMachineTemplateV1Beta2 = templateOf('v1beta2');
