import { setTimeout as delay } from 'node:timers/promises';
import type { Inventory } from '../hosts/inventory.ts';
import type { Store } from '../seams/store.ts';
import { AdmissionRefusedError } from '../runtime/request-errors.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import { callProvisioner } from '../hosts/call-provisioner.ts';
import { createSshKey } from '../pki/ssh-keys.ts';
import { renderUserData } from '../../domain/hosts/first-contact.ts';
import { defined } from '../../api/defined.ts';
import { replaceFirstHostKey } from '../hosts/first-contact.ts';
import { withKey } from '../hosts/add-host.ts';
import { lookAndAddModules } from '../hosts/add-modules.ts';
import { judgeHost } from '../../domain/hosts/judge-host.ts';
import { accepted } from '../hosts/own-server.ts';

/** `uid` is that of the trial's own cluster, which exists only in the provisioner's tags. */
export type Trial = { readonly pool: string; readonly uid: string; readonly hasEndpoint: boolean };
export type TrialStep = { readonly name: string; readonly passed: boolean; readonly seconds: number; readonly said: string };

type Deps = { readonly inventory: Inventory; readonly store: Store; readonly now: () => number };

/** Activities that try a pool's provisioner with one machine. They change nothing in the store. */
export function createTrialActivities({ inventory, store, now }: Deps) {
  async function begin({ pool: name, uid }: Trial) {
    const pool = await inventory.pools.load(name);
    if (pool === undefined) {
      throw new AdmissionRefusedError(`there is no pool ${name} with a provisioner. Store it first: slipway host import -f FILE`);
    }
    const cluster = { name: `trial-${uid.slice(0, 8)}`, uid, apiServerPort: 6443, podCIDR: '10.244.0.0/16' };
    const order = `${cluster.name}-1`;
    const ofPool = { 'slipway-installation': store.id, 'slipway-pool': name };
    const { parameters } = pool.provisioner;
    const [signal, steps]: [AbortSignal, TrialStep[]] = [cancellationSignal(), []];
    /** Runs a step unless an earlier one has failed. It returns what the report says of it. */
    const step = async (title: string, work: () => Promise<string | void>): Promise<void> => {
      if (steps.some(({ passed }) => !passed)) return;
      const since = now();
      const result = await work().then(
        (said) => ({ passed: true, said: said ?? '' }),
        (error: unknown) => signal.throwIfAborted() ?? { passed: false, said: error instanceof Error ? error.message : String(error) },
      );
      steps.push({ name: title, seconds: Math.round((now() - since) / 1000), ...result });
    };
    const countListed = async (): Promise<number> =>
      (await callProvisioner(pool, { kind: 'ListRequest', parameters, tags: ofPool }, signal)).machines.filter(
        (each) => each.order === order,
      ).length;
    return { pool, cluster, order, ofPool, parameters, tags: { ...ofPool, 'slipway-cluster': uid }, signal, steps, step, countListed };
  }

  return {
    async makeTrialMachine(trial: Trial): Promise<{ readonly steps: readonly TrialStep[]; readonly shared: Record<string, unknown> }> {
      const { pool, cluster, order, ofPool, parameters, tags, signal, steps, step, countListed } = await begin(trial);
      const [login, firstHostKey, hostKey] = [createSshKey(order), createSshKey(order), createSshKey(order)];
      const userData = renderUserData({ user: pool.user, loginKey: login.publicKey, hostKey: firstHostKey });
      let shared: Record<string, unknown> = {};
      let made = { id: '', address: '', port: pool.port };
      const create = async () => {
        const request = {
          parameters,
          tags: { ...tags, 'slipway-order': order },
          cluster,
          shared,
          order,
          userData,
          ...defined({ failureDomain: parameters.zone }),
        };
        const {
          id,
          address,
          port = pool.port,
        } = accepted(await callProvisioner(pool, { kind: 'CreateRequest', role: 'control-plane', ...request }, signal));
        return { id, address, port };
      };
      await step('prepare', async () => {
        const endpoint = trial.hasEndpoint ? { endpoint: { port: cluster.apiServerPort } } : {};
        const coming = [{ role: 'control-plane' as const, parameters, ...defined({ failureDomain: parameters.zone }) }];
        const answer = accepted(
          await callProvisioner(pool, { kind: 'PrepareRequest', parameters, tags, cluster, coming, ...endpoint }, signal),
        );
        shared = answer.shared ?? {};
        return answer.endpoint === undefined ? 'it makes no endpoint' : 'it makes an endpoint';
      });
      await step('create', async () => void (made = await create()));
      await step('create again', async () => demand((await create()).id === made.id, 'it has made a second machine'));
      await step('list', async () => demand((await countListed()) === 1, 'it does not list the machine exactly once'));
      const access = { privateKey: login.privateKey, jump: pool.jumpHost && inventory.jumpHosts.through(pool.jumpHost) };
      const host = {
        name: order,
        pool: pool.name,
        user: pool.user,
        labels: {},
        ...made,
        hostKey: hostKey.publicKey,
        ...defined({ nodeAddress: pool.nodeNetwork, packageRepository: pool.packageRepository }),
      };
      await step('log in', async () => {
        const { timeoutMs } = pool.provisioner;
        for (const deadline = now() + timeoutMs; ; await delay(2000, undefined, { signal })) {
          const key = await replaceFirstHostKey({ host, firstHostKey, hostKey, timeoutMs, ...access }, signal);
          if (key === 'final') return;
          demand(now() < deadline, typeof key === 'object' ? key.reason : 'it keeps the host key from its user data');
        }
      });
      await step('check', async () => {
        const look = await withKey({ ...access, hostKey: host.hostKey }, (runner) => lookAndAddModules(runner, host, signal));
        const findings = 'failure' in look ? [look.failure] : judgeHost({ host, ...look, others: [] });
        const said = [...('facts' in look ? [look.facts.system.name] : []), ...findings.map(({ message }) => message)].join('; ');
        demand(
          findings.every(({ severity }) => severity !== 'failure'),
          said,
        );
        return said;
      });
      await step('power', async () => {
        const { answersPower } = await callProvisioner(pool, { kind: 'ListRequest', parameters, tags: ofPool }, signal);
        if (answersPower !== true) return 'it does not switch machines';
        const request = { parameters, tags: { ...ofPool, 'slipway-order': order }, shared, order, id: made.id };
        for (const action of ['read', 'off', 'on'] as const) {
          const { state } = await callProvisioner(pool, { kind: 'PowerRequest', ...request, action }, signal);
          demand(state === (action === 'off' ? 'off' : 'on'), `after the action "${action}", it says that the machine is ${state}`);
        }
        return 'it switches the machine off and on';
      });
      return { steps, shared };
    },

    async removeTrialMachine(trial: Trial & { readonly shared: Record<string, unknown> }): Promise<readonly TrialStep[]> {
      const { pool, cluster, order, ofPool, parameters, tags, signal, steps, step, countListed } = await begin(trial);
      const remove = async () =>
        void (await callProvisioner(
          pool,
          { kind: 'DeleteRequest', parameters, tags: { ...ofPool, 'slipway-order': order }, order },
          signal,
        ));
      await step('delete', remove);
      await step('delete again', remove);
      await step('list again', async () => demand((await countListed()) === 0, 'it still lists the machine'));
      await step(
        'clean up',
        async () => void (await callProvisioner(pool, { kind: 'CleanUpRequest', parameters, tags, cluster, shared: trial.shared }, signal)),
      );
      return steps;
    },
  };
}

function demand(isTrue: boolean, otherwise: string): void {
  if (!isTrue) throw new Error(otherwise);
}
