import { defined } from '../../api/defined.ts';
import { messageOf, NotFoundError } from '../../client/errors.ts';
import type { SupportAnswer, SupportPart } from '../../domain/status/support.ts';
import type { Bundle } from './bundle.ts';

/** Requests part of a support bundle from a worker, for example one Machine's files. */
export type AskPart = (part: SupportPart) => Promise<SupportAnswer>;

/** Number of parallel requests for a support bundle's files. It is small, so that they do not overload a worker with two cores. */
const atOnce = 4;

export type RemoteFacts = { readonly uid: string; readonly deletedAt?: number };

/**
 * Adds to a support bundle the files that only a worker can provide. If a request fails, lists its files as missing and continues.
 * @throws NotFoundError if the store has never had the cluster
 */
export async function collectRemote(
  bundle: Bundle,
  ask: AskPart,
  options: { readonly histories: number; readonly tell: (what: string) => void },
): Promise<RemoteFacts | undefined> {
  const take = async (name: string, part: SupportPart): Promise<SupportAnswer | undefined> => {
    try {
      const answer = await ask(part);
      answer.files.forEach((file) => bundle.add(file));
      answer.missing.forEach(({ path, reason }) => bundle.miss(path, reason));
      return answer;
    } catch (error) {
      if (error instanceof NotFoundError) throw error;
      bundle.miss(name, messageOf(error));
      return undefined;
    }
  };

  options.tell("the cluster's records in the store");
  const stored = await take('store/', { kind: 'store' });
  if (stored === undefined) {
    for (const name of ['state.json', 'kubernetes/', 'etcd-members.json', 'machines/', 'histories/']) {
      bundle.miss(name, 'no worker answered');
    }
    return undefined;
  }
  const { uid, machines, deletedAt } = stored;
  const isAlive = deletedAt === undefined;
  const parts: readonly (readonly [name: string, part: SupportPart])[] = [
    ['state.json', { kind: 'state' }],
    ...(isAlive
      ? ([
          ['kubernetes/', { kind: 'kubernetes' }],
          ['etcd-members.json', { kind: 'etcd' }],
        ] as const)
      : []),
    ...machines.map((machine) => [`machines/${machine}/`, { kind: 'machine', machine }] as const),
  ];
  options.tell(`the state of the cluster and of its ${machines.length} Machines`);
  const queue = [...parts];
  const work = async (): Promise<void> => {
    for (let next = queue.shift(); next !== undefined; next = queue.shift()) await take(...next);
  };
  await Promise.all(Array.from({ length: atOnce }, work));

  options.tell('the histories of its workflows');
  for (let from: number | undefined = 0; from !== undefined;) {
    const answer = await take('histories/', { kind: 'histories', from, count: options.histories });
    from = answer?.next;
  }
  return { uid, ...defined({ deletedAt }) };
}
