import type { ErrorKind } from '../client/errors.ts';

/** Exit codes and their meaning, by kind of failure. No other file defines exit codes. */
export const exitCodes = {
  ok: { code: 0, meaning: 'done, or nothing to do' },
  differs: {
    code: 1,
    meaning:
      'plan and backup diff: there are changes; apply: the manifest is unchanged, but parts of the cluster are missing; status: something is not healthy, or a fleet has waves left; rollout status --no-watch: not complete; host add, import and check: a host is not fit for a Machine yet',
  },
  usage: { code: 2, meaning: 'the command line is wrong; nothing was sent' },
  general: { code: 3, meaning: 'an error that has no more specific code' },
  invalidManifest: { code: 10, meaning: 'the manifest has errors; nothing was started' },
  notFound: { code: 11, meaning: 'no such cluster, machine or operation' },
  conflict: { code: 12, meaning: 'refused, because it conflicts with a running operation or an existing object' },
  notSupported: { code: 13, meaning: 'refused, because this version of Slipway cannot do it' },
  versionNotAvailable: { code: 14, meaning: 'no machine image for that Kubernetes version' },
  temporalUnreachable: { code: 20, meaning: "Temporal's server does not answer" },
  noWorker: { code: 21, meaning: 'Temporal answers, but no Slipway worker does' },
  setup: { code: 22, meaning: 'this host lacks something: a tool, Docker, a free port' },
  notAllowed: { code: 23, meaning: 'Temporal refuses the token, or does not allow the request' },
  operationBlocked: { code: 30, meaning: "the operation is Blocked, or the fleet has stopped, and waits for a person's decision" },
  operationFailed: { code: 31, meaning: 'the operation failed, or was undone' },
  operationCancelled: { code: 32, meaning: 'the operation was cancelled' },
  timeout: { code: 40, meaning: '--timeout has passed; the work continues' },
  partial: {
    code: 50,
    meaning:
      'partly done: the support bundle is incomplete, and its MANIFEST.txt says what is missing; or some of the hosts were not imported, and the output names them; or a revocation waits for the API server; or backup export or diff could not read some objects, and names them; or plan --rehearse could not rehearse',
  },
  backupUnusable: {
    code: 60,
    meaning:
      'the backup is damaged, truncated, from another cluster, or encrypted with another key: nothing of it was used; or its drill has failed',
  },
  backupDestination: { code: 61, meaning: 'the backup destination is full, is missing, does not answer, or refuses the credentials' },
  hostUnfit: { code: 70, meaning: 'the host was not added: its host key is not the expected one, or Slipway cannot become root there' },
  detached: { code: 130, meaning: 'Ctrl-C: detached; the work continues' },
} as const satisfies Record<ErrorKind | 'ok' | 'differs', { readonly code: number; readonly meaning: string }>;

export type ExitKind = keyof typeof exitCodes;

export function exitCodeOf(kind: ExitKind): number {
  return exitCodes[kind].code;
}

/** Returns the text of `slipway help exit-codes`. */
export function describeExitCodes(): string {
  const lines = Object.values(exitCodes).map(({ code, meaning }) => `${String(code).padStart(5)}  ${meaning}`);
  return `Exit codes:\n${lines.join('\n')}\n`;
}
