import { defined } from '../../api/defined.ts';
import type { DesiredCluster, DesiredControlPlane, DesiredMachineDeployment } from '../../api/desired-cluster.ts';
import { hasFirewall } from '../../api/safeguards.ts';
import type { ProjectedStep } from './project-step.ts';
import type { ClusterIdentity } from '../state/identity.ts';
import { chooseHosts, countHostsFor, explainKeptHosts, findObstacles, type HostRequest, isTooSmall } from '../hosts/choose-hosts.ts';
import { hostNeeds, type HostCheck, type HostFinding, type HostNeed } from '../hosts/host-finding.ts';
import { nameHosts } from '../hosts/judge-among-others.ts';
import { joinRegistrationOf } from '../kubeadm/node-registration.ts';
import type { MachineRole } from '../state/machine.ts';
import { afterUse, describeOtherUse, type Host, type HostEntry } from '../hosts/host.ts';
import { hasHadKey } from '../hosts/ssh-fingerprint.ts';
import { findOwner } from '../state/owner.ts';
import type { PodTraffic } from '../hosts/pod-encryption.ts';

/** A plan's new Machines that get their hosts together, and the Machines that leave theirs afterwards. */
export type HostTurn = { readonly taking: readonly HostRequest[]; readonly leaving: readonly string[] };

/** A host that a manifest lists. An apply adds it to the inventory before it changes the cluster. */
export type ComingHost = Pick<Host, 'name' | 'pool' | 'labels' | 'failureDomain' | 'reuseForControlPlane'> & {
  /** `hostKey` may be a fingerprint. */
  readonly login?: Pick<Host, 'address' | 'port' | 'user' | 'nodeAddress'> & {
    readonly hostKey?: string;
    readonly jumpHost?: Pick<NonNullable<Host['jumpHost']>, 'address' | 'port' | 'user'>;
  };
};

export type ProjectOptions = {
  /** A recovery cleans its former hosts, and waits for those that do not answer. */
  readonly isRecovery?: boolean;
  /** Names of the pools that have a provisioner. */
  readonly orderingPools?: readonly string[];
};

export type ProjectedHosts = {
  /** Names of hosts by the names of Machines. A Machine is missing if its host must be ordered, or if none is free. */
  readonly hosts: Readonly<Record<string, string>>;
  readonly warnings: readonly string[];
  /** Why the plan cannot be carried out on these hosts: one sentence each, with its remedy. */
  readonly refusals: readonly string[];
};

/** Returns in which turns a plan's steps take and free hosts. Empty if no step needs a host. */
export function listHostTurns(desired: DesiredCluster, steps: readonly ProjectedStep[]): readonly HostTurn[] {
  const turns: { taking: HostRequest[]; leaving: string[] }[] = [{ taking: [], leaving: [] }];
  for (const { kind, machine, owner, role, failureDomain } of steps) {
    if (machine === undefined || owner === undefined || role === undefined) continue;
    if (kind === 'RemoveMachine') turns.at(-1)?.leaving.push(machine);
    const wanted = findOwner(desired, { owner, role });
    const requirements = wanted?.infrastructure.ssh;
    if (kind !== 'ProvisionMachine' || wanted === undefined || requirements === undefined) continue;
    if (turns.at(-1)?.leaving.length !== 0) turns.push({ taking: [], leaving: [] });
    turns.at(-1)?.taking.push({ machine, role, requirements, needs: listNeeds(desired, role, wanted), ...defined({ failureDomain }) });
  }
  return turns.some(({ taking }) => taking.length > 0) ? turns : [];
}

function listNeeds(desired: DesiredCluster, role: MachineRole, owner: DesiredControlPlane | DesiredMachineDeployment): readonly HostNeed[] {
  const { kubeletExtraArgs } = joinRegistrationOf(owner);
  const isNeeded: Readonly<Partial<Record<HostNeed, boolean>>> = {
    flannel: desired.networkAddon === undefined,
    keepalived: role === 'control-plane' && desired.endpoint?.onControlPlanes !== undefined,
    nft: hasFirewall(desired.firewall) || desired.network.kubeProxyMode === 'nftables',
    'host-dns': !('resolv-conf' in kubeletExtraArgs),
    'disk-threshold':
      !('eviction-hard' in kubeletExtraArgs) && owner.bootstrap.kubeletConfiguration?.evictionHard?.['imagefs.available'] === undefined,
  };
  return hostNeeds.filter((need) => isNeeded[need] === true);
}

