import type { ConnectMirror } from '../mirror/mirrors.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import { mirrorGroup } from '../../api/cluster-mirror.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import { onHostQueue } from '../runtime/placement.ts';

export function createMirrorActivities(connect: ConnectMirror) {
  return onHostQueue({
    /** Removes the mirror of a cluster that is released. Returns a failure as a warning, because a broken cluster can be released too. */
    async removeMirror(scope: Parameters<ConnectMirror>[0]): Promise<readonly string[]> {
      try {
        await connect(scope, cancellationSignal())?.remove();
        return [];
      } catch (error) {
        return [
          `the definitions and the admission policy of ${mirrorGroup} stay (${scrub(String(error))}). Delete them, and the finalizers of their Machines`,
        ];
      }
    },
  });
}
