import { fork } from 'node:child_process';
import type { StoreToolAnswer, StoreToolRequest } from '../../api/store-tool.ts';
import { ConflictError, GeneralError } from '../../client/errors.ts';
import { ownProgram } from '../../client/local/own-program.ts';

/**
 * Runs a request against the store in a child process, because the CLI never opens the store itself.
 * @param unchanged sentence for error messages that says what the failed command has left unchanged
 * @throws ConflictError if the program refuses; GeneralError if it fails
 */
export async function runStoreTool(request: StoreToolRequest, unchanged: string): Promise<StoreToolAnswer> {
  const child = fork(ownProgram('workers', 'store-tool'), { stdio: ['ignore', 'ignore', 'inherit', 'ipc'] });
  const answer = await new Promise<StoreToolAnswer>((resolve, reject) => {
    child.once('message', (message: StoreToolAnswer) => resolve(message));
    child.once('error', reject);
    child.once('close', (code, signal) =>
      resolve({
        kind: 'failed',
        message: `the helper process that accesses the store ended unexpectedly (${signal ?? `exit status ${code}`})`,
      }),
    );
    child.send(request);
  });
  if (answer.kind === 'refused') throw new ConflictError({ what: answer.message, unchanged });
  if (answer.kind === 'failed') throw new GeneralError({ what: answer.message, unchanged });
  return answer;
}
