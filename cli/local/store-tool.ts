import { fork } from 'node:child_process';
import type { StoreToolAnswer, StoreToolRequest } from '../../api/store-tool.ts';
import { ConflictError, GeneralError } from '../../client/errors.ts';
import { ownProgram } from '../../client/local/own-program.ts';
import type { MoveTool } from '../../domain/move/move.ts';

/**
 * Runs a request against the store in a child process, because the CLI never opens the store itself.
 * @param unchanged sentence for error messages that says what the failed command has left unchanged
 * @throws ConflictError if the program refuses; GeneralError if it fails
 */
export function runStoreTool(request: StoreToolRequest, unchanged: string): Promise<StoreToolAnswer> {
  return ask('store-tool', request, unchanged);
}

/** Like `runStoreTool`, for the parts of `slipway move` that need the store. */
export async function askMoveTool<Name extends keyof MoveTool>(name: Name, input: Parameters<MoveTool[Name]>[0]) {
  type Answer = { readonly kind: 'answered'; readonly value: Awaited<ReturnType<MoveTool[Name]>> };
  return (await ask<Answer>('move-tool', { name, input }, 'clusters keep running, and the installation is whole')).value;
}

type Failure = Extract<StoreToolAnswer, { readonly message: string }>;

const isFailure = (answer: { readonly kind: string }): answer is Failure => answer.kind === 'refused' || answer.kind === 'failed';

async function ask<Answer extends { readonly kind: string }>(
  program: 'store-tool' | 'move-tool',
  request: object,
  unchanged: string,
): Promise<Answer> {
  const child = fork(ownProgram('workers', program), { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
  const answer = await new Promise<Answer | Failure>((resolve, reject) => {
    child.once('message', (message: Answer | Failure) => resolve(message));
    child.once('error', reject);
    child.once('close', (code, signal) =>
      resolve({
        kind: 'failed',
        message: `the helper process that accesses the store ended unexpectedly (${signal ?? `exit status ${code}`})`,
      }),
    );
    child.send(request);
  });
  if (isFailure(answer)) throw new (answer.kind === 'refused' ? ConflictError : GeneralError)({ what: answer.message, unchanged });
  return answer;
}
