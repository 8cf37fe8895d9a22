import { existsSync, readFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { delimiter, join, resolve } from 'node:path';

/**
 * Returns the kubeconfig files that kubectl reads, in its order: those in `$KUBECONFIG` without empty and repeated
 * entries, else ~/.kube/config (clientcmd.PathOptions of client-go).
 */
export function kubeconfigFiles(env: NodeJS.ProcessEnv = process.env): readonly string[] {
  const listed = (env['KUBECONFIG'] ?? '').split(delimiter).filter((path) => path !== '');
  const paths = listed.length > 0 ? listed : [join(env['HOME'] ?? homedir(), '.kube', 'config')];
  return [...new Set(paths.map((path) => resolve(path)))];
}

/** Returns the files to which a merge may write an entry: those that name it already, and the one for new entries. */
export function findMergedFiles(files: readonly string[], entry: string): readonly string[] {
  return files.filter((path) => path === destinationFile(files) || (existsSync(path) && readFileSync(path).includes(entry)));
}

/** Returns the file to which kubectl adds new entries: the first one that exists, else the last one. */
export function destinationFile(files: readonly string[]): string {
  const found = files.find((path) => existsSync(path)) ?? files.at(-1);
  if (found === undefined) throw new Error('a list of kubeconfig files cannot be empty');
  return found;
}
