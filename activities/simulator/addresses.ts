import { z } from 'zod';
import { AdmissionRefusedError } from '../request-errors.ts';
import type { Addresses } from '../seams/addresses.ts';
import type { SimulatorClient } from './client.ts';

const networkFacts = z.object({ subnet: z.string(), gateway: z.string(), loadBalancerAddress: z.string(), apiServerHostPort: z.number() });
const ports = z.record(z.string(), z.number());

/** Gets subnets and ports from the simulator. Nothing listens on them. */
export function createSimulatedAddresses({ client, host }: { readonly client: SimulatorClient; readonly host: string }): Addresses {
  return {
    async allocate({ cluster, avoid }, signal) {
      const request = { cluster: cluster.uid, name: cluster.name, installation: cluster.installation, avoid: [...avoid] };
      return { host, ...(await client.call('allocate', request, { signal, answer: networkFacts })) };
    },
    async claimPlaces({ cluster, names, others }) {
      const signal = AbortSignal.timeout(30_000);
      const claimed = await client.call(
        'claimPorts',
        { cluster: cluster.uid, names: [...names], ...(others === undefined ? {} : { others: [...others] }) },
        { signal, answer: ports },
      );
      return Object.fromEntries(Object.entries(claimed).map(([name, sshPort]) => [name, { sshPort }]));
    },
    /**
     * Claims the subnet and the ports again in their original order, so that a simulator that has lost the cluster assigns the same ports.
     */
    async restoreClaims({ cluster, allocation, places }, signal) {
      await client.call(
        'allocate',
        { cluster: cluster.uid, name: cluster.name, installation: cluster.installation, avoid: [] },
        { signal, answer: networkFacts },
      );
      const machines = Object.entries(places).map(([name, { sshPort }]): [string, number] => [name, sshPort]);
      const wantedPorts = Object.fromEntries([...machines, ['apiServer', allocation.apiServerHostPort]]);
      const held = await client.call('claimPorts', { cluster: cluster.uid, names: Object.keys(wantedPorts) }, { signal, answer: ports });
      const other = Object.entries(wantedPorts).find(([name, port]) => held[name] !== port);
      if (other !== undefined) {
        throw new AdmissionRefusedError(
          `cluster ${cluster.name}: port ${other[1]}, which ${other[0]} had, now belongs to another cluster in this simulator. Nothing was changed.`,
        );
      }
    },
    countFree: ({ cluster }, signal) => client.call('countFree', { cluster: cluster.uid }, { signal, answer: z.number() }),
    async ensureNetwork({ cluster }, signal) {
      await client.call('ensureNetwork', { cluster: cluster.uid }, { signal, answer: z.null() });
    },
  };
}
