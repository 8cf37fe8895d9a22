import { gunzipSync } from 'node:zlib';
import type { SupportAnswer, SupportPart } from '../../domain/status/support.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { GeneralError } from '../errors.ts';
import { askSealedBytes } from '../temporal/sealed-answers.ts';
import type { TemporalSession } from '../temporal/session.ts';

const TIMEOUT_MS = 90_000;

/**
 * Fetches part of a support bundle from a worker, for example one Machine's files. Only this process can decrypt the answer.
 * @throws CliError; NotFoundError if the store has never had the cluster
 */
export async function askPart(session: TemporalSession, name: string, part: SupportPart): Promise<SupportAnswer> {
  const answer = await askSealedBytes(session, {
    type: 'collectSupport',
    idPrefix: `${clusterWorkflowId(name)}/support`,
    context: 'support',
    input: (recipient) => ({ name, part, recipient }),
    timeoutMs: TIMEOUT_MS,
  });
  const value: unknown = JSON.parse(gunzipSync(answer).toString('utf8'));
  if (isAnswer(value)) return value;
  throw new GeneralError({ what: "this version of the CLI does not understand the worker's answer", next: ['slipway down', 'slipway up'] });
}

function isAnswer(value: unknown): value is SupportAnswer {
  if (typeof value !== 'object' || value === null) return false;
  const { uid, machines, files, missing }: Partial<Record<keyof SupportAnswer, unknown>> = value;
  return typeof uid === 'string' && [machines, files, missing].every(Array.isArray);
}
