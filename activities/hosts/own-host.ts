import { existsSync, readFileSync } from 'node:fs';
import type { Host } from '../../domain/hosts/host.ts';

const path = '/etc/machine-id';
const ownMachineId = existsSync(path) ? readFileSync(path, 'utf8').trim() : '';

/** Returns true if this worker runs on the host. The inventory does not store that, because another host may take over. */
export function runsSlipway(facts: Host['facts']): true | undefined {
  return (ownMachineId !== '' && facts?.machineId === ownMachineId) || undefined;
}
