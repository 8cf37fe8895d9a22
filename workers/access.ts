import { randomBytes } from 'node:crypto';
import type { Client } from '@temporalio/client';
import { createRevocationMarks } from '../activities/backup/revocation-marks.ts';
import { currentWorkflow } from '../activities/runtime/progress.ts';
import type { Store } from '../activities/seams/store.ts';
import type { Services } from '../activities/services/services.ts';
import { createGrantHistory } from '../activities/store/grant-history.ts';
import { createIssuedKubeconfigs } from '../activities/store/issued-kubeconfigs.ts';
import { revealSecret } from '../activities/store/reveal-secret.ts';
import { findStarter } from '../activities/temporal/lookups.ts';
import { readRemovedUsers } from '../config/removed-users.mjs';
import { slipwayHome } from '../config/tool-paths.mjs';
import { findRevocation, tenantsOf } from '../domain/access/issued-kubeconfig.ts';
import { backupAfterRevocation } from '../domain/backup/after-revocation.ts';
import { stateOf } from '../stored/cluster-record.ts';
import type { BackupInput } from '../workflows/contracts/backup-contracts.ts';
import { controlTaskQueue, workflowTypes } from '../workflows/contracts/contracts.ts';
import { clusterWorkflowId } from '../workflows/contracts/messages.ts';
import { clusterNameKey } from '../workflows/contracts/search-attributes.ts';

type Deps = Pick<Services, 'records' | 'secrets' | 'box' | 'destination' | 'now'> & { readonly client: Client; readonly store: Store };

/** Creates the services with which a worker issues kubeconfigs and ends access. */
export function composeAccess(deps: Deps): Pick<Services, 'kubeconfigs' | 'grantHistory' | 'marks' | 'findRequester' | 'backUpRevocation'> {
  const { client, records } = deps;
  const grantHistory = createGrantHistory({ records, reveal: (value) => revealSecret(deps, value) });
  return {
    grantHistory,
    kubeconfigs: createIssuedKubeconfigs(deps.store, async (uid, issued) =>
      findRevocation(issued, readRemovedUsers(slipwayHome()), tenantsOf(issued).length === 0 ? [] : await grantHistory(uid)),
    ),
    marks: createRevocationMarks(deps.destination, deps.now),
    findRequester: () => findStarter(client, currentWorkflow()),
    async backUpRevocation(uid) {
      const state = await records.load(uid).then((record) => record && stateOf(record));
      const origin = state && backupAfterRevocation(state);
      if (state === undefined || origin === undefined) return;
      const { name } = state.identity;
      const input: BackupInput = { cluster: name, uid, origin, actor: 'slipway', reason: 'after access was revoked' };
      await client.workflow.start(workflowTypes.backup, {
        // A backup that is under way may have its snapshot already.
        workflowId: `${clusterWorkflowId(name)}/backup/revocation-${randomBytes(4).toString('hex')}`,
        taskQueue: controlTaskQueue,
        args: [input],
        typedSearchAttributes: [{ key: clusterNameKey, value: name }],
        staticSummary: `${name}: backup ${input.reason}`,
        workflowExecutionTimeout: '24 hours',
      });
    },
  };
}
