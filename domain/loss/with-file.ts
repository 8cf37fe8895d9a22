import type { Loss } from './loss.ts';

/** A file that a command is about to write. `isRenewed`: its present content is an earlier version of the same output. */
export type FileWrite = { readonly path: string; readonly bytes: number; readonly isRenewed: boolean };

export function lostWithFile({ path, bytes, isRenewed }: FileWrite): readonly Loss[] {
  return bytes === 0 || isRenewed ? [] : [{ kind: 'data', name: path }];
}
