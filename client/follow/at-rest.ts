import type { Operation } from '../../domain/state/operation.ts';

export function isAtRest({ phase }: Operation): boolean {
  return phase !== 'Running' && phase !== 'Cancelling' && phase !== 'Undoing';
}
