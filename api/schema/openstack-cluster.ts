import ipaddr from 'ipaddr.js';
import { z } from 'zod';
import { defined } from '../defined.ts';
import { withoutEmpty } from '../generate/without-empty.ts';
import { DEFAULT_OPENSTACK_CIDR, type OpenStackParameters, type OpenStackRule } from '../openstack-parameters.ts';
import { isMap } from '../read/manifest-document.ts';
import { toPrintable } from '../validation/hidden.ts';
import { checkEndpointHost } from '../validation/hosts.ts';
import { checkFailureDomain } from '../validation/labels.ts';
import { checkCidr, checkNetwork } from '../validation/networks.ts';
import { notUsed, type Warning } from '../validation/warning.ts';
import { integer, isUnset, list, notSupported, object, orUnset, text } from './fields.ts';
import { headOf, status } from './metadata.ts';
import {
  atMostOne,
  identityRef,
  ignored,
  listIgnored,
  optionalWord,
  resourceSelector,
  subnetSelector,
  word,
  words,
} from './openstack-fields.ts';
import { machineSpecOf } from './openstack-machine.ts';

const address = text((value) =>
  ipaddr.IPv4.isValidFourPartDecimal(value)
    ? undefined
    : { message: 'is not an IPv4 address', expected: 'write an address such as "192.0.2.10"' },
);
const port = integer({ min: 0, max: 65_535, expected: 'use a port such as 6443' }).optional();
const flag = z.boolean().optional();

const rules = list(
  object({
    name: word,
    description: optionalWord,
    direction: z.enum(['ingress', 'egress']),
    etherType: z.enum(['IPv4', 'IPv6']).optional(),
    portRangeMin: port,
    portRangeMax: port,
    protocol: optionalWord,
    remoteGroupID: optionalWord,
    remoteIPPrefix: optionalWord,
    remoteManagedGroups: ignored('the machines of a cluster accept all traffic from each other, so the rule is left out'),
  }),
  { max: 100 },
).optional();

const securityGroupFields = {
  controlPlaneNodesSecurityGroupRules: rules.describe('Further rules for control planes.'),
  workerNodesSecurityGroupRules: rules.describe('Further rules for workers.'),
  allowAllInClusterTraffic: flag.describe('The machines of a cluster always accept all traffic from each other.'),
};

const NO_OCTAVIA = 'Slipway runs HAProxy on servers of its own instead of an Octavia load balancer';

/** Schema of a network that may reach the cluster. As in Cluster API, a single address stands for its /32. */
const allowedNetwork = z.preprocess(
  (value) => (typeof value === 'string' && ipaddr.IPv4.isValidFourPartDecimal(value) ? `${value}/32` : value),
  text(checkCidr('192.0.2.0/24')),
);

const loadBalancer = object({
  enabled: flag.describe('true: two servers run HAProxy and keepalived. Otherwise one server does.'),
  allowedCIDRs: list(allowedNetwork, { max: 20 })
    .optional()
    .describe(
      "Networks that may reach SSH and the endpoint. They must include Slipway's worker and the cluster's floating IPs. Default: all.",
    ),
  additionalPorts: notSupported(
    "Slipway's load balancer serves only the API servers",
    'leave it out; use a Service of type NodePort, and open its port in managedSecurityGroups',
  ),
  provider: ignored(NO_OCTAVIA),
  network: ignored(NO_OCTAVIA),
  subnets: ignored(NO_OCTAVIA),
  availabilityZone: ignored(NO_OCTAVIA),
  flavor: ignored(NO_OCTAVIA),
  monitor: ignored(NO_OCTAVIA),
}).optional();

const mtu = integer({ min: 0, max: 65_535, expected: 'use an MTU such as 1450' })
  .optional()
  .describe('MTU of the network that Slipway makes.');
const routerIPs = notSupported("Slipway does not choose the router's address", 'make the router yourself, and name it in router');
const fixedIP = address.optional().describe("The endpoint's address in the cluster's subnet. Default: a free one.");
const floatingIP = address
  .optional()
  .describe("The endpoint's floating IP. If the project already had it, it is not deleted with the cluster. Default: a new one.");
const KEEPS_SECURITY = 'the ports of machines keep their security groups, because the machines may have floating IPs';

