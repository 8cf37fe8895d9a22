import { ConflictError } from '../../client/errors.ts';
import type { Obstacle } from '../../domain/move/judge-move.ts';

/** Thrown if the installation cannot move. */
export class MoveRefusedError extends ConflictError {}

export function refuseObstacles(obstacles: readonly Obstacle[], unchanged = 'nothing was changed'): void {
  if (obstacles.length === 0) return;
  const what = ['Slipway cannot run there:', ...obstacles.map((each) => each.what)].join(obstacles.length === 1 ? ' ' : '\n');
  throw new MoveRefusedError({ what, unchanged, next: [...new Set(obstacles.map(({ next }) => next))] });
}
