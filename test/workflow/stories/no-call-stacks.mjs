import v8 from 'node:v8';
import { isMainThread } from 'node:worker_threads';

/**
 * Stops Temporal's SDK from recording the stack of every promise, which only the Web UI reads and which costs a sixth of a worker's CPU time.
 * The stories' worker loads it first, with `node --import`.
 */
if (!isMainThread) Object.assign(v8.promiseHooks, { createHook: undefined });