const commonFields = {
  identityRef,
  managedSubnets: atMostOne(
    object({
      cidr: text(checkNetwork(DEFAULT_OPENSTACK_CIDR)),
      dnsNameservers: list(address, { max: 5 }).optional(),
      allocationPools: list(object({ start: address, end: address }), { max: 20 }).optional(),
    }),
    'a cluster has one subnet',
  ).describe(
    `The subnet that Slipway makes, with a network and a router. Default, unless \`network\` or \`subnets\` is set: ${DEFAULT_OPENSTACK_CIDR}.`,
  ),
  router: resourceSelector.describe('An existing router for the subnet that Slipway makes.'),
  network: resourceSelector.describe('An existing network.'),
  subnets: list(subnetSelector, { max: 20 }).optional().describe('Existing subnets. Machines use `primarySubnet`, else the first.'),
  primarySubnet: subnetSelector,
  externalNetwork: resourceSelector.describe("Network of the floating IPs and of the router's gateway. Default: the cloud's only one."),
  tags: words.describe('Tags for the servers and for what Slipway makes in Neutron.'),
  controlPlaneEndpoint: object({ host: text((host) => (host === '' ? undefined : checkEndpointHost(host))).optional(), port })
    .optional()
    .describe("Where clients reach the API servers, such as a DNS name of the floating IP. Default: the endpoint's floating IP."),
  controlPlaneAvailabilityZones: list(text(checkFailureDomain), { max: 20, key: (zone) => zone })
    .optional()
    .describe('Failure domains over which Slipway spreads the control planes. Default: Nova chooses.'),
  controlPlaneOmitAvailabilityZone: flag,
};

const BASTION = ['spec', 'bastion'];

type Bastion = { readonly parameters?: OpenStackParameters & { readonly zone?: string }; readonly warnings: readonly Warning[] };

const withoutBastion = (why: string, expected?: string): Bastion => ({
  warnings: [{ path: BASTION, wrong: notUsed(`${why}, so Slipway makes no bastion`, expected) }],
});

/** Schema of a bastion. An invalid one causes only a warning, because earlier versions accepted any value here. */
const bastionOf = (version: 'v1beta1' | 'v1beta2') => {
  const schema = object({
    enabled: flag,
    spec: machineSpecOf(version, [...BASTION, 'spec']).optional(),
    availabilityZone: optionalWord,
    floatingIP: orUnset(address),
  });
  const read = (value: unknown): Bastion => {
    if (isUnset(value) || (isMap(value) && value['enabled'] === false)) return { warnings: [] };
    const { data, error } = schema.safeParse(value);
    if (data === undefined) {
      const [issue] = error.issues;
      const field = ['bastion', ...(issue?.path ?? []), ...(issue?.code === 'unrecognized_keys' ? issue.keys.slice(0, 1) : [])].join('.');
      return withoutBastion(`${toPrintable(field, 100)} is not valid or not supported`, 'write its spec as in an OpenStackMachineTemplate');
    }
    const own = withoutEmpty({ zone: data.availabilityZone, bastionFloatingIP: data.floatingIP });
    return { parameters: { ...data.spec?.parameters, ...own }, warnings: data.spec?.warnings ?? [] };
  };
  return z
    .unknown()
    .transform(read)
    .optional()
    .describe('A [jump host](../openstack.md#bastion): `enabled`, `spec` as in a template, `availabilityZone`, `floatingIP`.');
};

const specV1Beta2 = object({
  ...commonFields,
  bastion: bastionOf('v1beta2'),
  managedNetwork: object({ mtu, enablePortSecurity: flag.describe(`Not used: ${KEEPS_SECURITY}.`) }).optional(),
  managedRouter: object({ externalIPs: routerIPs }).optional(),
  enableExternalNetwork: flag.describe("false: no router and no floating IPs. The worker must then reach the cluster's network."),
  apiServer: object({
    port: port.describe('Port of the endpoint.'),
    fixedIP,
    floatingIP,
    enableFloatingIP: flag.describe(
      "false: neither the endpoint nor machines get floating IPs. The worker must then reach the cluster's network.",
    ),
    managedLoadBalancer: loadBalancer,
  }).optional(),
  managedSecurityGroups: object({
    clusterNodesSecurityGroupRules: rules.describe('Further rules for all machines.'),
    ...securityGroupFields,
  }).optional(),
});

const specV1Beta1 = object({
  ...commonFields,
  bastion: bastionOf('v1beta1'),
  networkMTU: mtu,
  disablePortSecurity: ignored(KEEPS_SECURITY),
  externalRouterIPs: routerIPs,
  disableExternalNetwork: flag,
  apiServerPort: port,
  apiServerFixedIP: fixedIP,
  apiServerFloatingIP: floatingIP,
  disableAPIServerFloatingIP: flag,
  apiServerLoadBalancer: loadBalancer,
  managedSecurityGroups: object({ allNodesSecurityGroupRules: rules, ...securityGroupFields }).optional(),
});

type Spec = z.output<typeof specV1Beta2>;

const toV1Beta2 = (spec: z.output<typeof specV1Beta1>): Spec => ({
  ...spec,
  managedNetwork: { mtu: spec.networkMTU },
  enableExternalNetwork: spec.disableExternalNetwork !== true,
  apiServer: {
    port: spec.apiServerPort,
    fixedIP: spec.apiServerFixedIP,
    floatingIP: spec.apiServerFloatingIP,
    enableFloatingIP: spec.disableAPIServerFloatingIP !== true,
    managedLoadBalancer: spec.apiServerLoadBalancer,
  },
  managedSecurityGroups: {
    ...spec.managedSecurityGroups,
    clusterNodesSecurityGroupRules: spec.managedSecurityGroups?.allNodesSecurityGroupRules,
  },
});

