import { listEtcdMembers, moveEtcdLeader } from './inside-machine.ts';
import { note } from './note.ts';
import { until } from './until.ts';

/**
 * Runs `remove`, and makes each of these Machines the etcd leader just before its own removal. Each is made leader only once, so that the
 * test can check that Slipway moves the leadership away.
 */
export async function leadVictims<T>(victims: readonly string[], via: string, remove: () => Promise<T>): Promise<T> {
  const [first = '', ...later] = victims;
  await lead(first);
  const removal = remove();
  // Prevents an unhandled rejection. The removal is awaited below, and its failure also ends the wait for etcd members.
  removal.catch(() => undefined);
  const leading = (async () => {
    for (const [index, victim] of later.entries()) {
      const before = victims[index];
      await until(
        `${before} to be no member`,
        async () => ((await listEtcdMembers(via)).some(({ name }) => name === before) ? undefined : true),
        // Polls slowly, because etcdctl in a tight loop starves the cluster. Two removals are many seconds apart, because the
        // scale test kills the Temporal worker between them.
        { everyMs: 3000 },
      );
      await lead(victim);
    }
  })();
  leading.catch(() => undefined);
  const result = await removal;
  await leading;
  return result;

  async function lead(victim: string): Promise<void> {
    // Retries, because etcd's leadership cannot be moved during an election.
    await until(`${victim} to lead etcd`, async () => moveEtcdLeader(via, victim).then(() => true));
    note(`${victim} leads etcd, and goes next`);
  }
}
