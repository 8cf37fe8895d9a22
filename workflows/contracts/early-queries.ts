/** Marks the failure of a query that has overtaken a workflow task (workflows/interceptors.ts). Temporal's client keeps only the message. */
export const earlyQueryCode = 'EARLY_QUERY';

const mostAttempts = 3;

/** Interceptor for Temporal's client. It repeats an early query, which then waits for the workflow task. */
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
