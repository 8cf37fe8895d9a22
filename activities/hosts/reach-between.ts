import { defined } from '../../api/defined.ts';
import type { SeenHost } from '../../domain/hosts/judge-among-others.ts';
import { clusterPorts, judgeReach, planReach, type ReachFinding, type ReachSite } from '../../domain/hosts/reach-between.ts';
import {
  awaitListenersScript,
  connectScript,
  listenScript,
  parseConnected,
  parseReceivedPackets,
  parseServed,
  reachSeconds,
} from '../../domain/hosts/reach-scripts.ts';
import type { CommandRunner } from '../seams/command-runner.ts';
import { SshError } from '../ssh/errors.ts';
import { hostTarget } from './host-target.ts';

/**
 * Tests whether hosts reach each other on the ports that a cluster needs. Starts temporary listeners on unused hosts. A listener stops when
 * this call returns, its SSH connection closes or it times out.
 * @param hosts hosts of the inventory that were just inspected
 */
export async function testReachBetween(
  runner: CommandRunner,
  hosts: readonly SeenHost[],
  signal: AbortSignal,
  ports = clusterPorts,
): Promise<readonly ReachFinding[]> {
  const sites = planReach(hosts, ports);
  if (sites.length < 2) return [];
  const seconds = reachSeconds(sites);
  const runOn = async ({ host }: ReachSite, script: string): Promise<string | undefined> =>
    unlessCutOff(runner.run(hostTarget(host), script, { signal, timeoutMs: seconds * 1000 }));
  const { promise: tried, resolve } = Promise.withResolvers<Uint8Array>();
  const end = (): void => resolve(Buffer.from('\n'));
  const listening = sites.map((site) =>
    unlessCutOff(runner.send(hostTarget(site.host), listenScript(site, 2 * seconds), { signal, input: inputAt(tried) })),
  );
  // Prevents an unhandled rejection if a listener fails early. The awaits below still see the error.
  for (const listener of listening) listener.catch(() => undefined);
  try {
    const served = await Promise.all(sites.map(async (site) => parseServed((await runOn(site, awaitListenersScript(site))) ?? '')));
    const connected = await Promise.all(sites.map((site) => runOn(site, connectScript(site.host.name, sites))));
    end();
    const heard = await Promise.all(listening);
    return judgeReach(
      sites.map((site, index) => ({
        site,
        served: served[index] ?? [],
        ...defined({ connected: parseConnected(site.host.name, connected[index], sites) }),
        heard: parseReceivedPackets(site, heard[index]),
      })),
      ports,
    );
  } finally {
    end();
  }
}

/** Returns standard input for a remote command. The stream stays open until `last` resolves, then sends those bytes and ends. */
async function* inputAt(last: Promise<Uint8Array>): AsyncGenerator<Uint8Array> {
  yield await last;
}

/** Returns a command's output, or undefined if the SSH connection failed. The next check of the host reports that failure. */
async function unlessCutOff(running: Promise<{ readonly stdout: string }>): Promise<string | undefined> {
  try {
    return (await running).stdout;
  } catch (error) {
    if (error instanceof SshError) return undefined;
    throw error;
  }
}
