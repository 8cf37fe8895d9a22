import type { Host, HostEntry } from './host.ts';
import type { HostFacts } from './host-facts.ts';
import { fail, warn, type HostFinding } from './host-finding.ts';

/** The clock of the Slipway installation, with which each host's is compared. */
export type Installation = {
  /** Time on Slipway's own clock when the host was checked, in epoch milliseconds. */
  readonly clock: number;
};

/** A host of the inventory. `facts` and `installation` are set only if it was checked just now. */
export type SeenHost = HostEntry & { readonly facts?: HostFacts; readonly installation?: Installation };

type Looked = { readonly host: Host; readonly facts: HostFacts; readonly installation: Installation };

const clockLimitMs = 30_000;
/** Minimum number of clocks needed to tell by majority which host's clock is wrong. */
const fewClocks = 3;

/**
 * Returns problems that appear only in comparison with other hosts: identifiers that must be unique, and clocks that
 * must agree. `others` does not contain the host itself.
 */
export function* judgeAmongOthers(looked: Looked, others: readonly SeenHost[]): Iterable<HostFinding> {
  const { host, facts } = looked;
  const known = others
    .map(({ host: other, facts: seen }) => ({
      name: other.name,
      hostKey: withoutComment(other.hostKey) === withoutComment(host.hostKey),
      machineId: facts.machineId !== '' && (seen ?? other.facts)?.machineId === facts.machineId,
      address:
        networkOf(other) === networkOf(host) && facts.nodeAddress !== undefined && (seen ?? other.facts)?.nodeAddress === facts.nodeAddress,
    }))
    .toSorted((a, b) => (a.name < b.name ? -1 : 1));
  const twins = known.filter(({ hostKey, machineId, address }) => hostKey && machineId && address);
  for (const { name } of twins) {
    yield fail(
      'host-key',
      `it is host ${name} under another name: host key, machine-id and address are the same`,
      `Keep one of the two: slipway host remove ${host.name}`,
    );
  }
  const sharing = (what: 'hostKey' | 'machineId' | 'address') => known.filter((other) => other[what] && !twins.includes(other));
  const [sameKey, sameId, sameAddress] = [sharing('hostKey'), sharing('machineId'), sharing('address')];
  if (sameKey.length > 0) {
    yield fail(
      'host-key',
      `it has the same host key as ${nameHosts(sameKey)}, as happens with copied images, so each can impersonate the other`,
      `On the copy: sudo sh -c 'rm /etc/ssh/ssh_host_*; ssh-keygen -A; systemctl restart ssh || systemctl restart sshd'. Then add it again. If it is the same host, keep one name: slipway host remove ${host.name}`,
    );
  }
  if (sameId.length > 0) {
    yield fail('machine-id', `it has the machine-id of ${nameHosts(sameId)}, as copied images do`, `On the copy: ${renewMachineId}`);
  }
  if (facts.machineId === '') yield fail('machine-id', 'it has no machine-id', `On the host: ${renewMachineId}`);
  if (sameAddress.length > 0) {
    yield fail(
      'address',
      `other hosts would reach it at ${facts.nodeAddress}, the same address as ${nameHosts(sameAddress)}`,
      'Add the host with its own address in the network that the hosts share, or name that address with --node-address.',
    );
  }
  const unlike = others.filter(
    (other) => other.host.pool === host.pool && facts.mtu !== undefined && (other.facts?.mtu ?? facts.mtu) !== facts.mtu,
  );
  if (unlike.length > 0) {
    yield warn(
      'network',
      `its MTU is ${facts.mtu}, and that of ${nameHosts(unlike.map((other) => other.host))} is ${unlike[0]?.facts?.mtu}: large packets between their Pods may be lost`,
      'Give all hosts of a cluster the same MTU.',
    );
  }
  yield* judgeClock(looked, others);
}

/** Returns a key that hosts of one network share. A provisioner may give each cluster a network of its own, with the same addresses. */
export function networkOf({ ordered }: Host): string | undefined {
  return ordered?.cluster;
}

const renewMachineId = 'sudo sh -c "rm -f /etc/machine-id /var/lib/dbus/machine-id; systemd-machine-id-setup", then restart it.';

function* judgeClock(looked: Looked, others: readonly SeenHost[]): Iterable<HostFinding> {
  const aheadOf = ({ facts, installation }: Pick<SeenHost, 'facts' | 'installation'>): readonly number[] =>
    facts === undefined || installation === undefined ? [] : [facts.clock - installation.clock];
  const own = looked.facts.clock - looked.installation.clock;
  const clocks = [own, ...others.flatMap(aheadOf)].toSorted((a, b) => a - b);
  const isAlone = clocks.length < fewClocks;
  const ahead = own - (isAlone ? 0 : median(clocks));
  if (Math.abs(ahead) <= clockLimitMs) return;
  const of = isAlone ? "this machine's" : 'those of most hosts';
  yield fail(
    'clock',
    `its clock is ${Math.round(Math.abs(ahead) / 1000)} s ${ahead > 0 ? 'ahead of' : 'behind'} ${of}: certificates and etcd need the same time everywhere`,
    'On the host: sudo timedatectl set-ntp true (package systemd-timesyncd, or chrony)',
  );
}

function median(sorted: readonly number[]): number {
  const middle = sorted.length / 2;
  return ((sorted[Math.ceil(middle) - 1] ?? 0) + (sorted[Math.floor(middle)] ?? 0)) / 2;
}

/** Names hosts in a message, for example "host a" or "hosts a, b". */
export function nameHosts(hosts: readonly { readonly name: string }[]): string {
  return `${hosts.length === 1 ? 'host' : 'hosts'} ${hosts.map(({ name }) => name).join(', ')}`;
}

function withoutComment(publicLine: string): string {
  return publicLine.trim().split(/\s+/, 2).join(' ');
}
