import { z } from 'zod';

/** Measurements of one round of bench:create. Times of the creations and of the deletion are in seconds. */
const round = z.object({
  byHand: z.number(),
  /** Seconds that the tool given with --peer took to create the cluster. */
  peer: z.number().exactOptional(),
  slipway: z.number(),
  /** CPU seconds that the Machines' containers used during Slipway's create. */
  machinesCpu: z.number().exactOptional(),
  delete: z.number(),
  /** Timings of the critical path when Slipway creates the cluster. */
  path: z.object({
    totalMs: z.number(),
    outsideMs: z.number(),
    phases: z.array(z.object({ phase: z.string(), ms: z.number() })).readonly(),
  }),
  /** The host's load average at the start of the round. */
  load: z.number(),
});

/** Results of `npm run bench:create`, stored as bench/results/create.json. */
export const createResultsSchema = z.object({
  date: z.string(),
  machine: z.object({ cores: z.number(), memoryGiB: z.number(), kernel: z.string(), docker: z.string() }),
  kubernetes: z.string(),
  sizes: z.array(z.object({ size: z.string(), rounds: z.array(round).readonly() })).readonly(),
  /** Memory of the Temporal worker in MiB: before any cluster exists, and at its peak with one cluster. */
  workerMemory: z.object({ empty: z.number(), most: z.number() }),
  /** Workflow tasks per minute of one idle cluster. */
  idleTasksPerMinute: z.number().exactOptional(),
});

export type CreateResults = z.infer<typeof createResultsSchema>;
export type SizeResults = CreateResults['sizes'][number];
export type Round = z.infer<typeof round>;
