import { WorkflowFailedError } from '@temporalio/client';
import { ActivityFailure, ApplicationFailure, RetryState } from '@temporalio/common';
import { z } from 'zod';
import { seal } from '../../../../api/secrets/sealed-box.ts';
import type { TemporalSession } from '../../../../client/temporal/session.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import type { OpenInventory } from '../../hosts/support/open-inventory.ts';
import { terminalReporter } from '../../../../cli/terminal.ts';

type Start = { readonly args: readonly [never] };
export type InventorySession = TemporalSession & {
  /** All requests of the CLI, as Temporal would store them. */
  readonly payloads: readonly string[];
};

/**
 * Creates a fake Temporal session for CLI tests. Host requests use the given inventory. Every update of a cluster's workflow is accepted
 * and passed to `tell`.
 */
export function inventorySession(
  { run, box }: OpenInventory,
  {
    cluster,
    tell,
    planCluster,
  }: { readonly planCluster?: object; readonly cluster?: ClusterState; readonly tell?: (update: string) => Promise<void> } = {},
): InventorySession {
  const keyIds = ['first'];
  const exported: string[] = [];
  const workflows: Readonly<Record<string, (input: never) => Promise<unknown>>> = {
    describeInstallation: async () => ({ sealingKey: box.publicKey }),
    listHosts: (input) => run((activities) => activities.listHosts(input)),
    addHosts: ({ hosts }: { readonly hosts: readonly never[] }) =>
      Promise.all(hosts.map((host) => run((activities) => activities.addHost(host)))),
    checkHosts: (input) => run((activities) => activities.checkHosts(input)),
    cleanHosts: async ({ names, ...agreed }: { readonly names: readonly string[] }) =>
      (await Promise.all(names.map((name) => run((activities) => activities.cleanHost({ name, ...agreed }))))).flat(),
    cordonHost: (input) => run((activities) => activities.cordonHost(input)),
    removeHost: (input) => run((activities) => activities.removeHost(input)),
    listPools: (input) => run((activities) => activities.listPools(input)),
    planPools: ({ pools, probes }: { readonly pools: readonly string[]; readonly probes: readonly never[] }) =>
      run(async (activities) => ({
        pools: await activities.comparePools({ pools }),
        probes: await activities.saveProbes({ pools: probes, dryRun: true }),
        refusals: [],
        warnings: [],
      })),
    savePools: (input) => run((activities) => activities.savePools(input)),
    saveProbes: (input) => run((activities) => activities.saveProbes(input)),
    removePool: (input) => run((activities) => activities.removePool(input)),
    applyCluster: async () => {
      await tell?.('apply');
      return { operationId: 'demo-apply-1', result: 'unchanged', revision: 2, message: 'cluster demo is as the manifest says' };
    },
    planCluster: async () => ({ cluster: 'demo', action: 'change', reasons: [], changes: [], steps: [], waiting: [], ...planCluster }),
    findFleets: async () => [],
    reportBackups: async () => ({ clusters: 0, findings: [], isKeyExported: exported.includes(keyIds[0] ?? '') }),
    rotateBackupKey: async () => {
      keyIds.unshift('second');
      return keyIds.map((keyId) => ({ keyId }));
    },
    exportBackupKeys: async ({ recipient }: { readonly recipient: string }) => ({
      sealed: seal(recipient, JSON.stringify({ keys: keyIds.map((keyId) => ({ keyId })) }), 'backup-keys'),
    }),
    confirmBackupKeyExport: async (input: { readonly keyIds: readonly string[] }) => exported.push(...input.keyIds),
  };
  const payloads: string[] = [];
  const session = {
    payloads,
    target: { address: '127.0.0.1:7233', namespace: 'default', origin: 'local', connection: {} },
    connection: {
      withDeadline: async (_deadline: number, work: () => Promise<unknown>) => work(),
      withAbortSignal: async (_signal: AbortSignal, work: () => Promise<unknown>) => work(),
      workflowService: {
        describeTaskQueue: async () => ({ pollers: [{ identity: 'worker', lastAccessTime: { seconds: Date.now() / 1000 } }] }),
      },
    },
    client: {
      start: async (type: string, { args: [input] }: Start) => {
        payloads.push(JSON.stringify(input));
        const result = workflows[type]?.(input).catch(asWorkflowFailure);
        return { result: async () => JSON.parse(JSON.stringify((await result) ?? null)), terminate: async () => undefined };
      },
      getHandle: () => ({
        executeUpdate: async ({ name }: { readonly name: string }) => {
          await tell?.(name);
          return { operationId: 'demo-replace-1', result: 'started', revision: 2, message: 'operation demo-replace-1 started' };
        },
      }),
      async *list() {
        yield { workflowId: 'cluster/demo' };
      },
    },
    reporter: terminalReporter,
    openClient: { getHandle: () => ({ query: async () => cluster }) },
  };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- no more of a session is asked here
  return session as unknown as InventorySession;
}

/** Rethrows an activity's error wrapped as Temporal delivers it to the CLI, keeping the error's name. */
async function asWorkflowFailure(error: unknown): Promise<never> {
  const { name, message } = z.instanceof(Error).parse(error);
  const activity = new ActivityFailure(
    'failed',
    'activity',
    '1',
    RetryState.NON_RETRYABLE_FAILURE,
    'worker',
    ApplicationFailure.create({ type: name, message }),
  );
  throw new WorkflowFailedError('failed', activity, RetryState.NON_RETRYABLE_FAILURE);
}
