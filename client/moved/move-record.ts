import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { isAway, movePhases, type HostLogin, type Move } from '../../domain/move/move.ts';
import { SetupError } from '../errors.ts';
import type { LocalHome } from '../local/home.ts';
import { readJsonFields } from '../local/read-files.ts';

/** A move whose host is ready for the installation. */
export type Moved = Move & { readonly login: HostLogin; readonly ports: NonNullable<Move['ports']> };

export const moveFile = ({ root }: LocalHome): string => join(root, 'move.json');

/**
 * Returns the record of `slipway move`; undefined if there is no move.
 * @throws SetupError if it is damaged, because the installation may then run elsewhere
 */
export function readMove(home: LocalHome): Move | undefined {
  if (!existsSync(moveFile(home))) return undefined;
  const fields = readJsonFields(moveFile(home));
  if (isMove(fields)) return fields;
  throw new SetupError({
    what: 'the record of `slipway move` is damaged, or from a newer version of Slipway',
    where: moveFile(home),
    unchanged: 'nothing was started or sent',
    next: ['restore that file, or delete it if the installation runs on no other host'],
  });
}

/** Returns the move if the installation is on its host. @throws SetupError */
export function findMoved(home: LocalHome): Moved | undefined {
  const move = readMove(home);
  return move !== undefined && isAway(move.phase) ? requireReady(move) : undefined;
}

export function requireReady({ login, ports, ...move }: Move): Moved {
  if (login === undefined || ports === undefined) {
    throw new TypeError(`the move to ${move.host} is ${move.phase}, but has no login or no ports`);
  }
  return { ...move, login, ports };
}

function isMove(fields: Partial<Record<keyof Move, unknown>>): fields is Move {
  const { id, phase, host, key } = fields;
  return typeof id === 'string' && typeof host === 'string' && typeof key === 'object' && movePhases.some((each) => each === phase);
}
