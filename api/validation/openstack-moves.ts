import { textAt, valueAt, type ManifestDocument, type Path } from '../read/manifest-document.ts';

/** Fields below `spec` of the OpenStack kinds in v1alpha6 and v1alpha7, and their form in v1beta1. "[]" stands for an entry of a list. */
const SINCE_ALPHA: Readonly<Record<string, string>> = {
  cloudName: 'identityRef.cloudName',
  nodeCidr: 'managedSubnets: [{cidr: …}]',
  dnsNameservers: 'managedSubnets: [{dnsNameservers: […]}]',
  subnet: 'subnets: [{id: …}] or subnets: [{filter: …}]',
  externalNetworkId: 'externalNetwork: {id: …}',
  networkMtu: 'networkMTU',
  managedSecurityGroups: 'managedSecurityGroups: {}',
  allowAllInClusterTraffic: 'managedSecurityGroups.allowAllInClusterTraffic',
  'apiServerLoadBalancer.allowedCidrs': 'apiServerLoadBalancer.allowedCIDRs',
  image: 'image: {filter: {name: …}}',
  imageUUID: 'image: {id: …}',
  serverGroupID: 'serverGroup: {id: …}',
  serverMetadata: 'serverMetadata: [{key: …, value: …}]',
  networks: 'ports: [{network: …}]',
  'ports[].securityGroupFilters': 'ports: [{securityGroups: […]}]',
  'securityGroups[].uuid': 'securityGroups: [{id: …}]',
  'rootVolume.diskSize': 'rootVolume.sizeGiB',
  'rootVolume.volumeType': 'rootVolume.type',
  'rootVolume.availabilityZone': 'rootVolume.availabilityZone: {name: …}',
};

/** Fields of v1beta1, and their form in v1beta2. */
const SINCE_V1BETA1: Readonly<Record<string, string>> = {
  apiServerLoadBalancer: 'apiServer.managedLoadBalancer',
  apiServerPort: 'apiServer.port',
  apiServerFixedIP: 'apiServer.fixedIP',
  apiServerFloatingIP: 'apiServer.floatingIP',
  disableAPIServerFloatingIP: 'apiServer.enableFloatingIP, with the opposite value',
  disableExternalNetwork: 'enableExternalNetwork, with the opposite value',
  disablePortSecurity: 'managedNetwork.enablePortSecurity, with the opposite value',
  networkMTU: 'managedNetwork.mtu',
  externalRouterIPs: 'managedRouter.externalIPs',
  'managedSecurityGroups.allNodesSecurityGroupRules': 'managedSecurityGroups.clusterNodesSecurityGroupRules',
  flavor: 'flavor: {filter: {name: …}}',
  flavorID: 'flavor: {id: …}',
};

/** Matches the fields that select a resource, which were next to its `id` before v1beta1. */
const OF_FILTER = /(?:^|\.)(?:network|subnets?|router|securityGroups)(?:\[\])?\.(name|tags|tagsAny|notTags|notTagsAny|cidr)$/;

/** Returns advice for a field of an OpenStack kind that is written as in an earlier version; undefined if the field has not moved. */
export const findOpenStackMove = (document: ManifestDocument, path: Path): string | undefined => {
  if (textAt(document, ['kind'])?.startsWith('OpenStack') !== true || valueAt(document, path) === undefined) return undefined;
  const field = path
    .map((part) => (typeof part === 'number' ? '[]' : `.${part}`))
    .join('')
    .replace(/^\.spec\.(template\.spec\.)?/, '');
  if (field === 'identityRef.kind') return 'leave it out: since v1beta1 the reference is to a Secret';
  const [, filtered] = OF_FILTER.exec(field) ?? [];
  if (filtered !== undefined) return `since v1beta1 this is filter.${filtered}`;
  if (Object.hasOwn(SINCE_ALPHA, field)) return `since v1beta1 this is ${SINCE_ALPHA[field]}`;
  const isV1Beta2 = textAt(document, ['apiVersion'])?.endsWith('/v1beta2') === true;
  return isV1Beta2 && Object.hasOwn(SINCE_V1BETA1, field) ? `in v1beta2 this is ${SINCE_V1BETA1[field]}` : undefined;
};
