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
   * When the worker is interrupted, relative to the activity's work. "during" means `afterMs` after the work starts, or when the work ends
   * if that is sooner.
   */
  readonly place: (typeof places)[number];
  /** Signal for the worker process. After SIGSTOP and SIGCONT it continues. */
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

/** Kills the worker while kubeadm runs, because kubeadm takes longest and must not run twice. Pass it to chooseKills as `always`. */
export const inMidstOfKubeadm = { runKubeadm: { place: 'during', afterMs: 3000 } } as const;

/**
 * Chooses for each activity type whether the worker is killed before, during or after the activity. Types in `always` keep the moment given
 * there. The others get the three moments in rotation, beginning with one that the seed chooses.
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
  // An activity type in `always` is kept even if the create never runs it, so that the test fails instead of skipping that kill.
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
