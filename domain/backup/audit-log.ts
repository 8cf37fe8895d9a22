import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { auditLogFolder } from '../kubeadm/paths.ts';
import { quote } from '../kubeadm/quote.ts';

/** The audit log of one former control plane. `pages` are keys at the destination; together they are one gzip stream. */
export type SavedAuditLog = { readonly machine: string; readonly pages: readonly string[] };

/** Cluster names have no dot, so this folder is no cluster's. */
export const auditLogPrefix = (cluster: string): string => `audit.logs/${cluster}/`;

const PAGE_KEY = /\/\d{8}-\d{6}-\w+\.([^/]+)\/\d+(\.last)?$/;

/** @param id has the form of a backup's ID, so that keys sort by time */
export function auditPageKey(
  page: Readonly<Record<'cluster' | 'machine' | 'id', string>> & { readonly index: number; readonly isLast: boolean },
): string {
  return `${auditLogPrefix(page.cluster)}${page.id}.${page.machine}/${String(page.index).padStart(6, '0')}${page.isLast ? '.last' : ''}`;
}

/** Returns the newest complete log of each Machine, oldest first. An interrupted upload lacks its last page. */
export function listSavedAuditLogs(sortedKeys: readonly string[]): readonly SavedAuditLog[] {
  const uploads = Map.groupBy(sortedKeys, (key) => key.slice(0, key.lastIndexOf('/')));
  const byMachine = new Map<string, SavedAuditLog>();
  for (const pages of uploads.values()) {
    const [, machine, last] = PAGE_KEY.exec(pages.at(-1) ?? '') ?? [];
    if (machine !== undefined && last !== undefined) byMachine.set(machine, { machine, pages });
  }
  return [...byMachine.values()];
}

/** Returns the paths on a control plane to which its API server may have written an audit log. */
export function auditLogPaths({ controlPlane }: DesiredCluster): readonly string[] {
  const { extraArgs, extraVolumes } = controlPlane.clusterConfiguration.apiServer;
  const own = String([extraArgs['audit-log-path']].flat().at(-1));
  const mounted = extraVolumes
    .map(({ hostPath, mountPath }) => ({ hostPath, mountPath: mountPath.replace(/\/$/, '') }))
    .filter(({ mountPath }) => `${own}/`.startsWith(`${mountPath}/`))
    .map(({ hostPath, mountPath }) => hostPath.replace(/\/$/, '') + own.slice(mountPath.length));
  const inOwnFolder = own.startsWith(`${auditLogFolder}/`) ? [own] : [];
  return [...new Set([`${auditLogFolder}/audit.log`, ...inOwnFolder, ...mounted])];
}

/** Returns a script that prints each log with its rotated files as gzip, oldest first. Prints nothing if there is no log. */
export function readAuditLogScript(paths: readonly string[]): string {
  // The API server rotates NAME.EXT to NAME-TIME.EXT, and may compress that.
  const patterns = paths.map((path) => `${quote(path.replace(/\.[^./]*$/, ''))}-[0-9]*T[0-9]* ${quote(path)}`);
  return `set -eu
for file in ${patterns.join(' ')}; do
  [ -s "$file" ] || continue
  case $file in *.gz) cat "$file" ;; *) head -c "$(wc -c <"$file")" "$file" | gzip -1 ;; esac
done
`;
}
