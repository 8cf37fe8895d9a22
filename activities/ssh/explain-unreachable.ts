const reasons: Readonly<Record<string, string>> = {
  ECONNREFUSED: 'nothing listens there',
  ECONNRESET: 'it closed the connection',
  EHOSTUNREACH: `there is no route to the host, or it is off${process.platform === 'darwin' ? ', or Node.js lacks consent in Privacy & Security > Local Network' : ''}`,
  ENETUNREACH: "there is no route to the host's network",
  ENOTFOUND: 'the name does not resolve',
  EAI_AGAIN: 'no name server answers',
  ETIMEDOUT: 'no answer',
};

/**
 * Explains why no SSH server answered. Uses the error's code, because errors that concern several addresses have an
 * empty message.
 */
export function explainUnreachable(error: unknown): string {
  if (!(error instanceof Error)) return String(error);
  const code = 'code' in error && typeof error.code === 'string' ? error.code : '';
  return reasons[code] ?? (error.message || code || 'it did not answer as an SSH server does');
}
