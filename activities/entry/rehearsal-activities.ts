import { revealSecret } from '../store/reveal-secret.ts';
import { settingsOfManifest, type Files } from '../backup-server/server-settings.ts';
import { BackupNotOpenedError, type ServerTools, type ServingDeps, readEverything, serveBackup } from '../backup-server/serve-backup.ts';
import type { DesiredCluster, ExtraArgs } from '../../api/desired-cluster.ts';
import type { ReadBackup } from '../backup/read-backup.ts';
import { runProgram } from '../../config/run-program.mjs';
import type { Rehearsal } from '../../domain/rollout/rehearsal.ts';
import { TemporaryServerError } from '../backup/scratch.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import { createKnownSecretFilter } from '../store/known-secrets.ts';
import { describeUnread } from '../../domain/backup/objects/api-resource.ts';
import { extraArgs } from '../../domain/kubeadm/extra-args.ts';
import { findLastWords } from '../../domain/kubeadm/last-words.ts';
import { takeTurns } from '../runtime/take-turns.ts';
import { writeFlag } from '../../domain/backup/temporary-flags.ts';
import { FinalError } from '../runtime/final-error.ts';
import { onHostQueue } from '../runtime/placement.ts';

type Deps = ServingDeps & Parameters<typeof revealSecret>[0];
type Task = { readonly backup: string; readonly version: string; readonly desired: DesiredCluster };

/** The next version does not start with a cluster's settings and data, or cannot read them. */
class RehearsalFailedError extends FinalError {
  override readonly name = 'RehearsalFailedError';

  constructor({ version, backup }: Task, words: string) {
    super(
      `the rehearsal of ${version} on backup ${backup} has failed: ${words}. No Machine was touched. Correct the manifest or the objects.`,
    );
  }
}

export function createRehearsalActivities(deps: Deps) {
  // A fleet would otherwise start the API servers of a whole wave at once.
  const inTurn = takeTurns();

  const rehearse = async (task: Task): Promise<Rehearsal> => {
    const { backup, version, desired } = task;
    const own = await revealFiles(deps, desired);
    const settingsOf = (read: ReadBackup, files: Files) => settingsOfManifest(desired, read, new Map([...files, ...own]));
    const fail = (words: string): Error => new RehearsalFailedError(task, createKnownSecretFilter([...own.values()])(words));
    try {
      const { objects, unread } = await serveBackup(
        deps,
        { cluster: desired.name, id: backup, instead: { version, settingsOf } },
        async (served) => {
          const { apiServer, etcd } = desired.controlPlane.clusterConfiguration;
          await parseFlags(deps.toolsOf(version), 'etcd', etcd.extraArgs);
          await parseFlags(deps.toolsOf(version), 'kube-apiserver', apiServer.extraArgs);
          return readEverything(served);
        },
      );
      const failed = unread.filter(({ isExpected }) => !isExpected);
      if (failed.length > 0) throw fail(failed.slice(0, 5).map(describeUnread).join('; '));
      return { version, backup, objects, unread: unread.map(describeUnread) };
    } catch (error) {
      if (error instanceof BackupNotOpenedError) return { version, notPossible: error.message };
      throw error instanceof TemporaryServerError ? fail(error.message) : error;
    }
  };

  return onHostQueue({
    /**
     * Starts the etcd and API server of `version` with the manifest's settings on a backup, and reads every object.
     * @throws RehearsalFailedError
     */
    async rehearseUpgrade(task: Task): Promise<Rehearsal> {
      reportProgress({ phase: 'rehearsal', waitingFor: 'the rehearsals of other clusters' });
      return inTurn(cancellationSignal(), () => rehearse(task));
    },
  });
}

async function revealFiles(deps: Deps, { controlPlane }: DesiredCluster): Promise<Files> {
  const files = new Map<string, string>();
  for (const { path, content, append } of controlPlane.bootstrap.files.filter(({ binary }) => binary !== true)) {
    files.set(path, (append ? (files.get(path) ?? '') : '') + (await revealSecret(deps, content)));
  }
  return files;
}

/** Lets a program parse all flags, also those that it must not act on. With --version, it ends before it acts on any. */
async function parseFlags(tools: ServerTools, program: keyof ServerTools, flags: ExtraArgs): Promise<void> {
  const args = [...extraArgs(flags).map(writeFlag), '--version'];
  const { stderr, status, problem } = await runProgram(tools[program], args, { env: {}, signal: cancellationSignal() });
  if (status === undefined) throw new Error(`${program} ${problem}`);
  if (status !== 0) throw new TemporaryServerError(`${program} refuses its arguments: ${findLastWords(stderr)}`);
}
