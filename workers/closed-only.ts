import type { Context } from '@temporalio/activity';
import type { ActivityInboundCallsInterceptor } from '@temporalio/worker';
import { FinalError } from '../activities/runtime/final-error.ts';
import { isOverSsh } from '../activities/runtime/placement.ts';
import type { Store } from '../activities/seams/store.ts';
import type { composeActivities } from './dependencies.ts';

type Activities = Awaited<ReturnType<typeof composeActivities>>['control'];
type Deps = { readonly isOpenUnasked: () => boolean; readonly store: Pick<Store, 'list'> };
type Rule<Input> = (input: Input, store: Deps['store']) => boolean | Promise<boolean>;

/** The activities that bring an installation a host, a pool, a cluster on them, or another installation's key for backups. */
const bringsHosts: Readonly<Record<string, Rule<never>>> = {
  addHost: () => true,
  savePools: ({ dryRun }) => !dryRun,
  saveProbes: ({ dryRun }) => !dryRun,
  makeTrialMachine: () => true,
  admitCluster: ({ desired }) => isOverSsh(desired),
  takeOverKubeadmCluster: () => true,
  checkBackup: ({ key }) => key !== undefined,
  checkSource: ({ key }) => key !== undefined,
  seedCluster: () => true,
  seedRunningCluster: () => true,
  seedNewCluster: async (_input, store) => (await store.list('hosts/')).length + (await store.list('pools/')).length > 0,
} satisfies { readonly [Name in keyof Activities]?: Rule<Parameters<Activities[Name]>[0]> };

class InstallationOpenError extends FinalError {
  override readonly name = 'InstallationOpenError';
}

/**
 * Refuses the activities in `bringsHosts` while the installation is open without its owner's choice. Every client's request passes
 * here. The CLI answers the refusal by closing the installation.
 */
export function closedOnly(
  { info }: { readonly info: Pick<Context['info'], 'activityType'> },
  deps: Deps,
): ActivityInboundCallsInterceptor {
  const rule = bringsHosts[info.activityType];
  return {
    async execute(input, next) {
      if (rule !== undefined && deps.isOpenUnasked() && (await Reflect.apply(rule, undefined, [input.args[0], deps.store])) === true) {
        throw new InstallationOpenError(
          'this installation is open to every user of its computer, so it takes no host, pool or cluster on them. Its owner closes it with: slipway up',
        );
      }
      return next(input);
    },
  };
}
