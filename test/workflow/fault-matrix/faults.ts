import { z } from 'zod';

export const killKinds = ['killed before', 'killed during', 'killed after'] as const;

/**
 * Faults of an activity:
 *  killed before   its worker process gets SIGKILL before the effect begins
 *  killed during   … shortly after the effect has begun
 *  killed after    … after the effect, before Temporal receives the result
 *  fails once      it fails with an error that is retried, before the effect or, if `late`, after it
 *  fails for ever  it fails with the same error until the test removes the fault, and is retried only if `endless`
 */
export const faultKinds = [...killKinds, 'fails once', 'fails for ever'] as const;

export const faultSchema = z.object({
  /** Activity type to inject the fault into; for kubeadm with its stage, such as "runKubeadm etcd". Its first call gets the fault. */
  subject: z.string(),
  kind: z.enum(faultKinds),
  /** For "killed during": milliseconds between the start of the effect and the kill. */
  afterMs: z.number(),
  /** For an injected failure: true if the activity fails after it has had its effect, instead of before. */
  late: z.boolean(),
  /** For "fails for ever": true if the activity is retried without limit, because a cluster cannot continue without it. */
  endless: z.boolean(),
});
export type Fault = z.output<typeof faultSchema>;

/** Commands that the test sends to the worker process, one JSON line each. */
export const orderSchema = z.discriminatedUnion('order', [
  z.object({ order: z.literal('arm'), faults: z.array(faultSchema) }),
  z.object({ order: z.literal('lift'), subject: z.string() }),
]);
export type Order = z.output<typeof orderSchema>;

/** Messages from the worker process to the test, one JSON line each. `obeyed` confirms that a command is in effect. */
export const announcementSchema = z.discriminatedUnion('event', [
  z.object({ event: z.literal('obeyed') }),
  z.object({ event: z.literal('ran'), subject: z.string(), ms: z.number() }),
  z.object({ event: z.literal('struck'), subject: z.string(), kind: z.enum(faultKinds), workflowId: z.string(), detail: z.string() }),
]);
export type Announcement = z.output<typeof announcementSchema>;
export type Struck = Extract<Announcement, { event: 'struck' }>;

export function killIn(subject: string, kind: Fault['kind'], afterMs = 1): Fault {
  return { subject, kind, afterMs, late: false, endless: false };
}

export function isKill({ kind }: Pick<Fault, 'kind'>): boolean {
  return kind.startsWith('killed');
}

/** Returns the name under which faults are injected into an activity: its type, plus the stage for kubeadm ("runKubeadm etcd"). */
export function subjectOf(type: string, input: unknown): string {
  return typeof input === 'object' && input !== null && 'stage' in input ? `${type} ${String(input.stage)}` : type;
}

/** Message of an injected failure, which a Blocked operation must repeat. */
export function injectedMessage(subject: string): string {
  return `${injectedBy}: ${subject} was made to fail`;
}

const injectedBy = 'fault matrix';

export function isInjectedText(text: string): boolean {
  return text.includes(`${injectedBy}: `);
}
