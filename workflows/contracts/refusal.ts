import { ApplicationFailure } from '@temporalio/common';
import type { RefusalType } from '../../domain/commands/command.ts';

/** Returns the error that refuses an update or a recovery. The CLI derives its exit code from the type. */
export function refusal(type: RefusalType, reasons: readonly string[], next?: readonly string[]): ApplicationFailure {
  return ApplicationFailure.create({ type, message: reasons.join('\n'), nonRetryable: true, ...(next && { details: [{ next }] }) });
}
