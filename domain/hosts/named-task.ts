import type { PoolFacts, PoolTask } from './decide-orders.ts';

/** A task of a pool as its workflow sees it. `subject` is an order's ID or a cluster's UID, and has one task at a time. */
export type NamedTask = {
  readonly action: PoolTask['action'] | 'list';
  readonly subject: string;
  /** Summary of the task's activity in the Web UI: the order or cluster, and the reasons that `decidePool` gives. */
  readonly summary: string;
};

const listEveryMs = 5 * 60_000;

/** Largest number of a pool's tasks that run at once. Each call may run a cloud's CLI, which takes about 100 MB; an admission mostly waits. */
const sideBySide = { calls: 10, admissions: 50 };

export function nameTask(task: PoolTask): NamedTask {
  const [subject, about] = 'order' in task ? [task.order.id, task.order.id] : [task.use.cluster.uid, `cluster ${task.use.cluster.name}`];
  return { action: task.action, subject, summary: `${about}: ${task.reasons.join('; ')}` };
}

/** Returns the task that lists the provisioner's machines, if the last listing is old or the pool has changed since. */
export function listingIfDue({ pool: { listing, savedAt }, now }: Pick<PoolFacts, 'pool' | 'now'>): readonly NamedTask[] {
  const listedAt = listing?.at ?? 0;
  const isDue = listedAt < savedAt || now - listedAt >= listEveryMs;
  return isDue ? [{ action: 'list', subject: 'all machines', summary: 'compare the machines with the orders' }] : [];
}

/** Returns the tasks that may begin beside the running ones. */
export function withinRoom(due: readonly NamedTask[], running: readonly NamedTask[]): readonly NamedTask[] {
  const free = due.filter(({ subject }) => !running.some((task) => task.subject === subject));
  return (['calls', 'admissions'] as const).flatMap((kind) => {
    const isOfKind = ({ action }: NamedTask): boolean => (action === 'admit') === (kind === 'admissions');
    return free.filter(isOfKind).slice(0, Math.max(0, sideBySide[kind] - running.filter(isOfKind).length));
  });
}
