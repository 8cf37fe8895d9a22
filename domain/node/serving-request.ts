import type { Machine } from '../state/machine.ts';

/** A CertificateSigningRequest for the signer kubernetes.io/kubelet-serving. */
export type ServingRequest = {
  /** The user who made the request, as the API server authenticated it, and that user's groups. */
  readonly username: string;
  readonly groups: readonly string[];
  readonly usages: readonly string[];
  /** The certificate's subject as "type=value", such as "CN=system:node:w-1". */
  readonly subject: readonly string[];
  /** The certificate's alternative names as "type:value", such as "dns:w-1" or "ip:10.0.0.7". */
  readonly names: readonly string[];
};

export type ServingMachine = Pick<Machine, 'name' | 'address' | 'ssh'>;

const servingUsages: readonly string[] = ['digital signature', 'key encipherment', 'server auth'];

/**
 * Decides whether to approve a kubelet's request for a serving certificate. Allows only the name and addresses that Slipway knows,
 * because a Node could report any address. Other requests stay pending, and an administrator may approve them.
 */
export function decideServingRequest(
  { username, groups, usages, subject, names }: ServingRequest,
  machines: readonly ServingMachine[],
): { readonly action: 'approve' | 'leave'; readonly reasons: readonly string[] } {
  const machine = machines.find(({ name }) => username === `system:node:${name}`);
  if (machine === undefined || !groups.includes('system:nodes')) {
    return { action: 'leave', reasons: [`${username} is no Machine's kubelet`] };
  }
  // A cloud controller manager also gives the Node the public address at which Slipway reaches the host.
  const reached = machine.ssh === undefined ? [] : [`ip:${machine.ssh.host}`, `dns:${machine.ssh.host}`];
  const own = [`dns:${machine.name}`, `ip:${machine.address}`, ...reached];
  const reasons = [
    ...(subject.toSorted().join() === `CN=${username},O=system:nodes` && subject.length === 2 ? [] : [`the subject is not ${username}`]),
    ...(names.length === 0 ? ['it has no name'] : []),
    ...names.filter((name) => !own.includes(name)).map((name) => `${name} does not belong to Machine ${machine.name}`),
    ...usages.filter((usage) => !servingUsages.includes(usage)).map((usage) => `a server does not need "${usage}"`),
  ];
  return reasons.length > 0 ? { action: 'leave', reasons } : { action: 'approve', reasons: [`it names only Machine ${machine.name}`] };
}

/** Returns the Machines with the addresses that their provider lists, because an SSH host may have got a new address since it joined. */
export function atCurrentAddresses(
  machines: readonly ServingMachine[],
  listed: readonly { readonly machine: string; readonly address: string }[],
): readonly ServingMachine[] {
  const current = new Map(listed.map(({ machine, address }) => [machine, address]));
  return machines.map((machine) => ({ ...machine, address: current.get(machine.name) ?? machine.address }));
}
