import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { keyFolder, prepareKeyFile } from '../../client/backup/key-folder.ts';
import { fetchBackupReport } from '../../client/backup/request.ts';
import { CliError, onlyFor } from '../../client/errors.ts';
import { localHome, type LocalHome } from '../../client/local/home.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { needsBackups } from '../../domain/backup/wanted-schedule.ts';
import { writeKeys } from '../backup/keys.ts';
import { mustClose } from '../local/close-first.ts';
import { findServiceObstacle, installService } from '../service/control-service.ts';
import { isInstalled, serviceManager } from '../service/service-manager.ts';
import { writeWarning } from '../terminal.ts';

/** What a new cluster changes on this computer. `changes` belong in the plan that the user confirms. */
export type Settling = { readonly changes: readonly string[]; readonly carryOut: () => Promise<void> };

const nothing: Settling = { changes: [], carryOut: async () => undefined };

/**
 * Plans what the backups of new clusters on hosts or in a cloud depend on: that the owner has their key, and that Slipway runs at boot. Only
 * the first such cluster installs the service, so that an owner who has removed it does not get it back.
 */
export async function planSettling(session: TemporalSession, coming: readonly DesiredCluster[]): Promise<Settling> {
  if (!coming.some(needsBackups)) return nothing;
  const { clusters, isKeyExported } = await fetchBackupReport(session);
  return settling(session, { isFirst: clusters === 0, isKeyExported });
}

/** Settles the same after an adoption or a recovery has brought a cluster, whose provider the command did not know beforehand. */
export async function settleAfterwards(session: TemporalSession): Promise<void> {
  const settle = async (): Promise<void> => {
    const { clusters, isKeyExported } = await fetchBackupReport(session);
    if (clusters > 0) await settling(session, { isFirst: clusters === 1, isKeyExported }).carryOut();
  };
  await settle().catch(onlyFor(CliError, ({ message }) => writeWarning(`${message}. To see what is unsettled: slipway status`)));
}

function settling(session: TemporalSession, { isFirst, isKeyExported }: Readonly<Record<'isFirst' | 'isKeyExported', boolean>>): Settling {
  const home = localHome();
  const wantsService = isFirst && !isInstalled(home) && session.target.origin !== 'moved';
  const obstacle = wantsService ? findServiceObstacle(home) : undefined;
  const installs = wantsService && obstacle === undefined;
  return {
    changes: [
      ...(mustClose(session) ? ['this installation is closed, so that only you can command it'] : []),
      ...(isKeyExported
        ? []
        : [`the backup key is written to ${keyFolder(home)}; move it to another computer, because no backup opens without it`]),
      ...(installs ? [`Slipway becomes a service that ${serviceManager.name} starts ${serviceManager.starts}, so that backups go on`] : []),
    ],
    async carryOut() {
      await session.closeInstallation?.();
      if (!isKeyExported) await writeKeys(session, prepareKeyFile(home));
      if (installs) await tryService(home);
      else if (obstacle !== undefined) writeWarning(`no service is installed, because ${obstacle}`);
    },
  };
}

/** Goes on without a service, because the cluster and its backups work until the next reboot, and `status` keeps saying so. */
async function tryService(home: LocalHome): Promise<void> {
  await installService(home, process.env, { keepsProcesses: true }).catch(
    onlyFor(CliError, ({ message }) =>
      writeWarning(`backups may end at the next reboot, because ${message}. To see the remedy: slipway up --service`),
    ),
  );
}
