import { defined } from '../../api/defined.ts';

/** Number of objects per page of a Kubernetes list. kubectl uses the same number. */
export const PAGE_ITEMS = 500;

/** Number of Secrets or ConfigMaps per page. Each may have a mebibyte, and an answer must stay below the limit of bounded-answers.ts. */
export const SECRETS_PER_PAGE = 20;

type Page<T> = { readonly items: readonly T[]; readonly metadata?: { readonly _continue?: string | undefined } | undefined };

/** Lists all objects page by page, because a single answer must stay below the limit of bounded-answers.ts. */
export async function listAll<T>(
  read: (page: { readonly limit: number; readonly _continue?: string }) => Promise<Page<T>>,
): Promise<readonly T[]> {
  const found: T[] = [];
  let next: string | undefined;
  do {
    const { items, metadata } = await read({ limit: PAGE_ITEMS, ...defined({ _continue: next }) });
    found.push(...items);
    ({ _continue: next } = metadata ?? {});
  } while (next !== undefined && next !== '');
  return found;
}
