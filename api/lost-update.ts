/** Temporal's own failures of an update: its run ended before it answered, or a workflow task neither accepted nor rejected it. */
const lostTypes: ReadonlySet<unknown> = new Set(['AcceptedUpdateCompletedWorkflow', 'UnprocessedUpdate']);

/** Returns whether an update failed without an answer from its workflow, so that it should be sent again. */
export function isLostUpdate(cause: unknown): boolean {
  return cause instanceof Error && 'type' in cause && lostTypes.has(cause.type);
}
