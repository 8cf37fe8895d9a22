import type { Command } from 'commander';
import { fetchCluster } from '../../client/temporal/clusters.ts';
import { currentOperation } from '../../domain/state/cluster-state.ts';
import { parseNameOrResource, clusterOfOperation } from '../arguments/resources.ts';
import { durationArgument } from '../flags.ts';
import { runFollowed } from '../follow/run-followed.ts';
import { writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';

export function register(command: Command): void {
  command
    .description(
      "Follows a cluster's newest operation until it ends or is Blocked: its steps, what each waits for, and for how long.\n" +
        'Ctrl-C stops the watch, not the operation.',
    )
    .argument('<cluster...>', 'cluster NAME, cluster/NAME or NAME; or operation ID to choose one of several operations; or fleet NAME')
    .option('--timeout <duration>', 'stop following after this long ("90s", "10m")', durationArgument)
    .action(async (args: readonly string[], { timeout: timeoutMs }: { readonly timeout?: number }) => {
      const { kind, name } = parseNameOrResource(args, ['cluster', 'operation', 'fleet']);
      if (kind === 'fleet') return (await import('../fleet/steer-fleet.ts')).watchFleet(name, timeoutMs);
      await withTemporal(async (session) => {
        if (kind === 'operation') return runFollowed(session, { cluster: clusterOfOperation(name), operationId: name, timeoutMs });
        const operation = currentOperation(await fetchCluster(session, name));
        if (operation === undefined) return writeStory(`cluster ${name} has had no operation yet`);
        return runFollowed(session, { cluster: name, operationId: operation.id, timeoutMs });
      });
    });
}
