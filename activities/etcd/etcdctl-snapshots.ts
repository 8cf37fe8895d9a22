import { deliveredSnapshotPath, restoreFolder } from '../../domain/kubeadm/restore-data.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import type { CommandResult, CommandRunner } from '../seams/command-runner.ts';
import type { EtcdSnapshots } from '../seams/etcd-snapshots.ts';
import { lastLines } from '../ssh/last-lines.ts';
import { SnapshotFailedError } from './errors.ts';
import { parseSnapshotFacts, parseMemberState } from './snapshot-facts.ts';
import { discardSnapshotScript, snapshotFolder, snapshotOperation, takeSnapshotScript, inspectMemberScript } from './snapshot-script.ts';

type Announced = { readonly id: string; readonly sha256: string };

/** Timeout for a snapshot: one hour, enough for the largest reasonable etcd on a very slow disk. */
const takeTimeoutSeconds = 3600;
const inspectTimeoutMs = 20_000;
const discardTimeoutMs = 30_000;
/** Timeout for computing the checksum of a large file. */
const checkTimeoutMs = 120_000;

/**
 * Takes snapshots with etcdctl on a control-plane Machine. The command runs as a systemd unit, so it continues if the
 * connection or the worker fails.
 */
export function createEtcdctlSnapshots(runner: CommandRunner): EtcdSnapshots {
  return {
    async inspect(via, { signal, reachWithinMs }) {
      await runner.run(via, 'true', { signal, timeoutMs: reachWithinMs });
      const result = await runner.run(via, inspectMemberScript, { signal, timeoutMs: inspectTimeoutMs });
      requireSuccess(result, `etcd on Machine ${via.machine} cannot be inspected`);
      return parseMemberState(result.stdout);
    },
    async take(via, { attempt, ...request }, options) {
      const command = {
        operation: snapshotOperation(request.id),
        generation: attempt * 1000,
        script: takeSnapshotScript(request),
        timeoutSeconds: takeTimeoutSeconds,
      };
      const result = await runner.runDurable(via, command, options);
      const said = lastLines(scrub(`${result.stdout}\n${result.stderr}`), 6);
      if (result.exitCode !== 0) {
        throw new SnapshotFailedError(
          `the snapshot on Machine ${via.machine} failed with exit code ${result.exitCode}: ${said} Earlier backups are unharmed.`,
        );
      }
      const taken = parseSnapshotFacts(result.stdout, via.machine);
      if (taken === undefined) {
        throw new SnapshotFailedError(
          `the snapshot on Machine ${via.machine} was taken, but its size and hash could not be read: ${said} Earlier backups are unharmed.`,
        );
      }
      return taken;
    },
    async read(via, { id, part }, options) {
      const result = await runner.stream(via, `cat ${snapshotFolder(id)}/${part}`, options);
      requireSuccess(result, `${part} cannot be read on Machine ${via.machine}`, ' Earlier backups are unharmed.');
    },
    async deliver(to, { id, bytes, sha256, content }, signal) {
      const there = await runner.run(to, isDeliveredScript({ id, sha256 }), { signal, timeoutMs: checkTimeoutMs });
      if (there.exitCode === 0) return;
      const result = await runner.send(to, receiveSnapshotScript({ id, bytes, sha256 }), { signal, input: content() });
      requireSuccess(result, `the snapshot of backup ${id} did not arrive on Machine ${to.machine}`, ' The backup is unharmed.');
    },
    async discard(via, { id }, signal) {
      const result = await runner.run(via, discardSnapshotScript(id), { signal, timeoutMs: discardTimeoutMs });
      requireSuccess(result, `the backup's temporary files on Machine ${via.machine} cannot be removed`);
    },
  };
}

function requireSuccess({ exitCode, stderr }: Omit<CommandResult, 'stdout'>, failure: string, consequence = ''): void {
  if (exitCode !== 0) throw new SnapshotFailedError(`${failure}: ${lastLines(scrub(stderr), 3)}${consequence}`);
}

/** Returns a script that succeeds if the complete snapshot is on the Machine. */
function isDeliveredScript({ id, sha256 }: Announced): string {
  const path = deliveredSnapshotPath(id);
  return `[ -e ${path} ] && echo '${sha256}  ${path}' | sha256sum --check --status`;
}

/** Returns a script that saves an etcd snapshot from standard input. The file only gets its final name if its checksum is right. */
function receiveSnapshotScript({ id, bytes, sha256 }: Announced & { readonly bytes: number }): string {
  const path = deliveredSnapshotPath(id);
  return `set -eu
umask 077
mkdir -p ${restoreFolder}/${id}
chmod 0700 ${restoreFolder} ${restoreFolder}/${id}
head -c ${bytes} >${path}.new
echo '${sha256}  ${path}.new' | sha256sum --check --status || { echo 'what came is not what was announced' >&2; exit 1; }
mv ${path}.new ${path}
`;
}