const toRules = (written: z.output<typeof rules>, role?: OpenStackRule['role']): readonly OpenStackRule[] =>
  (written ?? [])
    .filter(({ remoteManagedGroups }) => remoteManagedGroups === undefined)
    .map(({ name, description, remoteManagedGroups: _none, ...rule }) => withoutEmpty({ ...rule, role, description: description || name }));

const toParameters = ({ apiServer, managedSecurityGroups: groups, managedSubnets, ...spec }: Spec): OpenStackParameters =>
  withoutEmpty({
    ...(managedSubnets?.[0] ?? { network: spec.network, subnet: spec.primarySubnet ?? spec.subnets?.[0] }),
    router: spec.router,
    mtu: spec.managedNetwork?.mtu || undefined,
    externalNetwork: spec.enableExternalNetwork === false ? (false as const) : spec.externalNetwork,
    floatingIPs: apiServer?.enableFloatingIP === false ? false : undefined,
    endpointFixedIP: apiServer?.fixedIP,
    endpointFloatingIP: apiServer?.floatingIP,
    allowedCIDRs: apiServer?.managedLoadBalancer?.allowedCIDRs,
    securityGroupRules: [
      ...toRules(groups?.clusterNodesSecurityGroupRules),
      ...toRules(groups?.controlPlaneNodesSecurityGroupRules, 'control-plane'),
      ...toRules(groups?.workerNodesSecurityGroupRules, 'worker'),
    ],
    tags: spec.tags,
  });

/**
 * Returns warnings for fields of an OpenStackCluster that Slipway ignores or treats differently, depending on their value or on other
 * fields.
 */
const listOverridden = (spec: Spec, balancer: readonly string[]): readonly Warning[] => {
  const { allowedCIDRs } = spec.apiServer?.managedLoadBalancer ?? {};
  const isManaged = !isUnset(spec.managedSubnets);
  const hasFloatingIPs = spec.enableExternalNetwork !== false && spec.apiServer?.enableFloatingIP !== false;
  const cases = [
    [
      hasFloatingIPs && !isUnset(allowedCIDRs),
      [...balancer, 'allowedCIDRs'],
      {
        reason: 'Differs',
        message: "Slipway limits SSH to these networks too, and does not add the cluster's own addresses",
        expected: "include the worker's host and the range of the floating IPs",
      },
    ],
    [spec.managedNetwork?.enablePortSecurity === false, ['managedNetwork', 'enablePortSecurity'], notUsed(KEEPS_SECURITY)],
    [isManaged && spec.network !== undefined, ['network'], notUsed('with managedSubnets, Slipway makes the network')],
    [isManaged && !isUnset(spec.subnets), ['subnets'], notUsed('with managedSubnets, Slipway makes the subnet')],
    [
      !isManaged && (spec.subnets?.length ?? 0) > 1,
      ['subnets'],
      notUsed('machines use only primarySubnet, else the first subnet', 'keep one'),
    ],
  ] as const;
  return cases.filter(([applies]) => applies).map(([, path, wrong]) => ({ path: ['spec', ...path], wrong }));
};

const judgeBastion = ({ bastion = { warnings: [] }, enableExternalNetwork }: Spec): Bastion =>
  bastion.parameters !== undefined && enableExternalNetwork === false ? withoutBastion('the cluster has no external network') : bastion;

/** Converts an OpenStackCluster's spec to the parameters of slipway-openstack, plus credentials reference, endpoint, bastion and zones. */
const convertSpec = (spec: Spec, warnings: readonly Warning[]) => ({
  identityRef: spec.identityRef,
  parameters: toParameters(spec),
  ...defined({
    host: spec.controlPlaneEndpoint?.host || undefined,
    port: spec.controlPlaneEndpoint?.port || spec.apiServer?.port || undefined,
  }),
  bastion: judgeBastion(spec).parameters,
  hasLoadBalancer: spec.apiServer?.managedLoadBalancer?.enabled === true,
  zones: spec.controlPlaneOmitAvailabilityZone === true ? [] : (spec.controlPlaneAvailabilityZones ?? []),
  warnings: [...judgeBastion(spec).warnings, ...warnings],
});

const clusterOf = <Schema extends z.ZodType>(version: 'v1beta1' | 'v1beta2', spec: Schema) =>
  object({
    ...headOf('OpenStackCluster', version),
    spec,
    status,
  });

export const openStackClusterSchema = clusterOf(
  'v1beta1',
  specV1Beta1.transform((spec) =>
    convertSpec(toV1Beta2(spec), [...listIgnored(spec, ['spec']), ...listOverridden(toV1Beta2(spec), ['apiServerLoadBalancer'])]),
  ),
);

export const openStackClusterV1Beta2 = clusterOf(
  'v1beta2',
  specV1Beta2.transform((spec) =>
    convertSpec(spec, [...listIgnored(spec, ['spec']), ...listOverridden(spec, ['apiServer', 'managedLoadBalancer'])]),
  ),
);
