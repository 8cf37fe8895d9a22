/** One thing that an action would destroy for good. */
export type Loss = {
  readonly kind: 'data' | 'backup' | 'protected cluster';
  /** How messages name it, and how a person agrees to lose it (`mayLose`). */
  readonly name: string;
  /** True if the owner has given it up beforehand, for example by an annotation. */
  readonly givenUp?: true;
};

/** Returns the losses that nobody has agreed to. An action may run only if there are none. */
export function withoutAgreed(losses: readonly Loss[], mayLose: readonly string[] = []): readonly Loss[] {
  const agreed = new Set(mayLose);
  return losses.filter(({ name, givenUp }) => givenUp !== true && !agreed.has(name));
}

export const namesOf = (losses: readonly Loss[]): readonly string[] => losses.map(({ name }) => name);
