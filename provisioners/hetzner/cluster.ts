import type { ProvisionerRequest } from '../../api/provisioner-protocol.ts';
import { check } from '../serve-request.ts';
import type { Api } from './api.ts';
import { keepBalancer } from './balancer.ts';
import { applyFirewall, ensureFirewall, listCovered } from './firewall.ts';
import { keepNetwork } from './network.ts';
import { readOffers } from './offers.ts';
import { parametersSchema } from '../../api/hetzner-parameters.ts';
import type { Server } from './resources.ts';
import { findServers } from './servers.ts';
import { openProject, otherProject, REPLACE_MACHINE, ROLE_LABEL, seesProject, type Project } from './shared.ts';

type Request<Kind> = Extract<ProvisionerRequest, { kind: Kind }>;

/** The protocol's limit for `mended` and for `problems`. */
const MOST_SENTENCES = 20;

export const readParameters = (parameters: unknown) => check(parametersSchema, parameters, 'the parameters are not valid');

/** Makes what a cluster's servers share, or puts back what differs. Makes the free resources first, which proves that the token may write. */
export async function prepareCluster(api: Api, request: Request<'PrepareRequest'>) {
  const { cluster, endpoint, mayBeOutdated = false, machines = [] } = request;
  const parameters = readParameters(request.parameters);
  const { location, loadBalancerType: type } = parameters;
  const [project, offers] = [openProject(api, request), readOffers(api)];
  const { before, tags } = project;
  const found = await project.locate('network');
  const all = await findServers(api, tags, machines);
  const isNew = before.network === undefined && machines.every(({ id }) => id === undefined);
  if (!isNew && found === undefined && all.length === 0 && !(await seesProject(api, before))) throw otherProject(cluster.name);
  // A running cluster is kept even while a type is sold out. Its CreateRequests are refused then.
  if (isNew) {
    const zone = await offers.findZone(location);
    for (const { parameters: given, failureDomain } of request.coming ?? [{ parameters, failureDomain: undefined }]) {
      const own = readParameters(given);
      await offers.chooseTypes(own, failureDomain ?? own.location, zone);
    }
  }
  const isTypeNamed = 'loadBalancerType' in request.parameters;
  if (endpoint !== undefined && isTypeNamed && type !== before.loadBalancerType) await offers.requireBalancerType(type);

  // Leaves a server alone while it is being made or deleted.
  const isBeingMade = (order: string) => machines.some((each) => each.order === order && each.id === undefined);
  const servers = all.filter(({ order, status }) => !isBeingMade(order) && status !== 'initializing' && status !== 'deleting');
  const roleOf = ({ order, labels }: (typeof servers)[number]) => machines.find((each) => each.order === order)?.role ?? labels[ROLE_LABEL];
  for (const server of servers) {
    const role = roleOf(server);
    await project.label('servers', 'server', server, { ...tags, 'slipway-order': server.order, ...(role && { [ROLE_LABEL]: role }) });
  }
  const network = await keepNetwork(project, found, { range: parameters.network, findZone: () => offers.findZone(location), servers });
  await applyFirewall(project, await ensureFirewall(project, parameters.sshNetworks, mayBeOutdated), servers);
  await keepApart(
    project,
    servers.filter((server) => roleOf(server) === 'control-plane'),
  );
  await project.ensureKey();
  const host = endpoint && (await keepBalancer(project, { cluster, endpoint, location, network, type, isTypeNamed, mayBeOutdated }));
  return {
    shared: project.shared,
    ...(host && { endpoint: { host } }),
    mended: project.mended.slice(0, MOST_SENTENCES),
    problems: project.problems.slice(-MOST_SENTENCES),
  };
}

/** Keeps the control planes in the placement group. Hetzner adds a server only while it is off. */
async function keepApart(project: Project, controlPlanes: readonly Server[]): Promise<void> {
  const group = await project.ensureGroup();
  for (const { id, name, status } of controlPlanes.filter((server) => !group.servers.includes(server.id))) {
    const fault = `Server ${name} has left the placement group ${group.name}`;
    if (status === 'off') {
      await project.repair(fault, REPLACE_MACHINE, () =>
        project.api.act('servers', id, 'add_to_placement_group', { placement_group: group.id }),
      );
    } else if (controlPlanes.length > 1) {
      project.problems.push(`${fault}, so it may share a physical host with another control plane. ${REPLACE_MACHINE}.`);
    }
  }
}

export async function cleanUpCluster(api: Api, request: Request<'CleanUpRequest'>) {
  const project = openProject(api, request);
  const foundNothing = !(await seesProject(api, project.before));
  for (const key of ['balancer', 'address'] as const) await project.remove(key);
  const [network, firewall] = [await project.locate('network'), await project.locate('firewall')];
  // Hetzner deletes a network that is in use, and cuts its servers off. Both lists may still name a server that was just deleted.
  const users: Server[] = [];
  for (const id of new Set([...(network?.servers ?? []), ...(firewall ? listCovered(firewall) : [])])) {
    const server = await api.find('servers', id);
    if (server !== undefined) users.push(server);
  }
  if (users.length > 0) {
    const names = users.map(({ id, name }) => `${name} (ID ${id})`).join(', ');
    throw new Error(`the cluster's network and firewall stay, because these servers still use them: ${names}. Delete or detach them`);
  }
  const selectors = firewall?.applied_to.flatMap(({ label_selector }) =>
    label_selector ? { type: 'label_selector', label_selector } : [],
  );
  if (firewall && selectors?.length) await api.act('firewalls', firewall.id, 'remove_from_resources', { remove_from: selectors });
  for (const key of ['firewall', 'placementGroup', 'sshKey', 'network'] as const) await project.remove(key);
  return { foundNothing: foundNothing && network === undefined };
}
