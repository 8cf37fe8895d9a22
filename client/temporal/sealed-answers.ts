import { createSealingKeyPair, unseal } from '../../api/secrets/sealed-box.ts';
import type { SealedAnswer } from '../../workflows/contracts/request-contracts.ts';
import type { RequestType } from '../../workflows/contracts/request-kinds.ts';
import { runWorkflow, type InputOf, type ResultOf } from './run-workflow.ts';
import type { TemporalSession } from './session.ts';

type SealedType = { [Type in RequestType]: ResultOf<Type> extends SealedAnswer ? Type : never }[RequestType];

type SealedQuestion<Type extends SealedType> = {
  readonly type: Type;
  readonly idPrefix: string;
  /** Label that is used when encrypting the worker's answer, for example "support". Decryption requires the same label. */
  readonly context: string;
  readonly input: (recipient: string) => InputOf<Type>;
  readonly timeoutMs?: number;
};

/** Runs a workflow whose answer is encrypted to this process, and returns the decrypted answer as text. */
export async function askSealed<Type extends SealedType>(session: TemporalSession, question: SealedQuestion<Type>): Promise<string> {
  return Buffer.from(await askSealedBytes(session, question)).toString('utf8');
}

/** Runs a workflow whose answer only this process can decrypt. The key pair exists only for this request. */
export async function askSealedBytes<Type extends SealedType>(
  session: TemporalSession,
  question: SealedQuestion<Type>,
): Promise<Uint8Array> {
  const { publicKey, privateKey } = createSealingKeyPair();
  const { type, idPrefix, context, input, timeoutMs } = question;
  const { sealed } = await runWorkflow(session, { type, idPrefix, input: input(publicKey), timeoutMs, unchanged: 'nothing was changed' });
  return unseal(privateKey, sealed, context);
}
