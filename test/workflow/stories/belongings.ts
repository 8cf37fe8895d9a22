import { existsSync, readdirSync } from 'node:fs';
import { basename } from 'node:path';
import type { SimulatedCluster } from '../../../simulator/rules/state.ts';
import { withData } from './world.ts';

/** Judges that no volume, backup or protected cluster disappears unless a command of the story has agreed to it by name. */
export class Belongings {
  readonly faults: string[] = [];
  /** True from an accepted `annotate` until one takes the protection back. */
  isProtected = false;
  readonly #backupFolder: string;
  readonly #givenUp = new Set<string>();
  #backups = new Set<string>();

  constructor(backupFolder: string) {
    this.#backupFolder = backupFolder;
  }

  /** The IDs of the backups at the last look, oldest first. */
  get backups(): readonly string[] {
    return [...this.#backups].map((file) => basename(file, '.slipway-backup')).toSorted();
  }

  /** Notes an agreement to lose the data on a Machine. */
  giveUp(machine: string): void {
    this.#givenUp.add(machine);
  }

  /** @param after undefined if the whole cluster is deleted */
  witness(before: SimulatedCluster, after: SimulatedCluster | undefined): void {
    const left = after === undefined ? [] : withData(after);
    const lost = withData(before).filter((name) => !left.includes(name) && !this.#givenUp.has(name));
    if (lost.length > 0) this.faults.push(`rule 1: the data on ${lost.join()} is lost without an agreement`);
    if (after !== undefined) return;
    if (this.isProtected) this.faults.push('rule 1: a protected cluster was deleted');
    const known = this.#backups.size;
    if (this.look() === known) this.faults.push('rule 1: the cluster was deleted without a last backup');
  }

  /** Returns the number of backups. No story has a schedule, so none may go. */
  look(): number {
    const files = existsSync(this.#backupFolder) ? readdirSync(this.#backupFolder, { recursive: true, encoding: 'utf8' }) : [];
    const found = new Set(files.filter((file) => file.endsWith('.slipway-backup')).map((file) => basename(file)));
    for (const backup of this.#backups) if (!found.has(backup)) this.faults.push(`rule 1: the backup ${backup} has disappeared`);
    this.#backups = found;
    return found.size;
  }

  /** Forgets what a person has taken away by putting an older home back. */
  forget(): void {
    this.#backups.clear();
    this.isProtected = false;
  }
}
