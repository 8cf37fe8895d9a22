/**
 * A query is early if it reaches a worker before a pending workflow task does. `refuseEarlyQueries` (workflows/interceptors.ts) fails it
 * with this code in the message, because Temporal's client drops the error's type.
 */
export const earlyQueryCode = 'EARLY_QUERY';

const mostAttempts = 3;

/** Interceptor for Temporal's client. It sends an early query again, and Temporal's server holds that until the pending task is done. */
export const repeatEarlyQueries = {
  async query<Input>(input: Input, next: (input: Input) => Promise<unknown>): Promise<unknown> {
    for (let attempt = 1; ; attempt += 1) {
      try {
        return await next(input);
      } catch (error) {
        if (attempt === mostAttempts || !String(error).includes(earlyQueryCode)) throw error;
      }
    }
  },
};
