import { isDeepStrictEqual } from 'node:util';
import { setTimeout as delay } from 'node:timers/promises';
import { POLL_MS } from './api.ts';
import { requireAddress, toSelector, type Resource } from './resources.ts';
import { ROLE_LABEL, type Project } from './shared.ts';

type Balancer = Resource<'load_balancers'>;
type Wanted = {
  readonly cluster: { readonly name: string; readonly apiServerPort: number };
  /** `host` is set once the cluster uses that address. */
  readonly endpoint: { readonly port: number; readonly host?: string | undefined };
  readonly location: string;
  readonly network: number;
  readonly type: string;
  /** False if `type` is only the default. */
  readonly isTypeNamed: boolean;
  /** True if a running balancer's type may be newer than `type`. */
  readonly mayBeOutdated: boolean;
};

function serviceOf({ cluster: { apiServerPort: port }, endpoint }: Wanted) {
  const http = { domain: null, path: '/readyz', status_codes: ['200'], tls: true };
  const health = { protocol: 'http', port, interval: 3, timeout: 2, retries: 2, http };
  return { protocol: 'tcp', listen_port: endpoint.port, destination_port: port, proxyprotocol: false, health_check: health };
}

const terms = (selector = '') => new Set(selector.split(','));

const targetOf = ({ tags }: Project) => ({
  type: 'label_selector',
  label_selector: { selector: toSelector({ ...tags, [ROLE_LABEL]: 'control-plane' }) },
});

/** Makes or repairs the cluster's load balancer, and returns the endpoint's address. That never changes once the cluster uses it. */
export async function keepBalancer(project: Project, wanted: Wanted): Promise<string> {
  const { api, shared, problems } = project;
  const { host } = wanted.endpoint;
  const isAtHost = ({ public_net: { ipv4 } }: Balancer) => host === undefined || (ipv4?.ip ?? host) === host;
  const located = await project.locate('balancer');
  let balancer = located && isAtHost(located) ? located : undefined;
  // Slipway 0.4.0 stored no ID of the load balancer, so without labels only its address identifies it.
  if (host !== undefined) balancer ??= (await api.search('load_balancers')).find(({ public_net: net }) => net.ipv4?.ip === host);
  let address = await project.locate('address');
  if (host !== undefined && address?.ip !== host) address = undefined;
  if (balancer === undefined && address === undefined && host !== undefined) {
    const { name } = wanted.cluster;
    problems.push(
      `The load balancer was deleted with the endpoint's address ${host}, which Hetzner does not give back. Make a new cluster from the last backup: slipway recover cluster/NEW --from cluster/${name}. Then delete cluster ${name}, which frees its volumes.`,
    );
    return host;
  }
  if (balancer === undefined) {
    // A Primary IP outlives its load balancer, so a deleted one can return at the same address.
    address ??= await project.make('address', { type: 'ipv4', location: wanted.location, auto_delete: false });
    const fields = {
      location: address.location.name,
      load_balancer_type: wanted.type,
      public_net: { ipv4: address.id },
      network: wanted.network,
      services: [serviceOf(wanted)],
      targets: [{ ...targetOf(project), use_private_ip: true }],
    };
    balancer = await project.make('balancer', fields);
    shared.loadBalancerType = wanted.type;
  }
  // A killed request may have left its action running.
  const lacksAddress = ({ public_net: net }: Balancer) => host === undefined && !net.ipv4?.ip;
  while (lacksAddress(balancer)) {
    await delay(POLL_MS);
    balancer = await api.find('load_balancers', balancer.id);
    if (balancer === undefined) throw new Error('the load balancer was deleted while it was being made');
  }
  if (host !== undefined && !isAtHost(balancer)) {
    problems.push(
      `The load balancer ${balancer.name} has the address ${requireAddress(balancer)}, but the endpoint is ${host}. Delete it, and Slipway makes it again with the endpoint's Primary IP: hcloud load-balancer delete ${balancer.id}`,
    );
    return host;
  }
  await project.keep('balancer', balancer);
  if (address === undefined) await project.protect('load_balancers', balancer);
  else {
    await project.keep('address', address);
    if (address.auto_delete) await api.change('PUT', `/primary_ips/${address.id}`, { auto_delete: false });
    await project.protect('primary_ips', address);
  }
  await keepSettings(project, balancer, wanted);
  await keepType(project, balancer, wanted);
  return host ?? requireAddress(balancer);
}

/** Puts back Slipway's service and target, and leaves those that the owner has added. */
async function keepSettings(project: Project, balancer: Balancer, wanted: Wanted): Promise<void> {
  const act = (action: string, body?: object) => project.api.act('load_balancers', balancer.id, action, body);
  const repair = (fault: string, work: () => Promise<void>) =>
    project.repair(
      `The load balancer ${balancer.name} ${fault}`,
      'Remove what you have added to it, or choose a larger loadBalancerType',
      work,
    );
  if (balancer.public_net.enabled === false) await repair('had lost its public interface', () => act('enable_public_interface'));
  if (!balancer.private_net?.some(({ network }) => network === wanted.network)) {
    await repair("was not in the cluster's network", async () => {
      // A load balancer can be in only one network.
      for (const { network } of balancer.private_net ?? []) await act('detach_from_network', { network });
      await act('attach_to_network', { network: wanted.network });
    });
  }
  const service = serviceOf(wanted);
  const served = balancer.services.find(({ listen_port: port }) => port === service.listen_port);
  if (served === undefined) await repair('had lost its service', () => act('add_service', service));
  else if (!contains(served, service)) await repair('had another service or health check', () => act('update_service', service));
  const target = targetOf(project);
  const aimed = balancer.targets.find((each) =>
    isDeepStrictEqual(terms(each.label_selector?.selector), terms(target.label_selector.selector)),
  );
  if (aimed?.use_private_ip === true) return;
  await repair('did not reach the control planes', async () => {
    if (aimed !== undefined) await act('remove_target', { ...target, label_selector: aimed.label_selector });
    await act('add_target', { ...target, use_private_ip: true });
  });
}

async function keepType(
  project: Project,
  { id, name, load_balancer_type: actual }: Balancer,
  { type, isTypeNamed, mayBeOutdated }: Wanted,
) {
  const { api, before, shared } = project;
  if (mayBeOutdated) return;
  // The manual of 0.4.0 told the owner to change the type at Hetzner. The default must not undo that.
  if (shared.loadBalancerType === undefined && !isTypeNamed) return;
  shared.loadBalancerType = type;
  if (actual.name === type) return;
  const change = () => api.act('load_balancers', id, 'change_type', { load_balancer_type: type });
  if (before.loadBalancerType !== type) return change();
  await project.repair(`The load balancer ${name} had the type ${actual.name}, not loadBalancerType`, 'Set that parameter', change);
}

/** True if `actual` has each field of `wanted`. Hetzner adds fields of its own, and may answer an empty text for null. */
function contains(actual: unknown, wanted: unknown): boolean {
  if (wanted === null) return !actual;
  if (typeof wanted !== 'object' || Array.isArray(wanted)) return isDeepStrictEqual(actual, wanted);
  return Object.entries(wanted).every(([key, value]) => contains(Object(actual)[key], value));
}
