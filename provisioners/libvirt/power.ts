import { hasTags, notOfOrder, notProvenGone, tagsOfPool, type PowerReading, type PowerRequest } from '../serve-power.ts';
import { parseDomain } from './domain-xml.ts';
import { listVolumes, readDomains, volumesOf } from './machines.ts';
import type { Virsh } from './virsh.ts';

export async function readMachine(virsh: Virsh, request: PowerRequest): Promise<PowerReading> {
  const domain = request.id;
  const xml = await virsh('dumpxml', { domain }).catch((error: unknown) => proveGone(virsh, request, error));
  if (xml === undefined) return { state: 'gone' };
  const { record, isActive } = parseDomain(domain, xml);
  if (!hasTags(record?.tags, request.tags)) throw notOfOrder(request);
  if (isActive) return { state: 'on', off: () => virsh('destroy', { domain }) };
  const status = await virsh('domstate', { domain, reason: true });
  // A domain whose memory is saved continues where it was. libvirt forgets that reason when it restarts, but not a managed save.
  if (status.includes('(saved)') || /^Managed save:\s+yes/m.test(await virsh('dominfo', { domain }))) {
    const off = () => virsh('start', { domain, 'force-boot': true, paused: true }).then(() => virsh('destroy', { domain }));
    return { state: 'unknown', status: 'saved', off };
  }
  if (!/^shut off \((?!migrated)/.test(status)) return { state: 'unknown', status };
  return { state: 'off', on: () => virsh('start', { domain }) };
}

/** @throws `failure` if the domain exists */
async function proveGone(virsh: Virsh, request: PowerRequest, failure: unknown): Promise<undefined> {
  const domains = await readDomains(virsh);
  if (domains.some(({ uuid }) => uuid === request.id)) throw failure;
  if (!domains.some(({ record }) => hasTags(record?.tags, tagsOfPool(request)))) {
    throw notProvenGone(request, "none of the pool's domains is found, so the uri may be of another hypervisor");
  }
  // A migration can undefine the domain here, but leaves its disk.
  const volumes = volumesOf(request.order);
  for (const storagePool of (await virsh('pool-list', { uuid: true })).match(/\S+/g) ?? []) {
    if ((await listVolumes(virsh, { ...volumes, storagePool })).includes(volumes.disk)) {
      throw notProvenGone(request, `its disk ${volumes.disk} is left, as after a migration to another hypervisor`);
    }
  }
  return undefined;
}
