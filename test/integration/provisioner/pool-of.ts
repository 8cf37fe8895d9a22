import type { ProvisionedPool, Provisioner } from '../../../api/host-pool.ts';

/** Returns a pool whose provisioner is a shell script. */
export function poolOf(script: string, change: Partial<Provisioner> = {}): ProvisionedPool {
  const limits = { minMachines: 0, maxMachines: 10, idleTimeoutMs: 600_000, timeoutMs: 600_000 };
  const provisioner = { command: 'sh', args: ['-c', script], env: [], parameters: {}, ...limits, ...change };
  return { name: 'cloud', user: 'admin', port: 22, provisioner };
}
