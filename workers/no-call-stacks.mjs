import v8 from 'node:v8';
import { isMainThread } from 'node:worker_threads';

/**
 * Turns off Temporal's recording of call stacks in the threads that run workflows; loaded with `node --import` before
 * everything else. The SDK records the stack of every promise for the tab "Call Stack" of its Web UI, which takes a
 * sixth of the worker's CPU time. Without createHook it skips this.
 * This file is JavaScript, because each thread would otherwise load Node's TypeScript parser.
 */
if (!isMainThread) Object.assign(v8.promiseHooks, { createHook: undefined });
