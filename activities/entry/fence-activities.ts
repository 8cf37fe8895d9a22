import { setTimeout as sleep } from 'node:timers/promises';
import { defined } from '../../api/defined.ts';
import { nameOf } from '../../domain/drain/decide-drain.ts';
import { decideCut, whyHandsOff } from '../../domain/fencing/cut-power.ts';
import { decideFence, type FenceDecision, type FenceFacts, type HostSigns } from '../../domain/fencing/decide-fence.ts';
import { isFenced, type NodeLease } from '../../domain/fencing/node-lease.ts';
import { mustRunOnce } from '../../domain/fencing/single-pods.ts';
import { isShuttingDown } from '../../domain/node/cordon.ts';
import { whyNoPowerCycle } from '../../domain/remediation/restart-safety.ts';
import { existingMachines } from '../../domain/state/breakfix.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { FenceReport } from '../../domain/state/fence.ts';
import { claimsOf } from '../../domain/state/machine-data.ts';
import { isStaying, joinedControlPlanes } from '../../domain/state/machine.ts';
import { stateOf } from '../../stored/cluster-record.ts';
import { HostPowerError } from '../hosts/errors.ts';
import { apiAccess } from '../kubernetes/api-access.ts';
import { deleteAtOnce, markDeleted, releaseNode } from '../kubernetes/lost-pods.ts';
import { shareReads } from '../kubernetes/read-data.ts';
import { onHostQueue } from '../runtime/placement.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import type { FenceTask, MachineTask } from '../seams/cluster-scope.ts';
import type { Services } from '../services/services.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { createObserver } from '../watch/observer.ts';

export type { FenceTask };

/** Milliseconds between two looks: short while a proof can still arrive by itself. */
const pauseMs = { first: 2_000, later: 10_000 } as const;
const firstLooksMs = 3 * 60_000;
/** Milliseconds after which a cut that has failed is tried again. */
const cutAgainMs = 2 * 60_000;

const keyOf = (lease: NodeLease): string => `${lease.node} ${lease.renewedAt}`;

