import { defaultGrpcRetryOptions, makeGrpcRetryInterceptor } from '@temporalio/client';

type Call = ReturnType<Parameters<typeof byDefault>[1]>;

/** gRPC's status code. */
const CANCELLED = 1;

const byDefault = makeGrpcRetryInterceptor(defaultGrpcRetryOptions());
const often = makeGrpcRetryInterceptor(defaultGrpcRetryOptions({ maxAttempts: 50, initialIntervalMs: () => 50, maxIntervalMs: () => 500 }));

/**
 * Retries failed calls to Temporal, and queries more often than its client does by default.
 *
 * While a workflow task runs, Temporal lets one query wait and refuses all others (history.MaxBufferedQueryCount). With the default
 * backoff, a query would get only three or four attempts before its deadline. A larger buffer is no alternative: all its answers travel
 * in one message with the task's result, and could exceed gRPC's limit.
 */
export const retryInterceptor: typeof byDefault = (options, nextCall) => {
  let attempts = 0;
  return (options.method_definition.path.endsWith('/QueryWorkflow') ? often : byDefault)(options, (attempt) => {
    // A new call on a closed connection must throw. If it ended with CANCELLED, the CLI would take that for a timeout and call again.
    if (++attempts === 1) return nextCall(attempt);
    try {
      return nextCall(attempt);
    } catch (error) {
      // `nextCall` throws once the connection is closed. Temporal's client calls it from a retry timer, so the error would be uncaught and
      // crash the CLI.
      return cancelledCall(String(error));
    }
  });
};

function cancelledCall(details: string): Call {
  return {
    start: (metadata, listener) => {
      // Empties the request's metadata, because it becomes part of the error and may hold a token.
      for (const key of Object.keys(metadata.getMap())) metadata.remove(key);
      listener?.onReceiveMessage?.(null);
      listener?.onReceiveStatus?.({ code: CANCELLED, details, metadata });
    },
    getPeer: () => 'closed',
    getAuthContext: () => null,
    cancelWithStatus() {},
    sendMessageWithContext() {},
    sendMessage() {},
    startRead() {},
    halfClose() {},
  };
}
