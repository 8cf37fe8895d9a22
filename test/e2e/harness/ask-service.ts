import { Agent, request } from 'node:http';
import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import { openKeptConnection, type KeptConnection } from './kept-connection.ts';
import { note } from './note.ts';
import { kubeProxyHealthPort } from './served-workload.ts';

const lookEveryMs = 500;
/** Number of consecutive health checks that must pass or fail before the simulated load balancer adds or drops a Node. */
const enoughLooks = 3;
const pauseMs = 100;

export type FailedRequest = { readonly second: number; readonly node: string; readonly error: string };

export type Asked = {
  readonly requests: number;
  readonly failed: readonly FailedRequest[];
  /** Longest time without an answer from the Service, in milliseconds. */
  readonly longestGapMs: number;
};

export type ServiceClient = {
  /** Stops sending requests to the Service, and returns their results. */
  readonly stop: () => Promise<Asked>;
  readonly abort: () => void;
};

/**
 * Sends requests to a NodePort Service continuously, each on a new connection and without retries, so that every failure counts. Like a
 * load balancer, it rotates over the worker Nodes that are Ready, not cordoned and pass kube-proxy's health check. It keeps the last known
 * list of Nodes while the API server is down.
 */
export function askService(service: {
  readonly kubeconfigFile: string;
  readonly port: number;
  readonly path: string;
  readonly timeoutMs: number;
}): ServiceClient {
  const { kubeconfigFile, port, path, timeoutMs } = service;
  const connection = openKeptConnection(kubeconfigFile);
  const stopped = new AbortController();
  const startedAt = performance.now();
  const failed: FailedRequest[] = [];
  let backends: readonly Backend[] = [];
  let requests = 0;
  let lastAnswerAt: number | undefined;
  let longestGapMs = 0;

  const balancing = repeat(stopped.signal, lookEveryMs, async () => {
    backends = await lookAtNodes(connection, backends);
  });
  const asking = repeat(stopped.signal, pauseMs, async () => {
    const healthy = backends.filter(({ serves }) => serves);
    // Uses all Nodes if none passes the health check, because a Node still forwards requests while its kube-proxy restarts.
    const serving = healthy.length === 0 && lastAnswerAt !== undefined ? backends : healthy;
    const backend = serving[requests % Math.max(serving.length, 1)];
    // The lack of a healthy worker Node counts as a failed request only after the Service has answered once.
    if (backend === undefined && lastAnswerAt === undefined) return;
    requests += 1;
    const since = new Date();
    const error = backend === undefined ? 'no worker serves' : await get(backend.address, port, path, timeoutMs);
    const now = performance.now();
    if (error !== undefined) failed.push({ second: Math.round((now - startedAt) / 1000), node: backend?.name ?? '', error });
    if (error !== undefined) return;
    const ms = Date.now() - since.getTime();
    if (ms > 1000) note(`${path} by ${backend?.name} at ${since.toISOString()}: answered after ${ms} ms`);
    longestGapMs = Math.max(longestGapMs, now - (lastAnswerAt ?? now));
    lastAnswerAt = now;
  });
  const abort = (): void => {
    stopped.abort();
    connection.close();
  };
  return {
    abort,
    async stop() {
      stopped.abort();
      await Promise.all([balancing, asking]);
      connection.close();
      return { requests, failed, longestGapMs: Math.max(longestGapMs, performance.now() - (lastAnswerAt ?? startedAt)) };
    },
  };
}

async function repeat(signal: AbortSignal, everyMs: number, once: () => Promise<void>): Promise<void> {
  while (!signal.aborted) {
    await once();
    await delay(everyMs);
  }
}

/**
 * A worker Node behind the simulated load balancer. `serves`: the Node gets requests. `doubts`: number of consecutive health checks that
 * contradict `serves`.
 */
type Backend = { readonly name: string; readonly address: string; readonly serves: boolean; readonly doubts: number };

const nodesSchema = z.object({
  items: z.array(
    z.object({
      metadata: z.object({ name: z.string(), labels: z.record(z.string(), z.string()) }),
      spec: z.object({ unschedulable: z.boolean().default(false) }),
      status: z.object({
        addresses: z.array(z.object({ type: z.string(), address: z.string() })).default([]),
        conditions: z.array(z.object({ type: z.string(), status: z.string() })).default([]),
      }),
    }),
  ),
});

async function lookAtNodes(connection: KeptConnection, before: readonly Backend[]): Promise<readonly Backend[]> {
  const answer = await connection.send('GET', '/api/v1/nodes', { timeoutMs: 2000 });
  if (answer?.code !== 200) return before;
  const nodes = nodesSchema
    .parse(JSON.parse(answer.body))
    .items.filter(
      ({ metadata, spec, status }) =>
        metadata.labels['node-role.kubernetes.io/control-plane'] === undefined &&
        !spec.unschedulable &&
        status.conditions.some(({ type, status: is }) => type === 'Ready' && is === 'True'),
    );
  const looked = nodes.map(async ({ metadata: { name }, status }) => {
    const address = status.addresses.find(({ type }) => type === 'InternalIP')?.address ?? '';
    const isHealthy = (await get(address, kubeProxyHealthPort, '/healthz', 1000)) === undefined;
    const { serves, doubts } = before.find((known) => known.name === name) ?? { serves: false, doubts: 0 };
    if (isHealthy === serves) return { name, address, serves, doubts: 0 };
    return doubts + 1 < enoughLooks ? { name, address, serves, doubts: doubts + 1 } : { name, address, serves: !serves, doubts: 0 };
  });
  return Promise.all(looked);
}

/** @returns the reason of a failed request, also for a status other than 200; undefined if it succeeded */
function get(host: string, port: number, path: string, timeoutMs: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const outgoing = request({ host, port, path, agent: new Agent({ keepAlive: false }), signal: AbortSignal.timeout(timeoutMs) });
    const fail = (error: Error): void => resolve(error.cause instanceof Error ? error.cause.message : error.message);
    outgoing.once('error', fail);
    outgoing.once('response', (incoming) => {
      const chunks: Buffer[] = [];
      incoming.on('data', (chunk: Buffer) => chunks.push(chunk));
      incoming.once('error', fail);
      incoming.once('end', () =>
        resolve(incoming.statusCode === 200 ? undefined : `${incoming.statusCode} ${Buffer.concat(chunks).toString('utf8').trim()}`),
      );
    });
    outgoing.end();
  });
}
