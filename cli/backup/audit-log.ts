import { pipeline } from 'node:stream/promises';
import { createGunzip } from 'node:zlib';
import { NotFoundError } from '../../client/errors.ts';
import { runWorkflow } from '../../client/temporal/run-workflow.ts';
import { askSealedBytes } from '../../client/temporal/sealed-answers.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { printable } from '../../domain/printable.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';

/** Prints the saved audit logs of a cluster's former control planes. @throws NotFoundError */
export async function printAuditLogs(cluster: string, { machine }: { readonly machine?: string }): Promise<void> {
  const idPrefix = `${clusterWorkflowId(cluster)}/audit-log`;
  await withTemporal(async (session) => {
    const saved = await runWorkflow(session, { type: 'listAuditLogs', idPrefix, input: { cluster }, unchanged: 'nothing was changed' });
    const wanted = saved.filter((log) => machine === undefined || log.machine === machine);
    if (wanted.length === 0) {
      throw new NotFoundError({
        what: `no audit log of ${machine === undefined ? `cluster ${cluster}` : `Machine ${machine}`} is saved`,
        next: ['a control plane that still exists has its log itself: slipway ssh MACHINE'],
      });
    }
    for (const log of wanted) {
      writeStory(`audit log of Machine ${log.machine}`);
      await pipeline(readPages(session, idPrefix, log.pages), createGunzip().setEncoding('utf8'), toPrintable, process.stdout, {
        end: false,
      });
    }
  });
}

async function* readPages(session: TemporalSession, idPrefix: string, pages: readonly string[]): AsyncGenerator<Uint8Array> {
  for (const page of pages) {
    yield await askSealedBytes(session, {
      type: 'readAuditLogPage',
      idPrefix,
      context: 'audit-log',
      input: (recipient) => ({ page, recipient }),
    });
  }
}

async function* toPrintable(texts: AsyncIterable<string>): AsyncGenerator<string> {
  for await (const text of texts) yield printable(text);
}