/**
 * Predicts which hosts the new Machines get, by the rules that choose them later. If no free host suits `podTraffic`, a Machine gets an
 * unsuitable one, so that the plan can name that host in its refusal. Refuses a new cluster that lacks a host because of the host's check. A
 * running one only gets warnings, because its change waits for the host, and a refusal would stop unrelated changes too.
 */
export function projectHosts(
  cluster: ClusterIdentity,
  turns: readonly HostTurn[],
  inventory: readonly HostEntry[],
  podTraffic?: PodTraffic,
  { isRecovery = false, orderingPools = [] }: ProjectOptions = {},
): ProjectedHosts {
  const entries = new Map(inventory.map((entry) => [entry.host.name, entry]));
  const held = new Map(inventory.flatMap(({ host, claim }) => (claim?.cluster.uid === cluster.uid ? [[claim.machine, host.name]] : [])));
  const [hosts, warnings]: [Record<string, string>, string[]] = [{}, []];
  const isNew = held.size === 0;
  const hostless: string[] = [];
  const [barred, noted]: [FindingOfHost[], FindingOfHost[]] = [[], []];
  for (const { taking, leaving } of turns) {
    const requests = taking.map((request) => ({ ...request, clusterUid: cluster.uid }));
    const choose = (settings: Pick<HostRequest, 'podTraffic'>, before: ReadonlyMap<string, string>) =>
      chooseHosts(
        requests.flatMap((request) => (held.has(request.machine) || before.has(request.machine) ? [] : { ...request, ...settings })),
        [...entries.values()].filter(({ host }) => ![...before.values()].includes(host.name)),
      ).chosen;
    const fit = choose(defined({ podTraffic }), new Map());
    const chosen = new Map([...fit, ...choose({}, fit)]);
    const lacking = requests.filter(({ machine }) => !held.has(machine) && !chosen.has(machine));
    warnings.push(...lacking.flatMap((request) => explainKeptHosts(request, inventory)));
    const unordered = lacking.filter(({ requirements }) => !orderingPools.includes(requirements.pool ?? ''));
    hostless.push(...unordered.map(({ machine }) => machine));
    barred.push(...unordered.flatMap((request) => findBarred(request, [...entries.values()], new Set(chosen.values()))));
    for (const { machine, role } of requests) {
      const host = entries.get(held.get(machine) ?? chosen.get(machine) ?? '')?.host;
      if (host === undefined) continue;
      const made = { uid: '', owner: '', version: '', role: role === 'control-plane' ? role : 'worker' } as const;
      entries.set(host.name, { host, claim: { cluster, machine, made, at: 0 } });
      held.set(machine, host.name);
      hosts[machine] = host.name;
      // Only a control plane can be too small, which has its own warning.
      noted.push(...(host.findings ?? []).flatMap((each) => (['cpu', 'memory'].includes(each.check) ? [] : { ...each, host })));
      const use = role === 'control-plane' ? describeOtherUse(host, cluster.uid) : undefined;
      if (role === 'control-plane' && isTooSmall(host)) {
        warnings.push(
          `host ${host.name} becomes a control plane, although it has too few CPUs or too little memory: no larger host is free`,
        );
      }
      if (use !== undefined) warnings.push(warnOfReuse(host.name, use));
    }
    for (const machine of leaving) {
      const { host, claim } = entries.get(held.get(machine) ?? '') ?? {};
      if (host !== undefined && claim !== undefined) entries.set(host.name, { host: afterUse(host, claim) });
    }
  }
  const isRefused = isNew && barred.some(({ check }) => !isRecovery || (check !== 'cluster' && !ofLogin.includes(check)));
  const names = [...new Set(barred.map(({ host }) => host.name))].join(' ');
  const ofBarred =
    barred.length === 0 ? [] : [...describeFindings(barred, ' cannot be used'), `After the remedy, run: slipway host check ${names}`];
  return {
    hosts,
    warnings: [
      ...new Set(warnings),
      ...(barred.length === 0 ? warnOfMissing(hostless.length) : []),
      ...describeFindings(noted, ''),
      ...(isRefused ? [] : ofBarred),
    ],
    refusals: isRefused ? ofBarred : [],
  };
}

