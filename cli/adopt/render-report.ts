import type { KubeadmReport, ReportedNode } from '../../domain/recovery/adopt-kubeadm/report.ts';
import { asTyped } from '../render/next.ts';
import { renderTable, type Cell } from '../render/table.ts';
import type { Colors } from '../terminal.ts';

/** Certificates that expire within this time are marked. */
const soonMs = 30 * 24 * 60 * 60 * 1000;

/** Returns the report about a kubeadm cluster as text for users. */
export function renderKubeadmReport(report: KubeadmReport, { now, colors }: { readonly now: number; readonly colors: Colors }): string {
  const { cluster, endpoint, nodes, addons, differences, obstacles } = report;
  const found =
    nodes.length === 0 ? [] : [`Cluster ${cluster}${endpoint === null ? '' : ` at ${endpoint}`}`, '', renderNodes(nodes, { now, colors })];
  return [
    ...found,
    ...(addons.length === 0
      ? []
      : [
          renderTable({
            header: ['ADD-ON', 'NAME', 'IMAGES'],
            rows: addons.map(({ purpose, name, images }) => [purpose, name, images.join(', ')]),
          }),
        ]),
    ...renderList('Differences from a cluster that Slipway creates:', '•', differences),
    ...renderList('It cannot be taken over as it is:', colors.red('✗'), obstacles),
  ].join('\n');
}

function renderNodes(nodes: readonly ReportedNode[], { now, colors }: { readonly now: number; readonly colors: Colors }): string {
  return renderTable({
    header: ['NODE', 'ROLE', 'VERSION', 'READY', 'ADDRESS', 'HOST', 'ETCD', 'CERTIFICATES UNTIL'],
    rows: nodes.map(({ name, role, version, ready, address, host, etcd, certificates: [first] }): readonly Cell[] => [
      name,
      role,
      version,
      ready ? 'yes' : { text: 'no', paint: colors.red },
      address ?? '-',
      host ?? { text: 'none', paint: colors.red },
      etcd === null ? '-' : etcd.healthy ? (etcd.version ?? 'healthy') : { text: 'not healthy', paint: colors.red },
      first === undefined
        ? '-'
        : {
            text: `${first.expiresAt.slice(0, 10)} (${first.name})`,
            paint: Date.parse(first.expiresAt) - now < soonMs ? colors.yellow : String,
          },
    ]),
  });
}

function renderList(title: string, mark: string, items: readonly { readonly message: string; readonly next: string }[]): readonly string[] {
  if (items.length === 0) return [];
  return [title, ...items.flatMap(({ message, next }) => [`  ${mark} ${message}`, `    ${asTyped(next)}`]), ''];
}
