import type { InspectedMember } from '../../domain/backup/survivor.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { joinedControlPlanes, type Machine } from '../../domain/state/machine.ts';
import type { EtcdSnapshots } from '../seams/etcd-snapshots.ts';
import { lastLines } from '../ssh/last-lines.ts';
import { sshTarget } from '../ssh/ssh-target.ts';

/** Milliseconds to wait for a Machine's sshd. One that is known to be lost gets a moment too, because it may just have returned. */
const patience = { usual: 5000, lost: 500 };

/** Inspects the etcd members of all control planes in parallel. Stops waiting for the others as soon as one has a majority. */
export async function inspectMembers(
  snapshots: Pick<EtcdSnapshots, 'inspect'>,
  { cluster, machines, lost }: { cluster: ClusterIdentity; machines: readonly Machine[]; lost: readonly string[] },
  signal: AbortSignal,
): Promise<readonly InspectedMember[]> {
  const found = new AbortController();
  const inspect = async (machine: Machine): Promise<InspectedMember> => {
    try {
      const state = await snapshots.inspect(sshTarget({ cluster, machine }), {
        signal: AbortSignal.any([signal, found.signal]),
        reachWithinMs: lost.includes(machine.name) ? patience.lost : patience.usual,
      });
      if (state === 'majority') found.abort();
      return { machine: machine.name, state };
    } catch (error) {
      signal.throwIfAborted();
      return { machine: machine.name, state: 'unknown', problem: lastLines(error instanceof Error ? error.message : String(error), 1) };
    }
  };
  return Promise.all(joinedControlPlanes(machines).map(inspect));
}
