import type { Connection, WorkflowClient, WorkflowClientInterceptor } from '@temporalio/client';
import { payloadConverter } from '../../api/encrypted-payloads.ts';
import { localHome } from '../local/home.ts';
import type { Tunnel } from '../moved/host-link.ts';
import { findMoved } from '../moved/move-record.ts';
import { silentReporter, type Reporter } from '../reporter.ts';
import { tryConnection, untilAnswered, asksForTls } from './listening.ts';
import { unreachable, needsCredentials } from './no-answer.ts';
import { loadPayloadKeys } from './payload-keys.ts';
import { hostOf, isThisHost } from './proxies.ts';
import { explainRefusal } from './refusal.ts';
import { renewedToken, type TemporalTarget } from './target.ts';
import { repeatEarlyQueries } from '../../workflows/contracts/early-queries.ts';

/** Longest time to connect to a server on another host, in milliseconds. */
const CONNECT_TIMEOUT_MS = 5_000;
/** Longest time to wait for a server on this host that accepts connections but is too busy to answer, in milliseconds. */
const BUSY_MAX_MS = 60_000;
const CALL_TIMEOUT_MS = 10_000;

export type TemporalSession = {
  readonly target: TemporalTarget;
  readonly connection: Connection;
  readonly client: WorkflowClient;
  /** Temporal client that rejects queries to closed workflows. */
  readonly openClient: WorkflowClient;
  readonly reporter: Reporter;
  /** The way to an installation that has moved. */
  readonly tunnel?: Tunnel;
  /** Closes the installation and reconnects this session. Returns false if it cannot. Only the CLI sets it. */
  readonly closeInstallation?: () => Promise<boolean>;
};

type SessionOptions = { readonly patienceMs?: number; readonly reporter?: Reporter };

/** Connects to Temporal. `patienceMs`: how long to wait for a server on this host that accepts connections but does not answer. */
export async function openSession(target: TemporalTarget, options: SessionOptions = {}): Promise<TemporalSession> {
  const moved = target.origin === 'moved' ? findMoved(localHome()) : undefined;
  if (moved === undefined) return connect(target, options);
  const tunnel = await (await import('../moved/host-link.ts')).openTunnel(moved, moved.ports.port);
  const { address } = tunnel;
  try {
    return { ...(await connect({ ...target, address, connection: { ...target.connection, address } }, options)), target, tunnel };
  } catch (error) {
    tunnel.close();
    throw error;
  }
}

async function connect(
  target: TemporalTarget,
  { patienceMs = BUSY_MAX_MS, reporter = silentReporter }: SessionOptions,
): Promise<TemporalSession> {
  const dataConverter = payloadConverter(loadPayloadKeys());
  // Probes a local Temporal server with a plain TCP connection, because gRPC would retry a refused connection until its timeout. Remote
  // servers are not probed, because they may be reachable only through a proxy.
  const isDirect = target.origin === 'local' || isThisHost(hostOf(target.address));
  const refusal = isDirect ? await tryConnection(target.address) : undefined;
  if (refusal !== undefined) throw unreachable(target, refusal);
  const startedAt = performance.now();
  // Imports Temporal's client lazily, because it is large and commands that send nothing do not need it.
  const { Connection, WorkflowClient } = await import('@temporalio/client');
  const { retryInterceptor } = await import('./retries.ts');
  if (isDirect && !target.connection.tls && (target.isClosed ?? (await asksForTls(target.address)))) throw needsCredentials(target);
  const connection = Connection.lazy({
    ...target.connection,
    interceptors: [retryInterceptor],
    ...(target.connection.apiKey === undefined ? {} : { apiKey: renewedToken(target.connection.apiKey, target.address) }),
    connectTimeout: isDirect ? patienceMs : CONNECT_TIMEOUT_MS,
    ...(isThisHost(hostOf(target.address)) ? { channelArgs: { 'grpc.enable_http_proxy': 0 } } : {}),
  });
  try {
    await (isDirect ? untilAnswered(target.address, connection.ensureConnected(), reporter) : connection.ensureConnected());
  } catch (cause) {
    await connection.close();
    const refused = await explainRefusal(cause);
    if (refused !== undefined) throw refused;
    const isBusy = isDirect && performance.now() - startedAt >= patienceMs && (await tryConnection(target.address)) === undefined;
    throw unreachable(target, cause, isBusy ? `: it accepts connections, but has not answered for ${patienceMs / 1000} s` : '');
  }
  reporter.trace(`connected to Temporal at ${target.address}, namespace ${target.namespace} (${target.origin}): ${sinceMs(startedAt)}`);
  const options = {
    connection,
    namespace: target.namespace,
    interceptors: [repeatEarlyQueries, tracingInterceptor(reporter)],
    dataConverter,
  };
  return {
    target,
    connection,
    reporter,
    client: new WorkflowClient(options),
    openClient: new WorkflowClient({ ...options, queryRejectCondition: 'NOT_OPEN' }),
  };
}

export async function closeSession(session: TemporalSession): Promise<void> {
  await session.connection.close();
  session.tunnel?.close();
}

/** Runs a call with a deadline. Without one, the SDK would repeat a failing call for minutes. */
export async function withDeadline<T>(session: TemporalSession, call: () => Promise<T>, ms = CALL_TIMEOUT_MS): Promise<T> {
  return session.connection.withDeadline(Date.now() + ms, call);
}

/** Returns the time since a value of performance.now(), for example "12 ms". */
export function sinceMs(startedAt: number): string {
  return `${Math.round(performance.now() - startedAt)} ms`;
}

/** Reports for each request its kind, the workflow and the duration, but never its content. */
function tracingInterceptor(reporter: Reporter): WorkflowClientInterceptor {
  async function traced<T>(what: string, call: () => Promise<T>): Promise<T> {
    const startedAt = performance.now();
    try {
      return await call();
    } finally {
      reporter.trace(`${what}: ${sinceMs(startedAt)}`);
    }
  }
  return {
    startWithDetails: (input, next) => traced(`start ${input.workflowType} (${input.options.workflowId})`, () => next(input)),
    query: (input, next) => traced(`query ${input.queryType} (${input.workflowExecution.workflowId})`, () => next(input)),
    startUpdate: (input, next) => traced(`update ${input.updateName} (${input.workflowExecution.workflowId})`, () => next(input)),
    startUpdateWithStart: (input, next) =>
      traced(`update ${input.updateName} with start (${input.workflowStartOptions.workflowId})`, () => next(input)),
    describe: (input, next) => traced(`describe (${input.workflowExecution.workflowId})`, () => next(input)),
    terminate: (input, next) => traced(`terminate (${input.workflowExecution.workflowId})`, () => next(input)),
  };
}
