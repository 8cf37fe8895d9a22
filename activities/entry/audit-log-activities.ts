import { randomUUID } from 'node:crypto';
import { Readable } from 'node:stream';
import { text } from 'node:stream/consumers';
import { seal, SealedBoxError, unseal } from '../../api/secrets/sealed-box.ts';
import { auditLogPrefix, auditPageKey, listSavedAuditLogs, readAuditLogScript, type SavedAuditLog } from '../../domain/backup/audit-log.ts';
import { makeBackupId } from '../../domain/backup/backup-id.ts';
import { auditSavedPath } from '../../domain/kubeadm/paths.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { Machine } from '../../domain/state/machine.ts';
import { AdmissionRefusedError } from '../runtime/request-errors.ts';
import { onHostQueue } from '../runtime/placement.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import type { Services } from '../services/services.ts';
import { lastLines } from '../ssh/last-lines.ts';
import { sshTarget } from '../ssh/ssh-target.ts';

/** Size from which a page is stored. A page must fit into one of Temporal's payloads, because that is how the CLI reads it. */
const PAGE_BYTES = 512 * 1024;

/** Timeout for a Machine's first answer. It is short, because the replacement of a dead control plane waits for it. */
const PATIENCE_MS = 5_000;

type Deps = Pick<Services, 'destination' | 'keys' | 'now'> & { readonly runner: Pick<Services['runner'], 'run' | 'stream'> };
type SaveRequest = { readonly cluster: ClusterIdentity; readonly machine: Machine; readonly paths: readonly string[] };

export function createAuditLogActivities({ destination, keys, now, runner }: Deps) {
  const upload = async ({ cluster, machine, paths }: SaveRequest, signal: AbortSignal): Promise<void> => {
    const id = makeBackupId({ at: now(), random: randomUUID() });
    let [chunks, bytes, index] = [[] as Uint8Array[], 0, 0];
    const storePage = async (isLast: boolean): Promise<void> => {
      const key = auditPageKey({ cluster: cluster.name, machine: machine.name, id, index, isLast });
      const sealed = seal((await keys.ensureCurrent()).publicKey, Buffer.concat(chunks), key);
      [chunks, bytes, index] = [[], 0, index + 1];
      reportProgress({ phase: `audit log of ${machine.name} to ${destination.location}: page ${index}` });
      await destination.put(key, Readable.from([Buffer.from(sealed)]), { signal, onProgress: () => undefined });
    };
    const { exitCode, stderr } = await runner.stream(sshTarget({ cluster, machine }), readAuditLogScript(paths), {
      signal,
      async onChunk(chunk) {
        chunks.push(chunk);
        bytes += chunk.length;
        if (bytes >= PAGE_BYTES) await storePage(false);
      },
    });
    if (exitCode !== 0) throw new Error(`the audit log of Machine ${machine.name} cannot be read: ${lastLines(scrub(stderr), 1)}`);
    if (bytes > 0 || index > 0) await storePage(true);
  };

  return {
    ...onHostQueue({
      /** Saves a control plane's audit log beside the backups, encrypted like them. Only warns if the Machine does not answer. */
      async saveAuditLog(request: SaveRequest): Promise<{ readonly warnings: readonly string[] }> {
        const signal = cancellationSignal();
        const run = (script: string) =>
          runner.run(sshTarget(request), script, {
            signal: AbortSignal.any([signal, AbortSignal.timeout(PATIENCE_MS)]),
            timeoutMs: PATIENCE_MS,
          });
        const answer = await run(`touch ${auditSavedPath}.next`).catch(() => signal.throwIfAborted());
        if (answer === undefined) return { warnings: [`Machine ${request.machine.name} does not answer, so its audit log is not saved`] };
        await upload(request, signal);
        // Cleaning the host deletes the log only if it has no entry from after the upload began.
        await run(`mv ${auditSavedPath}.next ${auditSavedPath}`);
        return { warnings: [] };
      },
    }),

    async listAuditLogs({ cluster }: { readonly cluster: string }): Promise<readonly SavedAuditLog[]> {
      return listSavedAuditLogs((await destination.list(auditLogPrefix(cluster), cancellationSignal())).map(({ key }) => key));
    },

    /** Returns one page of a saved log, encrypted for `recipient`. @throws AdmissionRefusedError */
    async readAuditLogPage({
      page,
      recipient,
    }: {
      readonly page: string;
      readonly recipient: string;
    }): Promise<{ readonly sealed: string }> {
      const isPage = /^audit\.logs(\/\w[\w.-]*){3}$/.test(page);
      const stored = isPage ? await destination.open(page, cancellationSignal()) : undefined;
      const box = stored === undefined ? '' : await text(stored);
      for (const { privateKey } of await keys.list()) {
        try {
          return { sealed: seal(recipient, unseal(privateKey, box, page), 'audit-log') };
        } catch (error) {
          if (!(error instanceof SealedBoxError)) throw error;
        }
      }
      throw new AdmissionRefusedError(
        `${page} in ${destination.location} is missing or damaged, or needs another installation's backup key`,
      );
    },
  };
}
