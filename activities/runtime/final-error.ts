/** An error that a retry cannot solve. The worker's interceptor tells Temporal so. */
export abstract class FinalError extends Error {
  readonly isFinal = true;
}

export function isFinal(error: unknown): boolean {
  return error instanceof Error && 'isFinal' in error && error.isFinal === true;
}

/** Returns an error with another message that counts as the same one, because retries and exit codes depend on its name and finality. */
export function reworded(error: Error, message: string): Error {
  return Object.assign(new Error(message), { name: error.name, isFinal: isFinal(error) });
}
