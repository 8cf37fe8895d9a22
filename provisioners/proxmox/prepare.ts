import type { ProvisionerRequest } from '../../api/provisioner-protocol.ts';
import { makeSeed } from '../seed.ts';
import { check, Refused } from '../serve-request.ts';
import type { Api } from './api.ts';
import { findKnown, isOffline, listResources, listTasks, pathOf, readConfig, readTag, toTags, withTags, type Resource } from './guests.ts';
import { findRoom, survey, type Site } from './nodes.ts';
import { parametersSchema } from '../../api/proxmox-parameters.ts';
import { findFreeId, listSlots } from './place.ts';
import { hasVolume, seedName } from './remove.ts';

type PrepareRequest = Extract<ProvisionerRequest, { kind: 'PrepareRequest' }>;
type Coming = NonNullable<PrepareRequest['coming']>;

/**
 * Makes nothing. Before a cluster's first machine, fails unless all that are coming can be made. Later it only reports that, because a
 * failure would also hold the orders that can be served, such as that of a repair.
 */
export async function prepare(api: Api, request: PrepareRequest): Promise<{ mended: string[]; problems: string[] }> {
  const { machines = [], coming = [], parameters } = request;
  const resources = await listResources(api);
  const [mended, problems]: [string[], string[]] = [[], []];
  const report = (what: string) => (error: unknown) => {
    problems.push(`${what}: ${error instanceof Error ? error.message.replaceAll('\n', '; ') : String(error)}`.slice(0, 1000));
  };
  // A pool may leave parameters to its templates.
  const ofPool = parametersSchema.safeParse(parameters).data;
  const usual: Coming = ofPool === undefined ? [] : [{ role: 'worker', parameters }];
  const checking = checkComing(api, resources, coming.length > 0 ? coming : usual);
  await (machines.length === 0 && request.coming?.length !== 0 ? checking : checking.catch(report('no further machine can be made')));
  const stranded: Resource[] = [];
  for (const { order, id, role } of machines) {
    const tags = { ...request.tags, 'slipway-order': order, 'slipway-role': role };
    const machine = await findKnown(api, resources, { order, id, tags });
    if (machine === undefined) continue;
    if (isOffline(resources, machine.node)) {
      stranded.push(machine);
      continue;
    }
    // A node or storage that does not answer proves nothing.
    const seed = await findLostSeed(api, machine, order).catch(() => undefined);
    if (seed !== undefined) {
      problems.push(
        `VM ${id} (${order}) cannot start again, because its seed ${seed} is deleted. Replace its Machine, which slipway host list names: slipway delete machine NAME`,
      );
    }
    if (withTags([machine], tags).length === 0) {
      await putTagsBack(api, machine, tags).then(
        () => mended.push(`VM ${id} (${order}) had lost its tags, and has them again`),
        report(`VM ${id} (${order}) has lost its tags, and they cannot be put back`),
      );
    }
  }
  for (const [node, all] of Map.groupBy(stranded, (machine) => machine.node)) {
    const named = all.slice(0, 20).map(({ vmid }) => vmid);
    problems.push(`node ${node} is offline, so Slipway can neither switch nor remove VM ${named.join(', ')} until it is back`);
  }
  const ids = new Set(ofPool && listSlots(ofPool).map(({ vmid }) => vmid));
  for (const guest of resources.filter(({ vmid = 0, lock, node }) => lock === 'create' && ids.has(vmid) && !isOffline(resources, node))) {
    const { vmid, node } = guest;
    if ((await listTasks(api, guest).catch(() => undefined))?.length !== 0) continue;
    if (!(await listResources(api)).some((each) => each.vmid === vmid && each.lock === 'create')) continue;
    problems.push(
      `the creation of VM ${vmid} was cut off, and only root can free its ID: run "qm unlock ${vmid} && qm destroy ${vmid}" on node ${node}`,
    );
  }
  return { mended: mended.slice(0, 20), problems: problems.slice(0, 20) };
}

/** Returns the attached seed that its storage lacks. It cannot be made again, because Slipway has discarded the host key in it. */
async function findLostSeed(api: Api, machine: Resource, order: string): Promise<string | undefined> {
  const [volume] = (await readConfig(api, machine)).scsi1?.split(',') ?? [];
  return volume?.endsWith(`:iso/${seedName(order)}`) === true && !(await hasVolume(api, machine.node, volume)) ? volume : undefined;
}

async function putTagsBack(api: Api, machine: Resource, tags: PrepareRequest['tags']): Promise<void> {
  const { digest, meta = '', tags: present = '' } = await readConfig(api, machine);
  const created = readTag(machine, 'slipway-created') ?? `${/ctime=(\d+)/.exec(meta)?.[1] ?? 0}000`;
  const wanted = { ...tags, 'slipway-id': String(machine.vmid), 'slipway-created': created };
  const others = present.split(';').filter((tag) => tag.trim() !== '' && !Object.keys(wanted).some((name) => tag.startsWith(`${name}.`)));
  await api.change('PUT', `${pathOf(machine)}/config`, { digest, tags: [...others, ...toTags(wanted)].join(';') });
}

/** Places the machines on paper: first those that are bound to a node, then the largest. @throws Refused or Error */
async function checkComing(api: Api, resources: readonly Resource[], coming: Coming): Promise<void> {
  const wanted = coming
    .map(({ parameters, failureDomain }) => ({ failureDomain, given: check(parametersSchema, parameters, 'the parameters are not valid') }))
    .toSorted((a, b) => Number(a.failureDomain === undefined) - Number(b.failureDomain === undefined) || b.given.memory - a.given.memory);
  // Fails if xorriso is missing.
  await makeSeed({ order: 'trial', userData: '' });
  const sites = new Map<string, Site>();
  const placed: (Resource & { readonly disk: number })[] = [];
  for (const { given, failureDomain } of wanted) {
    const key = JSON.stringify([given, failureDomain]);
    const site = sites.get(key) ?? (await survey(api, resources, given, failureDomain));
    sites.set(key, site);
    const { storage, memory: maxmem, disk } = given;
    const spaceTaken = (name: string, isShared: boolean): number =>
      placed.filter((each) => each.storage === storage && (isShared || each.node === name)).reduce((sum, each) => sum + each.disk, 0);
    try {
      const misspelt = site.nodes.find(({ name }) => !resources.some(({ node }) => node === name));
      if (misspelt !== undefined) throw new Refused('NoCapacity', `node ${misspelt.name} ${misspelt.unfit}`);
      const all = [...resources, ...placed];
      const [roomiest] = findRoom(site, all, spaceTaken).toSorted((a, b) => b.free - a.free);
      const ids = listSlots(given).map(({ vmid }) => vmid);
      const vmid = findFreeId(all, ids);
      placed.push({ type: 'qemu', node: roomiest?.name ?? '', vmid, status: 'running', tags: '', maxmem, storage, disk });
    } catch (error) {
      if (!(error instanceof Refused) || placed.length === 0) throw error;
      throw new Refused(error.reason, `only ${placed.length} of ${wanted.length} machines fit. After these, ${error.message}`);
    }
  }
}
