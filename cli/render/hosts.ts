import type { PackageRepository } from '../../api/host-pool.ts';
import type { HostEntry, HostNote } from '../../domain/hosts/host.ts';
import { stateOfHost } from '../../domain/hosts/host-state.ts';
import { describeAddress } from '../../domain/network/reach.ts';
import type { Colors } from '../terminal.ts';
import { formatAge } from './age.ts';
import { renderFindings } from './findings.ts';
import type { ListingOptions } from './listings.ts';
import { printableLine } from './printable.ts';
import { renderTable } from './table.ts';
import type { PoolView } from '../views/pool-view.ts';

export function renderHosts(entries: readonly HostEntry[], { wide, now }: ListingOptions): string {
  return renderTable({
    header: [
      'NAME',
      'POOL',
      'ADDRESS',
      'STATE',
      'MACHINE',
      'CPUS',
      'MEMORY',
      'FAILURE DOMAIN',
      ...(wide ? ['CLUSTER', 'USER', 'SYSTEM', 'DISK', 'LABELS', 'CHECKED', 'REASON'] : []),
    ],
    rows: entries.map((entry) => {
      const { host, claim } = entry;
      const { facts } = host;
      const { state, reason } = stateOfHost(entry);
      return [
        host.name,
        host.pool,
        describeHostAddress(host),
        state,
        describeUse(entry),
        facts === undefined ? '-' : String(facts.cpus),
        facts === undefined ? '-' : formatMebibytes(facts.memoryMiB),
        host.failureDomain ?? '-',
        ...(wide
          ? [
              claim?.cluster.name ?? host.ordered?.cluster ?? '-',
              host.user,
              facts === undefined ? '-' : `${facts.system} ${facts.architecture}`,
              facts === undefined ? '-' : formatMebibytes(facts.diskMiB),
              formatLabels(host.labels) || '-',
              facts === undefined ? 'never' : formatAge(now - facts.at),
              reason === undefined ? '-' : printableLine(reason),
            ]
          : []),
      ];
    }),
  });
}

/** Returns a table of the machines of provisioners that are not hosts. */
export function renderPoolMachines(pools: readonly PoolView[], { now }: ListingOptions): string {
  return renderTable({
    header: ['NAME', 'POOL', 'ADDRESS', 'STATE', 'CLUSTER', 'AGE', 'ID'],
    rows: pools.flatMap(({ name: pool, machines }) =>
      machines.map(({ name, address, state, cluster, since, id }) => [
        printableLine(name),
        pool,
        address ?? '-',
        state,
        cluster ?? '-',
        formatAge(now - Date.parse(since)),
        printableLine(id ?? '-'),
      ]),
    ),
  });
}

/** Returns what runs on a host: a Machine such as "demo-md-0-x2f9k", "(endpoint)" for a load balancer, or "-" for nothing. */
function describeUse({ host, claim }: HostEntry): string {
  if (claim === undefined) return '-';
  const isDown = host.outage !== undefined;
  return claim.machine === undefined ? `(endpoint${isDown ? ', down' : ''})` : `${claim.machine}${isDown ? ' (does not answer)' : ''}`;
}

/** Returns one host in the layout of `kubectl describe`, without a final line break. */
export function renderHost(entry: HostEntry, colors: Colors, now: number): string {
  const { host, claim } = entry;
  const { facts, findings = [], cordoned, quarantined, outage, packageRepository, ordered } = host;
  const use = claim?.machine === undefined ? 'endpoint' : `Machine ${claim.machine}`;
  const note = ({ at, actor, reason }: HostNote): string => `${formatAge(now - at)} ago by ${actor}: ${printableLine(reason, 400)}`;
  const rows: readonly (readonly [string, string | undefined])[] = [
    ['Name', host.name],
    ['Pool', host.pool],
    ['State', stateOfHost(entry).state],
    ['Use', claim === undefined ? undefined : `${use} of cluster ${claim.cluster.name} for ${formatAge(now - claim.at)}`],
    ['Made', ordered && `${formatAge(now - ordered.since)} ago for cluster ${ordered.cluster}, as ${printableLine(ordered.machineId)}`],
    ['Down', claim === undefined || outage === undefined ? undefined : note(outage)],
    ['Cordoned', cordoned === undefined ? undefined : note(cordoned)],
    ['Quarantined', quarantined === undefined ? undefined : note(quarantined)],
    ['SSH', `${host.user} at ${describeHostAddress(host)}`],
    ['Host key', host.hostKey],
    ['Failure domain', host.failureDomain],
    ['Packages', packageRepository === undefined ? undefined : `from ${formatRepository(packageRepository)}`],
    ['Labels', formatLabels(host.labels) || '<none>'],
    ['System', facts === undefined ? undefined : `${facts.system}, ${facts.architecture}`],
    [
      'Size',
      facts === undefined
        ? undefined
        : `${facts.cpus} CPUs, ${formatMebibytes(facts.memoryMiB)} memory, ${formatMebibytes(facts.diskMiB)} disk free`,
    ],
    ['Node address', facts?.nodeAddress],
    ['Machine ID', facts?.machineId],
    ['Checked', facts === undefined ? 'never' : `${formatAge(now - facts.at)} ago${findings.length === 0 ? ', nothing found' : ''}`],
  ];
  const width = Math.max(...rows.map(([label]) => label.length)) + 3;
  const lines = rows.flatMap(([label, value]) => (value === undefined ? [] : [`${`${label}:`.padEnd(width)}${value}`]));
  return [...lines, ...(findings.length === 0 ? [] : ['Findings:', renderFindings(findings, colors).trimEnd()])].join('\n');
}

/** Returns the address of a host, with the port unless it is 22. */
export function describeHostAddress({ address, port }: { readonly address: string; readonly port: number }): string {
  return port === 22 ? address : describeAddress({ host: address, port });
}

/** Returns a package repository in the form of an apt source line. */
function formatRepository({ uri, suites = [], components = [], signingKey }: PackageRepository): string {
  return `${[uri, ...suites, ...components].join(' ')}${signingKey === undefined ? '' : ', signed with its own key'}`;
}

function formatMebibytes(mebibytes: number): string {
  return mebibytes < 1024 ? `${mebibytes} MiB` : `${Math.round(mebibytes / 102.4) / 10} GiB`;
}

function formatLabels(labels: Readonly<Record<string, string>>): string {
  return Object.entries(labels)
    .map(([key, value]) => `${key}=${value}`)
    .join(',');
}
