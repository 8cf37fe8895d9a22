import { AdmissionRefusedError } from '../request-errors.ts';
import type { Addresses } from '../seams/addresses.ts';
import type { SimulatorClient } from './client.ts';

/** Gets subnets and ports from the simulator. Nothing listens on them. */
export function createSimulatedAddresses({ send }: SimulatorClient, host: string): Addresses {
  return {
    async allocate({ cluster, avoid }, signal) {
      const request = { cluster: cluster.uid, name: cluster.name, installation: cluster.installation, avoid: [...avoid] };
      return { host, ...(await send('allocate', request, signal)) };
    },
    async claimPlaces({ cluster, names, others }) {
      const signal = AbortSignal.timeout(30_000);
      const claimed = await send('claimPorts', { cluster: cluster.uid, names: [...names], ...(others && { others: [...others] }) }, signal);
      return Object.fromEntries(Object.entries(claimed).map(([name, sshPort]) => [name, { sshPort }]));
    },
    /**
     * Claims the subnet and the ports again in their original order, so that a simulator that has lost the cluster assigns the same ports.
     */
    async restoreClaims({ cluster, allocation, places }, signal) {
      await send('allocate', { cluster: cluster.uid, name: cluster.name, installation: cluster.installation, avoid: [] }, signal);
      const machines = Object.entries(places).map(([name, { sshPort }]): [string, number] => [name, sshPort]);
      const wantedPorts = Object.fromEntries([...machines, ['apiServer', allocation.apiServerHostPort]]);
      const held = await send('claimPorts', { cluster: cluster.uid, names: Object.keys(wantedPorts) }, signal);
      const other = Object.entries(wantedPorts).find(([name, port]) => held[name] !== port);
      if (other !== undefined) {
        throw new AdmissionRefusedError(
          `cluster ${cluster.name}: port ${other[1]}, which ${other[0]} had, now belongs to another cluster in this simulator. Nothing was changed.`,
        );
      }
    },
    countFree: ({ cluster }, signal) => send('countFree', { cluster: cluster.uid }, signal),
    async ensureNetwork({ cluster }, signal) {
      await send('ensureNetwork', { cluster: cluster.uid }, signal);
    },
  };
}
