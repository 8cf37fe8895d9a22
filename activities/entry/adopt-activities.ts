import { withProtection } from '../../api/annotations.ts';
import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { abilitiesOf } from '../../api/provider-abilities.ts';
import {
  asNode,
  decideRunningAdoption,
  leftNodes,
  ownerNameOf,
  roleOf,
  type RunningAdoption,
  type RunningCluster,
} from '../../domain/adopt/adopt-running.ts';
import { withMarkedTemplates, withPools } from '../../domain/adopt/moved-on.ts';
import { migrateMark } from '../../stored/migrate-mark.ts';
import type { AdoptableCluster } from '../../domain/recovery/adopt.ts';
import { countersAfterLoss, withUnfinished, type LostCluster } from '../../domain/recovery/lost-cluster.ts';
import { keepKeys } from '../../domain/rollout/keep-keys.ts';
import { controlPlanesOf } from '../../domain/state/machine.ts';
import { userSettingsOf } from '../../domain/state/standing.ts';
import type { ClusterMarks } from '../continuation/cluster-marks.ts';
import type { HostDeps } from '../hosts/inventory.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { areMost, compareKeys } from '../keys/has-other-keys.ts';
import { findMachines } from '../recovery/find-machines.ts';
import { AdmissionRefusedError } from '../runtime/request-errors.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import type { Services } from '../services/services.ts';
import type { ClusterScope } from '../seams/cluster-scope.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import type { ClusterRecord } from '../../stored/cluster-record.ts';
import { SecretNotFoundError } from '../store/errors.ts';
import { adoptRunning } from '../adopt/adopt-running.ts';
import { requireRotatedKeys } from '../adopt/require-keys.ts';
import { toNamedCluster, withRoutes } from '../runtime/placement.ts';

/** Finds what is left of a cluster whose record has only a part of its state: its machines and Nodes. Reads only. */
export async function findAdoptable(
  { host, provider, workload }: Services,
  record: ClusterRecord,
  signal: AbortSignal,
): Promise<AdoptableCluster> {
  const { identity, allocation, desired, revision, version, createdAt, standing } = record;
  const machines = await provider.machines.list(identity, signal);
  const access = allocation && apiAccess({ cluster: identity, allocation });
  const answers = access !== undefined && (await workload.isReady(access, signal));
  const nodes = answers ? await workload.listNodes(access, signal) : [];
  return {
    identity,
    host: allocation?.host ?? host,
    desired,
    revision,
    version,
    createdAt,
    ...defined({ allocation, standing }),
    machines: record.machines,
    // If the API server does not answer, the load balancer may be stopped too. After the adoption, the cluster workflow then creates or
    // starts the network and load balancer as needed.
    infrastructurePresent: answers,
    provisioned: machines.filter((machine) => machine.state === 'running').map((machine) => machine.machine),
    nodes: nodes.map((node) => node.name),
  };
}

const source = 'the store';

