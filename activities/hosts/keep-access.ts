import { setTimeout as delay } from 'node:timers/promises';
import type { HostEntry } from '../../domain/hosts/host.ts';
import { keysOnlyScript, revokeCloudKeysScript } from '../../domain/hosts/cloud-login-scripts.ts';
import { hasLostKeyPair } from '../../domain/hosts/cloud-access.ts';
import { enforcePoliciesScript } from '../../domain/hosts/install-script.ts';
import type { PoolState } from '../../domain/hosts/order.ts';
import { existingMachines } from '../../domain/state/breakfix.ts';
import { hasJoined } from '../../domain/state/machine.ts';
import { findOwner } from '../../domain/state/owner.ts';
import { type ClusterRecord, stateOf } from '../../stored/cluster-record.ts';
import { revealPasswords } from '../kubeadm/bootstrap-files.ts';
import { SshError } from '../ssh/errors.ts';
import type { ClusterRecords } from '../store/cluster-records.ts';
import type { ClusterSecrets } from '../store/cluster-secrets.ts';
import type { HostDeps } from './inventory.ts';
import { createRunOnHost } from './run-on-host.ts';
import { setUsers } from './set-users.ts';
import { lookForVolumeFiles, noteVolumeFolders } from './volume-files.ts';
import { CommandFailedError } from '../ssh/command-errors.ts';

type Deps = HostDeps &
  Parameters<typeof noteVolumeFolders>[0] & {
    readonly records: Pick<ClusterRecords, 'list'>;
    readonly secrets: Pick<ClusterSecrets, 'resolveSecret'>;
    readonly signal: AbortSignal;
    readonly everyMs?: number;
    readonly warn: (message: string, facts: Readonly<Record<string, string>>) => void;
  };

/** Number of hosts that are changed in parallel. */
const sideBySide = 25;
/** How long a list of the clusters serves further hosts. Most batches have nothing to do, and would cost less than the list. */
const freshMs = 1000;
/** Number of rounds between two reads of the clusters' volumes. A removal or deletion reads them too, if the API still answers then. */
const roundsPerRead = 10;

/**
 * Keeps who may reach each host and its Pods in line with the manifests, until the signal aborts. This covers the hosts that no operation
 * does: one that was off, whose Machine is held or in breakfix, or that an earlier release has left.
 */
export async function keepAccess(deps: Deps): Promise<void> {
  const { inventory, signal, warn, everyMs = 30_000 } = deps;
  const runOn = createRunOnHost(deps.runner);
  /** By host and task, what the task has last succeeded with. */
  const done = new Map<string, string>();

  const tend = async ({ host, claim }: HostEntry, records: readonly ClusterRecord[], pools: readonly PoolState[]): Promise<void> => {
    const ifChanged = async (task: string, wanted: unknown, work: () => Promise<unknown>): Promise<void> => {
      const [key, value] = [`${host.name} ${task}`, JSON.stringify([host.hostKey, claim?.at, wanted])];
      if (done.get(key) === value) return;
      try {
        await work();
        done.set(key, value);
      } catch (error) {
        if (!(error instanceof CommandFailedError)) throw error;
        warn('the access to a host could not be updated', { host: host.name, reason: error.message });
      }
    };
    const run = (what: string, script: string) => ifChanged(what, true, () => runOn(host, what, script, { signal, timeoutMs: 30_000 }));
    if (host.ordered !== undefined) await run('switching off passwords for SSH', keysOnlyScript);
    // A record may be outdated while another installation or copy of the store has moved on, and while an adopted cluster is paused.
    if (records.some(({ work }) => work?.movedOn)) return;
    const record = records.find(({ identity }) => identity.uid === claim?.cluster.uid || identity.name === host.ordered?.cluster);
    const state = record && stateOf(record);
    if (state?.paused !== undefined) return;
    const machine = state && existingMachines(state).find(({ name }) => name === claim?.machine);
    if (hasLostKeyPair(host, pools, state?.desired)) await run('removing the key pair of its cloud', revokeCloudKeysScript);
    if (claim === undefined && host.quarantined !== undefined) return;
    if (claim === undefined && host.volumeFiles === undefined && host.formerUses?.length) await lookForVolumeFiles(deps, host, signal);
    if (claim?.machine !== undefined && (machine === undefined || !(hasJoined(machine) || machine.phase === 'Deleting'))) return;
    if (machine && state?.desired.controlPlane.safeguards?.networkPolicies) await run('enforcing NetworkPolicies', enforcePoliciesScript);
    const users = (state && machine && findOwner(state.desired, machine)?.bootstrap.users) ?? [];
    await ifChanged('users', [users, state?.revision], async () => {
      // A Machine may have claimed the host since it was listed.
      if ((await inventory.listEverUsers(host.name)).length === 0 || (await inventory.find(host.name)).claim?.at !== claim?.at) return;
      const passwords = await revealPasswords(users, (ref) => deps.secrets.resolveSecret(ref));
      await setUsers(deps, host, { users, passwords }, signal);
    });
  };

  const report = (facts: Readonly<Record<string, string>>) => (error: unknown) => {
    if (!signal.aborted && !(error instanceof SshError)) {
      warn('the access to hosts could not be updated', { ...facts, reason: String(error) });
    }
  };

  const round = async (readsVolumes: boolean): Promise<void> => {
    const entries = await inventory.list();
    if (entries.length === 0) return;
    const pools = await inventory.pools.list();
    let [records, listedAt]: [readonly ClusterRecord[], number] = [[], -Infinity];
    for (let start = 0; start < entries.length; start += sideBySide) {
      if (performance.now() - listedAt > freshMs) [records, listedAt] = [await deps.records.list(), performance.now()];
      const batch = entries.slice(start, start + sideBySide);
      await Promise.all(batch.map((entry) => tend(entry, records, pools).catch(report({ host: entry.host.name }))));
    }
    for (const { identity: cluster, allocation } of readsVolumes ? await deps.records.list() : []) {
      if (allocation !== undefined) await noteVolumeFolders(deps, { cluster, allocation }, signal).catch(report({ cluster: cluster.name }));
    }
  };

  for (let count = 0; !signal.aborted; count++) {
    await delay(everyMs, undefined, { signal }).catch(() => undefined);
    if (!signal.aborted) await round(count % roundsPerRead === 0).catch(report({}));
  }
}
