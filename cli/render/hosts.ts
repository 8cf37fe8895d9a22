import type { PackageRepository } from '../../api/host-pool.ts';
import type { HostFinding } from '../../domain/hosts/host-finding.ts';
import { stateOfHost } from '../../domain/hosts/host-state.ts';
import { shortCommit, type HostEntry, type HostNote } from '../../domain/hosts/host.ts';
import { describeJumpHost } from '../../domain/hosts/jump-host.ts';
import { isNetwork } from '../../domain/hosts/node-address.ts';
import { describeAddress } from '../../domain/network/reach.ts';
import type { Colors } from '../terminal.ts';
import type { PoolView } from '../views/pool-view.ts';
import { formatAge } from './age.ts';
import type { ListingOptions } from './listings.ts';
import { printableLine } from '../../domain/printable.ts';
import { renderColumns, renderFields, renderTable } from './table.ts';

export function renderHosts(entries: readonly HostEntry[], { wide, now }: ListingOptions): string {
  return renderColumns(entries, {
    NAME: ({ host }) => host.name,
    POOL: ({ host }) => host.pool,
    ADDRESS: ({ host }) => describeHostAddress(host),
    STATE: (entry) => stateOfHost(entry).state,
    MACHINE: describeUse,
    CPUS: ({ host }) => host.facts?.cpus,
    MEMORY: ({ host: { facts } }) => facts && formatMebibytes(facts.memoryMiB),
    'FAILURE DOMAIN': ({ host }) => host.failureDomain,
    ...(entries.some(({ host }) => host.facts?.image !== undefined) && {
      IMAGE: ({ host: { facts } }) => facts?.image && printableLine(shortCommit(facts.image)),
    }),
    ...(wide && {
      CLUSTER: ({ host, claim }) => claim?.cluster.name ?? host.ordered?.cluster,
      USER: ({ host }) => host.user,
      SYSTEM: ({ host: { facts } }) => facts && `${facts.system} ${facts.architecture}`,
      DISK: ({ host: { facts } }) => facts && formatMebibytes(facts.diskMiB),
      LABELS: ({ host }) => formatLabels(host.labels) || '-',
      CHECKED: ({ host: { facts } }) => (facts === undefined ? 'never' : formatAge(now - facts.at)),
      REASON: (entry) => printableLine(stateOfHost(entry).reason ?? '-'),
    }),
  });
}

/** Returns a table of the machines from host provisioners that are not in the inventory, for example because they were just ordered. */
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
  if (host.outage?.isUnknown === true) return claim.machine === undefined ? '(endpoint, unknown)' : `${claim.machine} (unknown)`;
  const isDown = host.outage !== undefined;
  return claim.machine === undefined ? `(endpoint${isDown ? ', down' : ''})` : `${claim.machine}${isDown ? ' (does not answer)' : ''}`;
}

/** Returns one host in the layout of `kubectl describe`, without a final line break. */
export function renderHost(entry: HostEntry, colors: Colors, now: number): string {
  const { host, claim } = entry;
  const { facts, findings = [], cordoned, quarantined, outage, packageRepository, ordered } = host;
  const use = claim?.machine === undefined ? 'endpoint' : `Machine ${claim.machine}`;
  const note = ({ at, actor, reason }: HostNote): string => `${formatAge(now - at)} ago by ${actor}: ${printableLine(reason, 400)}`;
  const fields = renderFields({
    Name: host.name,
    Pool: host.pool,
    State: stateOfHost(entry).state,
    Use: claim && `${use} of cluster ${claim.cluster.name} for ${formatAge(now - claim.at)}`,
    Made: ordered && `${formatAge(now - ordered.since)} ago for cluster ${ordered.cluster}, as ${printableLine(ordered.machineId)}`,
    'Former use': host.formerUses?.map(({ role, cluster }) => `${role} of cluster ${cluster.name}`),
    [outage?.isUnknown === true ? 'Unknown' : 'Down']: claim && outage && note(outage),
    Cordoned: cordoned && note(cordoned),
    Quarantined: quarantined && note(quarantined),
    SSH: `${host.user} at ${describeHostAddress(host)}`,
    'Host key': host.hostKey,
    'Jump host': host.jumpHost && `${describeJumpHost(host.jumpHost)}, ${host.jumpHost.hostKey}`,
    'Failure domain': host.failureDomain,
    Packages: packageRepository && `from ${formatRepository(packageRepository)}`,
    Labels: formatLabels(host.labels) || '<none>',
    System: facts && `${facts.system}, ${facts.architecture}`,
    Image: facts?.image && printableLine(facts.image),
    Size: facts && `${facts.cpus} CPUs, ${formatMebibytes(facts.memoryMiB)} memory, ${formatMebibytes(facts.diskMiB)} disk free`,
    'Node address': facts?.nodeAddress,
    'Node network': isNetwork(host.nodeAddress ?? '') ? host.nodeAddress : undefined,
    'Machine ID': facts?.machineId,
    Checked: facts === undefined ? 'never' : `${formatAge(now - facts.at)} ago${findings.length === 0 ? ', no problems found' : ''}`,
  });
  return findings.length === 0 ? fields : `${fields}\nFindings:\n${renderFindings(findings, colors).trimEnd()}`;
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

/** Returns the findings of a host check with advice, failures first; "" if there are none. */
export function renderFindings(findings: readonly HostFinding[], colors: Colors): string {
  const sorted = findings.toSorted((a, b) => Number(b.severity === 'failure') - Number(a.severity === 'failure'));
  const width = Math.max(0, ...findings.map(({ check }) => check.length));
  return sorted
    .map(({ check, severity, message, next }) => {
      const mark = severity === 'failure' ? colors.red('✗') : colors.yellow('!');
      return `  ${mark} ${check.padEnd(width)}  ${message}\n    ${' '.repeat(width)}  ${colors.dim(next)}\n`;
    })
    .join('');
}
