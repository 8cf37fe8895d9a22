import { z } from 'zod';
import { identifyContainers, readInside } from './docker.ts';
import type { Kubectl } from './kubectl.ts';
import type { MachineView } from './views.ts';

const objects = z.object({
  items: z.array(
    z.object({
      kind: z.string(),
      metadata: z.object({ name: z.string(), uid: z.string(), generation: z.number().optional() }),
    }),
  ),
});

export type Fingerprint = {
  /** ID, start time, process ID and number of restarts of each container. */
  readonly containers: Readonly<Record<string, string>>;
  /** For each Machine: its number of SSH logins, and Slipway's records of the long-running commands started on it. */
  readonly machines: Readonly<Record<string, string>>;
  /** UID and generation of Nodes, of system Pods and of their owners. */
  readonly kubernetes: readonly string[];
};

/**
 * Captures the state of a cluster's containers, Machines and Kubernetes objects. Tests compare two captures to prove that Slipway did not
 * touch the cluster in between. Reads with kubectl and docker exec, which do not alter that state.
 */
export async function takeFingerprint(cluster: string, machines: readonly MachineView[], kubectl: Kubectl): Promise<Fingerprint> {
  const names = machines.map(({ name }) => name);
  const visits = await Promise.all(names.map(async (name) => [name, await describeVisits(name)] as const));
  const listed = await kubectl('get', 'nodes,daemonsets,deployments,pods', '--namespace', 'kube-system', '-o', 'json');
  return {
    containers: await identifyContainers([...names, `${cluster}-lb`]),
    machines: Object.fromEntries(visits),
    kubernetes: objects
      .parse(JSON.parse(listed))
      .items.map(({ kind, metadata: { name, uid, generation = 0 } }) => `${kind} ${name} ${uid} generation ${generation}`)
      .toSorted(),
  };
}

async function describeVisits(machine: string): Promise<string> {
  const logins = await readInside(machine, "journalctl --no-pager -o cat | grep -c '^Accepted publickey' || true");
  const operations = await readInside(machine, "cd /var/lib/slipway/operations && find . -type f ! -name .lock -printf '%p %T@\\n' | sort");
  // Slipway logs in over SSH to set up every Machine, so a count of zero logins means that this check is broken.
  if (logins === '0' || operations === '') throw new Error(`${machine} has no trace of how it was made`);
  return `${logins} logins\n${operations}`;
}
