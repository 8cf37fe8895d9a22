import v8 from 'node:v8';
import { isMainThread } from 'node:worker_threads';

/**
 * Stops Temporal's SDK from recording the stack of every promise in workflow threads. That only serves the Web UI's "Call Stack" tab, and
 * costs a sixth of the worker's CPU time. Loaded first, with `node --import`. It is plain JavaScript, so that the threads need not load
 * Node's TypeScript parser. The SDK skips the recording if `createHook` is missing.
 */
if (!isMainThread) Object.assign(v8.promiseHooks, { createHook: undefined });
