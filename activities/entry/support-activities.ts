import { gzipSync } from 'node:zlib';
import { defined } from '../../api/defined.ts';
import { abilitiesOf } from '../../api/provider-abilities.ts';
import { seal } from '../../api/secrets/sealed-box.ts';
import type { SupportAnswer, SupportPart } from '../../domain/status/support.ts';
import type { ClusterTables } from '../kubernetes/cluster-tables.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import { ClusterNotFoundError } from '../runtime/request-errors.ts';
import type { CommandRunner } from '../seams/command-runner.ts';
import type { EtcdMembers } from '../seams/etcd-members.ts';
import type { ClusterRecord } from '../../stored/cluster-record.ts';
import type { ClusterRecords } from '../store/cluster-records.ts';
import type { ClusterSecrets } from '../store/cluster-secrets.ts';
import { createCleaner, listKnownSecrets } from '../support/clean-text.ts';
import { collectKubernetes, collectMembers, collectState, type Observe } from '../support/collect-cluster.ts';
import { collectHistories } from '../support/collect-histories.ts';
import { collectMachine } from '../support/collect-machine.ts';
import { createFindings, type Findings } from '../support/findings.ts';
import type { WorkflowHistories } from '../temporal/workflow-histories.ts';
import { toNamedCluster, withRoutes } from '../runtime/placement.ts';

/**
 * Activities that each collect one part of a support bundle, and list what they cannot collect instead of failing. Results are encrypted
 * for the CLI, because not every Temporal user may see the logs.
 */
export function createSupportActivities(deps: {
  readonly records: ClusterRecords;
  readonly secrets: ClusterSecrets;
  readonly runner: Pick<CommandRunner, 'run'>;
  readonly members: Pick<EtcdMembers, 'list'>;
  readonly tables: ClusterTables;
  readonly histories: WorkflowHistories;
  readonly observe: Observe;
}) {
  const { records } = deps;

  const collect = async (record: ClusterRecord, part: Exclude<SupportPart, { kind: 'histories' }>, found: Findings): Promise<void> => {
    const signal = cancellationSignal();
    const { hasApi, hasShell } = abilitiesOf(record.desired.controlPlane.infrastructure);
    switch (part.kind) {
      case 'store':
        found.json('store/record.json', record);
        return found.attemptJson('store/journal.json', () => records.readJournal(record.identity.uid));
      case 'state':
        return collectState(record, deps, found);
      case 'kubernetes':
        return hasApi ? collectKubernetes(record, { ...deps, signal }, found) : undefined;
      case 'etcd':
        return collectMembers(record, { ...deps, signal }, found);
      case 'machine': {
        if (!hasShell) return undefined;
        const machine = record.machines.find(({ name }) => name === part.machine);
        if (machine === undefined) return found.missing(`machines/${part.machine}/`, 'the store has no such Machine');
        return collectMachine({ cluster: record.identity, machine, runner: deps.runner, signal, found });
      }
    }
  };

  const activities = {
    async collectSupport(request: { name: string; part: SupportPart; recipient: string }): Promise<{ sealed: string }> {
      const { name, part, recipient } = request;
      const newest = (await records.listByName(name))[0];
      const record = newest === undefined ? undefined : await records.load(newest.uid);
      if (record === undefined) throw new ClusterNotFoundError(`the store has no record of cluster ${name}`);
      const found = createFindings(createCleaner(await listKnownSecrets(deps.secrets, record.identity.uid)));
      let next: number | undefined;
      if (part.kind === 'histories') {
        next = await collectHistories({ ...part, cluster: record.identity.name, histories: deps.histories, found });
      } else await collect(record, part, found);
      const answer: SupportAnswer = {
        uid: record.identity.uid,
        ...defined({ deletedAt: record.deletedAt }),
        machines: record.deletedAt === undefined ? record.machines.map((machine) => machine.name) : [],
        files: found.files,
        missing: found.missed,
        ...defined({ next }),
      };
      return { sealed: seal(recipient, gzipSync(JSON.stringify(answer)), 'support') };
    },
  };
  return withRoutes(activities, {
    collectSupport: (request, router) =>
      ['kubernetes', 'etcd', 'machine'].includes(request.part.kind) ? toNamedCluster(request, router) : router.runOn(undefined),
  });
}
