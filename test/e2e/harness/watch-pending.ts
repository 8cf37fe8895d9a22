import type { Client } from '@temporalio/client';
import { setTimeout as delay } from 'node:timers/promises';
import { withRequests } from './histories.ts';

/**
 * Collects heartbeats, last failures and current details of running workflows until `stop`. Temporal drops this data
 * when an activity succeeds.
 */
export function watchPending(client: Client): { readonly stop: () => Promise<string> } {
  const looks = new Set<string>();
  const abort = new AbortController();
  const look = async (): Promise<void> => {
    for await (const { workflowId } of client.workflow.list({ query: `(${withRequests}) AND ExecutionStatus = "Running"` })) {
      const { raw } = await client.workflow.getHandle(workflowId).describe();
      looks.add(decodeText(raw));
    }
  };
  const watching = (async () => {
    while (!abort.signal.aborted) {
      // A workflow may end after it was listed and before it is queried.
      await look().catch(() => undefined);
      await delay(100);
    }
  })();
  return {
    async stop() {
      abort.abort();
      await watching;
      return [...looks].join('\n');
    },
  };
}

/** Converts an object to JSON with bytes as text. */
function decodeText(value: unknown): string {
  return JSON.stringify(value, (_key, inner: unknown) => {
    if (inner instanceof Uint8Array) return Buffer.from(inner).toString('utf8');
    if (isJsonBuffer(inner)) return Buffer.from(inner.data).toString('utf8');
    return typeof inner === 'bigint' ? String(inner) : inner;
  });
}

/** True for the form that Buffer's toJSON returns before a replacer function is called. */
function isJsonBuffer(value: unknown): value is { readonly type: 'Buffer'; readonly data: readonly number[] } {
  return (
    typeof value === 'object' &&
    value !== null &&
    'type' in value &&
    value.type === 'Buffer' &&
    'data' in value &&
    Array.isArray(value.data)
  );
}