function warnOfMissing(count: number): readonly string[] {
  const lacking = count === 1 ? '1 new Machine has no free host, and waits' : `${count} new Machines have no free host, and wait`;
  return count === 0 ? [] : [`${lacking} until the inventory has more. Add them first: slipway host add ADDRESS`];
}

type FindingOfHost = HostFinding & { readonly host: Host };

/** Checks whose failure another login or address may end. */
const ofLogin: readonly HostCheck[] = ['address', 'host-key', 'jump-host', 'power', 'ssh', 'sudo'];

/** Returns the findings without which a Machine would get a host. */
function findBarred(request: HostRequest, entries: readonly HostEntry[], taken: ReadonlySet<string>): readonly FindingOfHost[] {
  return entries.flatMap(({ host: { findings = [], ...host }, ...entry }) => {
    if (taken.has(host.name) || countHostsFor(request, [{ ...entry, host }]) === 0) return [];
    const all = [...findings.filter(({ severity }) => severity === 'failure'), ...findObstacles(request, { ...host, findings })];
    // A former cluster on the host also causes other failures, such as ports in use.
    const ofCluster = all.filter(({ check }) => check === 'cluster');
    return (ofCluster.length > 0 ? ofCluster : all).map((finding) => ({ ...finding, host }));
  });
}

/** Returns one line for each finding, with all hosts that have it. */
function describeFindings(findings: readonly FindingOfHost[], verdict: string): readonly string[] {
  return [...Map.groupBy(findings, ({ message, next }) => `${message}. ${next}`)].map(
    ([text, same]) =>
      `${nameHosts([...new Set(same.map(({ host }) => host.name))].toSorted().map((name) => ({ name })))}${verdict}: ${text}`,
  );
}

const warnOfReuse = (host: string, use: string): string =>
  `host ${host} becomes a control plane and gets the cluster's keys, although it ${use}: no other host suits. Whoever had root there may still have it. To forbid this, set reuseForControlPlane: false in its SSHHostPool`;

/** Returns the inventory as an apply leaves it before it chooses hosts. Assumes that new hosts and logins pass their check. */
export function withComingHosts(inventory: readonly HostEntry[], coming: readonly ComingHost[]): readonly HostEntry[] {
  const entries = new Map(inventory.map((entry) => [entry.host.name, entry]));
  for (const { login, ...listed } of coming) {
    const known = entries.get(listed.name);
    const { failureDomain: _domain, reuseForControlPlane: _reuse, ...host } = known?.host ?? unchecked;
    const isNewLogin = known !== undefined && login !== undefined && !hasLogin(known.host, login);
    const findings = host.findings?.filter(({ check }) => !isNewLogin || !ofLogin.includes(check));
    entries.set(listed.name, { ...known, host: { ...host, ...listed, ...defined({ findings }) } });
  }
  return [...entries.values()];
}

function hasLogin(host: Host, login: NonNullable<ComingHost['login']>): boolean {
  const describe = ({ address, port, user, nodeAddress, jumpHost }: typeof login): string =>
    [address, port, user, nodeAddress, jumpHost?.address, jumpHost?.port, jumpHost?.user].join();
  return describe(host) === describe(login) && (login.hostKey === undefined || hasHadKey(host, login.hostKey));
}

const facts = {
  at: 0,
  nodeAddress: '',
  system: '',
  architecture: '',
  cpus: Infinity,
  memoryMiB: Infinity,
  diskMiB: Infinity,
  machineId: '',
};
const unchecked: Host = { name: '', pool: '', address: '', port: 0, user: '', hostKey: '', labels: {}, facts };
