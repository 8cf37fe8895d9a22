import { homedir, hostname, tmpdir } from 'node:os';
import { resolve } from 'node:path';

const checkout = resolve(import.meta.dirname, '../../..');

/** Removes this computer's folders, name and user from histories in JSON. Temporal's SDK calls each client and worker PID@HOST. */
export function anonymize(json: string): string {
  const folders = [checkout, tmpdir(), '/dev/shm', homedir()];
  const cleaned = folders
    .filter((folder) => folder !== '/')
    .reduce((text, folder) => text.replaceAll(`${folder}/`, '/recorded/'), json)
    .replaceAll(`${process.pid}@${hostname()}`, 'recorder')
    .replaceAll(/asked for by [^"\\]+/g, 'asked for by tester')
    .replaceAll(/"stackTrace":"(?:[^"\\]|\\.)*"/g, '"stackTrace":""');
  if (cleaned.includes(`@${hostname()}`)) throw new Error('a history still names this computer: remove that in anonymize.ts');
  return cleaned;
}
