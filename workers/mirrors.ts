import { ApplicationFailure, type Client } from '@temporalio/client';
import { Runtime } from '@temporalio/worker';
import { sendCommand, type ClusterStart } from '../activities/temporal/send-command.ts';
import type { ApiAccess } from '../activities/seams/workload-cluster.ts';
import type { ApiClients } from '../activities/kubernetes/api-client.ts';
import { type ConnectMirror, type MirrorsDeps, createMirrors } from '../activities/mirror/mirrors.ts';
import { apiAccess } from '../activities/kubernetes/api-access.ts';
import { createMirrorApi } from '../activities/mirror/mirror-api.ts';
import { ifFound } from '../activities/temporal/lookups.ts';
import { providerOf } from '../api/provider-name.ts';

/** Milliseconds after which a call of Temporal is given up. The next pass repeats it. */
const patienceMs = 30_000;

export function composeMirrors({
  client,
  start,
  findCluster,
  ...deps
}: Pick<MirrorsDeps, 'host' | 'store' | 'connect' | 'findCluster'> & { readonly client: Client; readonly start: ClusterStart }) {
  const inTime = <T>(call: () => Promise<T>): Promise<T> => client.withDeadline(Date.now() + patienceMs, call);
  return createMirrors({
    ...deps,
    findCluster: (name) => inTime(() => findCluster(name)),
    async findStamp(cluster) {
      const found = await inTime(() => ifFound(client.workflow.getHandle(start.workflowId(cluster)).describe()));
      return found?.status.name === 'RUNNING' ? `${found.runId} ${found.historyLength}` : undefined;
    },
    async send(command) {
      try {
        await inTime(() => sendCommand({ client: client.workflow, start }, command));
        return undefined;
      } catch (error) {
        if (error instanceof ApplicationFailure) return error.message;
        throw error;
      }
    },
    warn: (message, facts) => Runtime.instance().logger.warn(message, facts),
  });
}

/** Nobody could look at the mirror of a simulated cluster. */
export function connectMirrors(apiClients: (access: ApiAccess) => Promise<ApiClients>): ConnectMirror {
  return (scope, signal) =>
    providerOf(scope.desired.controlPlane.infrastructure) === 'simulator'
      ? undefined
      : createMirrorApi(() => apiClients(apiAccess(scope)), signal);
}
