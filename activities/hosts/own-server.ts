import { setTimeout as delay } from 'node:timers/promises';
import { defined } from '../../api/defined.ts';
import type { ProvisionedPool } from '../../api/host-pool.ts';
import type { ProvisionerAnswer, ProvisionerRefusal } from '../../api/provisioner-protocol.ts';
import { renderUserData } from '../../domain/hosts/first-contact.ts';
import type { HostLogin, Move, OwnServer } from '../../domain/move/move.ts';
import { callProvisioner } from './call-provisioner.ts';
import { replaceFirstHostKey } from './first-contact.ts';
import type { Inventory } from './inventory.ts';
import { ProvisionerError } from './pool-errors.ts';

/**
 * Makes and deletes the server to which an installation moves. Its tags name the move in place of the installation and of a cluster, so
 * no pool lists it, and it outlasts every cluster's network. Each function can run twice, and throws ProvisionerError.
 */
export function createOwnServer(pool: ProvisionedPool, { id, host: order, key }: Move, server: OwnServer, signal: AbortSignal) {
  const cluster = { name: order.replace(/-1$/, ''), uid: id, apiServerPort: 6443, podCIDR: '10.244.0.0/16' };
  const [parameters, shared = {}] = [{ ...pool.provisioner.parameters, ...server.parameters }, server.shared];
  const tags = { 'slipway-installation': id, 'slipway-pool': pool.name, 'slipway-cluster': id };
  const [ofOrder, wanted] = [
    { parameters, tags: { ...tags, 'slipway-order': order } },
    { role: 'worker', ...defined({ failureDomain: parameters.zone }) } as const,
  ];
  return {
    async prepare(): Promise<Record<string, unknown>> {
      const request = { parameters, tags, cluster, coming: [{ ...wanted, parameters }] };
      return accepted(await callProvisioner(pool, { kind: 'PrepareRequest', ...request }, signal)).shared ?? {};
    },

    async order({ jumpHosts }: Inventory): Promise<HostLogin> {
      const [{ user, jumpHost }, { timeoutMs }, { firstHostKey, hostKey }] = [pool, pool.provisioner, server];
      const userData = renderUserData({ user, loginKey: key.publicKey, hostKey: firstHostKey });
      const request = { ...ofOrder, ...wanted, cluster, shared, order, userData };
      const { address, port = pool.port } = accepted(await callProvisioner(pool, { kind: 'CreateRequest', ...request }, signal));
      const [{ privateKey }, jump] = [key, jumpHost && jumpHosts.through(jumpHost)];
      const system = { host: { name: order, address, port, user }, firstHostKey, hostKey, privateKey, jump, timeoutMs };
      for (const deadline = Date.now() + timeoutMs; ; await delay(2000, undefined, { signal })) {
        const shown = await replaceFirstHostKey({ ...system, isOrdered: true }, signal);
        if (shown === 'final') return { address, port, user, hostKey: hostKey.publicKey, privateKey, ...defined({ jumpHost }) };
        if (typeof shown === 'object' && Date.now() > deadline) throw new ProvisionerError(`server ${order} is not ready: ${shown.reason}`);
      }
    },

    async delete(): Promise<void> {
      await callProvisioner(pool, { kind: 'DeleteRequest', ...ofOrder, order }, signal);
      const { machines } = await callProvisioner(pool, { kind: 'ListRequest', ...ofOrder }, signal);
      if (machines.some((each) => each.order === order)) {
        throw new ProvisionerError(`server ${order} is still listed after its DeleteRequest`);
      }
      await callProvisioner(pool, { kind: 'CleanUpRequest', parameters, tags, cluster, shared }, signal);
    },
  };
}

export function accepted<Answer extends ProvisionerAnswer>(answer: Answer | ProvisionerRefusal): Answer {
  if (answer.kind === 'Refusal') throw new ProvisionerError(`${answer.reason}: ${answer.message}`);
  return answer;
}
