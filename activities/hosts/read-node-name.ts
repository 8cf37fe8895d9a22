import type { Host } from '../../domain/hosts/host.ts';
import { nodeNameScript } from '../../domain/recovery/restore-orders.ts';
import { SshError } from '../ssh/errors.ts';
import { hostTarget } from './host-target.ts';
import type { HostDeps } from './inventory.ts';

const timeoutMs = 15_000;

/** Returns the name of the Node that a host runs: empty if it runs none, undefined if the host does not answer or does not tell. */
export async function readNodeName({ runner }: HostDeps, host: Host, signal: AbortSignal): Promise<string | undefined> {
  try {
    return /^node=(.*)$/m.exec((await runner.run(hostTarget(host), nodeNameScript, { signal, timeoutMs })).stdout)?.[1];
  } catch (error) {
    if (error instanceof SshError) return undefined;
    throw error;
  }
}