export function createAdoptActivities(deps: Services & HostDeps, marks: ClusterMarks) {
  const { records, secrets, workload, maintenance, now } = deps;

  const readRecord = async (name: string) => {
    const record = await records.findByName(name);
    const hasKeys = await secrets.loadPki(record?.identity.uid ?? 'none').then(
      () => true,
      (error: unknown) => (error instanceof SecretNotFoundError ? false : Promise.reject(error)),
    );
    if (record?.allocation !== undefined && hasKeys) return { ...record, allocation: record.allocation };
    throw new AdmissionRefusedError(
      `the store was copied before cluster ${name} had its keys. Put a newer copy back, or take the keys from a backup: slipway adopt cluster/${name} --key FILE`,
    );
  };

  /** Goes by the cluster's mark. Without one that names keys, as when the API refuses a former authority, asks the control planes. */
  const lacksKeys = async (scope: ClusterScope, desired: DesiredCluster, signal: AbortSignal): Promise<boolean> => {
    const { cluster, allocation } = scope;
    const [{ mark }, own] = await Promise.all([marks.read(scope), secrets.loadKeyRing(cluster.uid)]);
    if (mark?.keys !== undefined) return mark.keys.ring > own.changedAt;
    if (!abilitiesOf(desired.controlPlane.infrastructure).hasShell) return false;
    const controlPlanes = controlPlanesOf(await findMachines(deps, { identity: cluster, allocation }, signal));
    const verdicts = await compareKeys(
      deps,
      cluster,
      controlPlanes.map((machine) => sshTarget({ cluster, machine })),
    );
    return areMost(verdicts, 'differs', 'refuses');
  };

  const activities = {
    /**
     * Reads the present Machines, versions and replicas of a cluster that has moved on, and updates its claims of addresses and hosts. Its
     * only change in the cluster is to delete the Nodes that `leftNodes` returns.
     * @throws AdmissionRefusedError
     */
    async findMovedCluster({ name, leavesUnknown }: { readonly name: string; readonly leavesUnknown: boolean }): Promise<RunningCluster> {
      const signal = cancellationSignal();
      const { identity: cluster, allocation, standing = {}, ...record } = await readRecord(name);
      const keys = await requireRotatedKeys(
        deps,
        { cluster, lacksKeys: () => lacksKeys({ cluster, allocation }, record.desired, signal) },
        signal,
      );
      const access = apiAccess({ cluster, allocation });
      const [{ mark }, answers] = await Promise.all([marks.read({ cluster, allocation }), workload.isReady(access, signal)]);
      const found = await findMachines(deps, { identity: cluster, allocation }, signal);
      const nodes = answers ? await workload.readNodes(access, signal) : found.map(asNode);
      for (const left of leftNodes(nodes, { ...record, found })) await maintenance.deleteNode(access, left, signal);
      const pools = [...nodes, ...found.map(asNode)].flatMap((node) => (roleOf(node) === 'worker' ? (ownerNameOf(node) ?? []) : []));
      // A value that a command had set is outdated too, and must not stand against the newest manifest.
      const { overrides: _overrides, ...sayings } = userSettingsOf(standing);
      const lost: LostCluster = {
        identity: cluster,
        host: allocation.host,
        allocation,
        createdAt: record.createdAt,
        desired: withPools(
          { ...keepKeys(record.desired, keys.numbers), ...(mark?.isProtected && { metadata: withProtection(record.desired.metadata) }) },
          pools,
        ),
        revision: Math.max(record.revision, mark?.revision ?? 0),
        ...countersAfterLoss({ ...record, version: Math.max(record.version, mark?.version ?? 0) }, now()),
        machines: record.machines,
        sayings: { ...sayings, ...defined({ keys: keys.state }) },
        found,
      };
      const createdAt = Math.max(record.createdAt, ...record.machines.map((machine) => machine.createdAt));
      const { desired, machines, keptAside, reasons } = answers
        ? await adoptRunning(deps, { lost, backupAt: createdAt, leavesUnknown, source, signal })
        : fromMachines(lost, createdAt);
      const named = new Set([...nodes, ...machines].map((each) => each.name));
      const unfinished = (await findMachines(deps, lost, signal)).filter((machine) => !named.has(machine.name));
      const marked = withMarkedTemplates(machines, mark && migrateMark(mark, { desired, machines }));
      const all = withUnfinished({ ...lost, desired, machines: marked }, unfinished, now());
      const changes = [
        ...keys.reasons,
        ...reasons,
        ...unfinished.map((machine) => `Machine ${machine.name} has no Node, and will be removed`),
      ];
      return { ...lost, desired, machines: all, keptAside, changes };
    },
  };
  return withRoutes(activities, { findMovedCluster: toNamedCluster });
}

/** Takes the provider's machines for the Nodes of a cluster whose API does not answer, so that a restart or a recovery knows them all. */
function fromMachines(lost: LostCluster, createdAt: number): RunningAdoption {
  const adoption = decideRunningAdoption({ backup: { ...lost, createdAt }, nodes: lost.found.map(asNode), leavesUnknown: false, source });
  if (adoption.action === 'adopt') return adoption;
  return { ...lost, action: 'adopt', keptAside: [], reasons: ['its API does not answer, and none of its control planes is found'] };
}
