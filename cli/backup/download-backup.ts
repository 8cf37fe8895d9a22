import { createReadStream, existsSync } from 'node:fs';
import { open, rename, rm } from 'node:fs/promises';
import { PassThrough } from 'node:stream';
import { z } from 'zod';
import { requireBackupId } from '../../client/backup/request.ts';
import { BackupDestinationError, BackupUnusableError, messageOf, UsageError } from '../../client/errors.ts';
import { localHome } from '../../client/local/home.ts';
import { findMoved } from '../../client/moved/move-record.ts';
import { shellWord } from '../../client/shell-word.ts';
import { askSealed } from '../../client/temporal/sealed-answers.ts';
import { sendRequest } from '../../config/http.mjs';
import type { BackupLocation } from '../../workflows/contracts/backup-contracts.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { keepOutOfGit } from '../keep-out-of-git.ts';
import { runThere } from '../move/on-host.ts';
import { formatBytes } from '../render/bytes.ts';
import { writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';

const SILENCE_MS = 120_000;

const locationSchema: z.ZodType<BackupLocation> = z.union([
  z.object({ kind: z.literal('file'), path: z.string(), bytes: z.number() }),
  z.object({ kind: z.literal('url'), url: z.url(), bytes: z.number() }),
]);

/**
 * Downloads an encrypted backup to a file that only the user can read. The worker only supplies the backup's location, so the data does not
 * pass through Temporal.
 */
export async function downloadBackup(cluster: string, id: string, flags: { readonly filename?: string }): Promise<void> {
  const backup = requireBackupId(id, cluster);
  const file = flags.filename ?? `${backup}.slipway-backup`;
  if (existsSync(file)) {
    throw new UsageError({ what: `${file} already exists`, unchanged: 'nothing was downloaded', next: ['name another file with -f'] });
  }
  await keepOutOfGit(file);
  const location = await withTemporal(async (session) => {
    const answer = await askSealed(session, {
      type: 'locateBackup',
      idPrefix: `${clusterWorkflowId(cluster)}/download-backup`,
      context: 'backup-location',
      input: (recipient) => ({ cluster, id: backup, recipient }),
    });
    return locationSchema.parse(JSON.parse(answer));
  });
  await fetchWhole(location, file);
  writeStory(`wrote ${file} (${formatBytes(location.bytes)}, mode 0600); you need the exported backup key to decrypt it`);
}

async function fetchWhole(location: BackupLocation, path: string): Promise<void> {
  const temporary = `${path}.${process.pid}.tmp`;
  let received = 0;
  try {
    const file = await open(temporary, 'wx', 0o600);
    try {
      for await (const chunk of await source(location)) {
        received += chunk.length;
        // Stops the download once it exceeds the backup's known size, because the server might never stop sending.
        if (received > location.bytes) break;
        await file.writeFile(chunk);
      }
      await file.sync();
    } finally {
      await file.close();
    }
    if (received !== location.bytes) {
      throw new BackupUnusableError({
        what: `the download has ${received > location.bytes ? 'more than' : `only ${received} of`} the backup's ${location.bytes} bytes`,
        unchanged: `${path} was not written`,
        next: ['run the command again'],
      });
    }
    await rename(temporary, path);
  } finally {
    await rm(temporary, { force: true });
  }
}

async function source(location: BackupLocation): Promise<AsyncIterable<Uint8Array>> {
  if (location.kind === 'file') {
    const moved = findMoved(localHome());
    if (moved !== undefined) {
      const output = new PassThrough();
      runThere(moved, 'reading the backup', `cat ${shellWord(location.path)}`, { output }).catch((error: Error) => output.destroy(error));
      return output;
    }
    if (existsSync(location.path)) return createReadStream(location.path);
    throw new BackupDestinationError({
      what: `the backup is in ${location.path} on the worker's host, which this host cannot read`,
      unchanged: 'nothing was downloaded',
      next: ["copy that file from the worker's host"],
    });
  }
  const answer = await sendRequest(new URL(location.url), { silenceMs: SILENCE_MS, followsRedirects: true }).catch((error: unknown) => {
    throw downloadFailed(messageOf(error));
  });
  if (answer.statusCode === 200) return answer.body;
  await answer.body.dump();
  throw downloadFailed(`the backup storage answered ${answer.statusCode} ${answer.statusText}`);
}

function downloadFailed(why: string): BackupDestinationError {
  return new BackupDestinationError({ what: `the download failed: ${why}`, unchanged: 'nothing was downloaded' });
}