/** Activities that get proof that a silent Machine's host has stopped its Pods, and only then let them start elsewhere (ADR 60). */
export function createFenceActivities(
  { provider: { machines }, maintenance, workload, members, records, now }: Services,
  tell: (cluster: string, report: FenceReport) => Promise<void>,
) {
  const readData = shareReads(workload);
  const observe = createObserver({ now, patienceMs: 8_000 });

  /** Reads the Machine from the store at each look, because a person may pause the cluster or vouch at any time. */
  const load = async ({ machine: name, ...scope }: FenceTask) => {
    const record = await records.load(scope.cluster.uid);
    const state = record?.deletedAt === undefined && record !== undefined ? stateOf(record) : undefined;
    const machine = state && existingMachines(state).find((each) => each.name === name);
    if (state?.allocation === undefined || state.phase === 'Deleting' || state.movedOn !== undefined) return undefined;
    return machine && { state, task: { cluster: scope.cluster, allocation: state.allocation, machine } };
  };

  const readNode = async (task: MachineTask) =>
    (await workload.readNodes(apiAccess(task), cancellationSignal())).find(({ name }) => name === task.machine.name);

  const listSinglePods = async (task: MachineTask, signal: AbortSignal) =>
    (await maintenance.listPods(apiAccess(task), task.machine.name, signal)).filter(mustRunOnce);

  const readLease = async (task: MachineTask, signal: AbortSignal): Promise<NodeLease | undefined> =>
    (await maintenance.listLeases(apiAccess(task), task.machine.name, signal))[0];

  const listLeases = (task: MachineTask) => maintenance.listLeases(apiAccess(task), undefined, cancellationSignal());

  const giveOrders = async (state: ClusterState, task: MachineTask, lease: NodeLease): Promise<FenceFacts['witnesses']> => {
    const whyNot = lease.witnesses === undefined ? 'its host does not fence itself' : whyHandsOff(state, task.machine);
    if (whyNot !== undefined) return { whyNot };
    const give = async (witness: string) =>
      (await machines.giveOrder?.({ ...task, witness, lease }, cancellationSignal())) ?? { problem: `${witness} takes no order` };
    return Promise.all([...new Set(lease.witnesses)].map(give));
  };

  /** Returns why etcd needs this Machine. Its member may still vote, although its kubelet and SSH are silent. */
  const whyEtcdNeedsIt = async (state: ClusterState, { cluster, machine }: MachineTask): Promise<string | undefined> => {
    if (machine.role !== 'control-plane') return undefined;
    const others = joinedControlPlanes(state.machines).filter(({ name }) => name !== machine.name);
    const etcd = await observe((signal) =>
      Promise.any(others.map((other) => members.observe(sshTarget({ cluster, machine: other }), signal))),
    );
    return whyNoPowerCycle(machine, etcd)[0];
  };

  type Look = {
    readonly onlyPower?: true;
    readonly cut: (state: ClusterState, task: MachineTask, host: HostSigns) => Promise<FenceFacts['cut']>;
  };

  /** Returns undefined if the API does not answer, and so cannot say whether the Lease is renewed. */
  const look = async (request: FenceTask, { onlyPower, cut }: Look): Promise<FenceDecision | undefined> => {
    const found = await load(request);
    if (found === undefined) return { action: 'none', reasons: ['Slipway no longer manages the Machine'] };
    const { state, task } = found;
    const before = await observe((signal) => Promise.all([readLease(task, signal), listSinglePods(task, signal)]));
    if (!before.known) return undefined;
    const [lease, pods] = before.value;
    if (lease === undefined || lease.renewedAt !== request.renewedAt) return { action: 'none', reasons: ['its kubelet is back'] };
    const host = (await machines.lookAtHost?.({ ...task, ...defined({ onlyPower }) }, cancellationSignal())) ?? { ssh: 'unknown' };
    const isPaused = state.paused !== undefined;
    const isOpen = !isPaused && pods.length > 0 && host.ssh !== 'answers' && host.power !== 'off' && host.power !== 'gone';
    const witnesses = isOpen ? await giveOrders(state, task, lease) : [];
    // The witnesses' time counts only if the host has not reached the API until its end.
    const after = await observe((signal) => readLease(task, signal));
    if (!after.known || after.value?.version !== lease.version) return undefined;
    const { vouchedBy } = state.fences?.find((fence) => fence.machine === request.machine && fence.renewedAt === lease.renewedAt) ?? {};
    return decideFence({ pods: pods.map(nameOf), host, isPaused, witnesses, cut: await cut(state, task, host), ...defined({ vouchedBy }) });
  };

  return onHostQueue({
    /**
     * Polls `decideFence` until it says to free the Pods, cut the power, or do nothing. Each round may call `giveOrder` for the witnesses.
     * @param request `cutFailure` says why the last attempt to cut the power has failed
     */
    async awaitProof(request: FenceTask & { readonly cutFailure?: string }): Promise<FenceDecision> {
      const { cluster, machine, renewedAt, cutFailure } = request;
      if (renewedAt === undefined) return { action: 'none', reasons: ['its kubelet is back'] };
      const startedAt = now();
      /** Since when the API has answered and the host has not, and the Leases at that time. */
      let silence: { readonly since: number; readonly leases: ReadonlySet<string> } | undefined;
      let told: string | undefined;

      const cut: Look['cut'] = async (state, task, { ssh, power }) => {
        if (cutFailure !== undefined && now() - startedAt < cutAgainMs) return { whyNot: cutFailure };
        if (ssh !== 'silent') silence = undefined;
        if (ssh !== 'silent' || power !== 'on') return { inMs: Infinity };
        const { since, leases } = (silence ??= { since: now(), leases: new Set((await listLeases(task)).map(keyOf)) });
        const seen = { silentMs: now() - since, silent: [], isRebooting: false };
        const early = decideCut(state, task.machine, seen, now());
        if (!('inMs' in early) || early.inMs > 0) return early;
        const silent = (await listLeases(task)).filter((lease) => leases.has(keyOf(lease))).map(({ node }) => node);
        const due = decideCut(state, task.machine, { ...seen, silent, isRebooting: isShuttingDown(await readNode(task)) }, now());
        const whyNot = 'inMs' in due && due.inMs <= 0 ? await whyEtcdNeedsIt(state, task) : undefined;
        return whyNot === undefined ? due : { whyNot };
      };

      for (;;) {
        const decision = await look(request, { cut });
        if (decision === undefined) silence = undefined;
        else {
          const { action, reasons } = decision;
          if (action === 'none' || action === 'free' || action === 'cut power') return decision;
          reportProgress({ phase: 'fence', waitingFor: 'proof that the host has stopped its Pods', detail: reasons.join('; ') });
          const wait = { event: 'waiting', renewedAt, reasons, ...(action === 'ask a person' && { person: true as const }) } as const;
          const report = { uid: cluster.uid, machine, ...(action === 'stand by' ? ({ event: 'ended', wasFenced: false } as const) : wait) };
          if (JSON.stringify(report) !== told) await tell(cluster.name, report);
          told = JSON.stringify(report);
        }
        await sleep(now() - startedAt < firstLooksMs ? pauseMs.first : pauseMs.later, undefined, { signal: cancellationSignal() });
      }
    },

    /** Cuts the host's power, unless its kubelet is back or a person has stepped in. A failure is a result, because the witnesses may still give the proof. */
    async cutPower(request: FenceTask): Promise<{ readonly cutFailure?: string }> {
      const [found, signal] = [await load(request), cancellationSignal()];
      if (found === undefined) return {};
      const { state, task } = found;
      const cutFailure = state.paused === undefined ? whyHandsOff(state, task.machine) : 'the cluster is paused';
      if (cutFailure !== undefined) return { cutFailure };
      if ((await readLease(task, signal))?.renewedAt !== request.renewedAt) return {};
      try {
        await machines.cutPower?.(task, signal);
        return {};
      } catch (error) {
        if (!(error instanceof HostPowerError)) throw error;
        return { cutFailure: error.message };
      }
    },

    /** Switches a host on again after `cutPower`, unless its Machine leaves. A remediation would do so only minutes later, if at all. */
    async restorePower(request: FenceTask): Promise<void> {
      const task = (await load(request))?.task;
      if (task !== undefined && isStaying(task.machine)) await machines.restorePower?.(task, cancellationSignal());
    },

    /** Returns the hostPath folders of the Node's Pods, as claims. Nothing tells of them once the Pods are deleted. */
    async findFolders(request: FenceTask): Promise<readonly string[]> {
      const data = await readData(apiAccess(request), cancellationSignal());
      const own = data.filter(({ nodes, scratch }) => nodes.includes(request.machine) && scratch !== true);
      return claimsOf(own).filter((claim) => claim.startsWith('hostPath '));
    },

    /**
     * Lets the Pods start elsewhere, and returns the proof. A host can be switched on at any moment, so this marks the Pods as deleted first,
     * after which no kubelet starts them, and then checks the proof again. Returns nothing if it no longer holds.
     */
    async freePods(request: FenceTask & { readonly proof: string }): Promise<{ readonly proof?: string }> {
      const [task, signal] = [(await load(request))?.task, cancellationSignal()];
      if (task === undefined) return {};
      const access = apiAccess(task);
      const pods = await listSinglePods(task, signal);
      let { proof } = request;
      if (!isFenced(await readNode(task))) {
        await markDeleted({ maintenance, access, signal }, pods);
        const decision = await look(request, { onlyPower: true, cut: async () => ({ inMs: Infinity }) });
        if (decision?.action !== 'free') return {};
        proof = decision.reasons.join('; ');
        await maintenance.taintOutOfService(access, request.machine, signal);
      }
      // Without this, Services keep the Node's Pods for 50 s, and its controller manager and scheduler keep their Leases until they expire.
      await maintenance.markNotReady(access, request.machine, signal);
      await deleteAtOnce({ maintenance, access, signal }, pods);
      return { proof };
    },

    /** Waits a limited time until the fenced Node's other Pods and its volumes are released. Returns those that are left. */
    async awaitRelease(request: FenceTask): Promise<{ readonly left: readonly string[] }> {
      return releaseNode({ maintenance, access: apiAccess(request), signal: cancellationSignal(), now }, request.machine, now());
    },

    async reportFence({ cluster, report }: Pick<FenceTask, 'cluster'> & { readonly report: FenceReport }): Promise<void> {
      await tell(cluster.name, report);
    },

    /** Takes Slipway's taint off the Node if its kubelet is back. Returns true if it had one. */
    async returnToService(request: FenceTask): Promise<boolean> {
      const [task, signal] = [(await load(request))?.task, cancellationSignal()];
      const lease = task && (await readLease(task, signal));
      if (task === undefined || lease === undefined || lease.renewedAt === request.renewedAt) return false;
      return maintenance.returnToService(apiAccess(task), request.machine, signal);
    },
  });
}
