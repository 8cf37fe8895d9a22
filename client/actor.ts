import { hostname, userInfo } from 'node:os';
import { defined } from '../api/defined.ts';
import type { Caller } from '../domain/commands/command.ts';

/** Returns who runs the command, as "user@host", for the journal. */
export function currentActor(): string {
  return `${userName()}@${hostname()}`;
}

let givenReason: string | undefined;

/** Stores the value of --reason, so that every request of this CLI command carries it. */
export function setReason(reason: string | undefined): void {
  givenReason = reason;
}

/** Returns the fields `actor` and `reason` of a request: who runs the command, and the value of --reason. */
export function currentCaller(): Pick<Caller, 'actor' | 'reason'> {
  return { actor: currentActor(), ...defined({ reason: givenReason }) };
}

/** Returns the user's name, or "uid-…" for a user ID that has no entry in the password database. */
function userName(): string {
  try {
    return userInfo().username;
  } catch {
    return process.env['USER'] ?? `uid-${process.getuid?.() ?? 'unknown'}`;
  }
}
