import { z } from 'zod';

export const places = ['before', 'during', 'after'] as const;

export type Interruption = {
  /** Type of the activity in which the worker is interrupted. The first matching call is interrupted. */
  readonly type: string;
  /** Suffix of the ID of the workflow whose activity is interrupted, such as "/join"; undefined matches any workflow. */
  readonly inWorkflow?: string;
  /** Text that the activity's arguments must contain as JSON, such as '"stage":"serve"'. */
  readonly withArguments?: string;
  /**
   * Whether the Temporal worker is interrupted before, during or after the activity. "during" means `afterMs` after the activity starts, or
   * at its end if that is sooner.
   */
  readonly place: (typeof places)[number];
  /** Signal with which the test interrupts the Temporal worker: SIGKILL ends it, SIGSTOP freezes it until SIGCONT. */
  readonly signal: 'SIGKILL' | 'SIGSTOP';
  /** For an interruption during an activity: milliseconds between the start of the activity's work and the signal. */
  readonly afterMs: number;
};

const schema: z.ZodType<Interruption> = z.object({
  type: z.string(),
  inWorkflow: z.string().exactOptional(),
  withArguments: z.string().exactOptional(),
  place: z.enum(places),
  signal: z.enum(['SIGKILL', 'SIGSTOP']),
  afterMs: z.number(),
});

/** Formats an interruption as a command line argument. */
export function formatInterruption(interruption: Interruption): string {
  return JSON.stringify(schema.parse(interruption));
}

/** @throws if the text does not describe an interruption */
export function parseInterruption(text: string): Interruption {
  return schema.parse(JSON.parse(text));
}

/** Setting that kills the Temporal worker while kubeadm runs, the longest activity and one that must not run twice. */
export const inMidstOfKubeadm = { runKubeadm: { place: 'during', afterMs: 3000 } } as const;

/**
 * Chooses for each activity type whether the Temporal worker is killed before, during or after the activity. The choice rotates from a
 * seeded start, except for the types that `always` fixes.
 */
export function chooseKills(request: {
  readonly types: readonly string[];
  readonly always: Readonly<Record<string, Pick<Interruption, 'place' | 'afterMs'>>>;
  readonly seed: number;
}): readonly Interruption[] {
  const { types, always, seed } = request;
  const random = seededRandom(seed);
  const others = types.filter((type) => always[type] === undefined);
  const first = Math.floor(random() * places.length);
  // Plans the kills in `always` even for activities that the create never runs, so that the test fails instead of silently skipping them.
  const wanted = [...Object.keys(always), ...others];
  return wanted.map((type, index) => ({
    type,
    signal: 'SIGKILL',
    place: places[(first + index) % places.length] ?? 'before',
    afterMs: Math.floor(random() * 400),
    ...always[type],
  }));
}

/** Returns a random number generator for numbers in [0, 1): mulberry32. */
function seededRandom(seed: number): () => number {
  let state = seed >>> 0;
  return () => {
    state = (state + 0x6d2b79f5) >>> 0;
    let mixed = Math.imul(state ^ (state >>> 15), state | 1);
    mixed ^= mixed + Math.imul(mixed ^ (mixed >>> 7), mixed | 61);
    return ((mixed ^ (mixed >>> 14)) >>> 0) / 2 ** 32;
  };
}
