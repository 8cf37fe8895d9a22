import { defined } from '../../api/defined.ts';
import { createSealingKeyPair, unseal } from '../../api/secrets/sealed-box.ts';
import type { SealedAnswer } from '../../workflows/contracts/request-contracts.ts';
import { runWorkflow } from './run-workflow.ts';
import type { TemporalSession } from './session.ts';

export type SealedQuestion = {
  readonly type: string;
  readonly idPrefix: string;
  /** Purpose for which the answer is encrypted. */
  readonly context: string;
  readonly input: (recipient: string) => unknown;
  readonly timeoutMs?: number;
};

/** Returns an encrypted answer as text. */
export async function askSealed(session: TemporalSession, question: SealedQuestion): Promise<string> {
  return Buffer.from(await askSealedBytes(session, question)).toString('utf8');
}

/** Runs a workflow whose answer only this process can decrypt. The key pair exists only for this request. */
export async function askSealedBytes(session: TemporalSession, question: SealedQuestion): Promise<Uint8Array> {
  const { publicKey, privateKey } = createSealingKeyPair();
  const { sealed } = await runWorkflow<SealedAnswer>(session, {
    type: question.type,
    idPrefix: question.idPrefix,
    input: question.input(publicKey),
    unchanged: 'nothing was changed',
    ...defined({ timeoutMs: question.timeoutMs }),
  });
  return unseal(privateKey, sealed, question.context);
}
