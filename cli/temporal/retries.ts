import { defaultGrpcRetryOptions, makeGrpcRetryInterceptor } from '@temporalio/client';

const byDefault = makeGrpcRetryInterceptor(defaultGrpcRetryOptions());
const often = makeGrpcRetryInterceptor(defaultGrpcRetryOptions({ maxAttempts: 50, initialIntervalMs: () => 50, maxIntervalMs: () => 500 }));

/**
 * Retries failed calls to Temporal, and queries more often than its client does by default.
 *
 * While a workflow task runs, Temporal lets one query wait and refuses all others (history.MaxBufferedQueryCount). With the default
 * backoff, a query would get only three or four attempts before its deadline. A larger buffer is no alternative: all its answers travel
 * in one message with the task's result, and could exceed gRPC's limit.
 */
export const retryInterceptor: typeof byDefault = (options, nextCall) =>
  (options.method_definition.path.endsWith('/QueryWorkflow') ? often : byDefault)(options, nextCall);
