import { defined } from '../../api/defined.ts';
import { removeBalancerScript } from '../../domain/hosts/balancer-scripts.ts';
import { cleanScript } from '../../domain/hosts/clean-script.ts';
import { setUpDisksScript } from '../../domain/hosts/disk-scripts.ts';
import { setUpNtpScript } from '../../domain/hosts/ntp-scripts.ts';
import { HostKeyChangedError, SshError, SshJumpHostError } from '../ssh/errors.ts';
import { lastLines } from '../ssh/last-lines.ts';
import { hostTarget } from './host-target.ts';
import { type FormerMachine, type Host, type HostEntry, afterUse } from '../../domain/hosts/host.ts';
import { admitClusterScript } from '../../domain/hosts/machine-scripts.ts';
import type { Machines, ObservedMachine } from '../seams/machines.ts';
import { ClusterDeletedError } from '../store/errors.ts';
import { OwnedByAnotherError } from '../docker/errors.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { changeImage } from './change-image.ts';
import { cleanHost, cleanUnlessReused, type NotCleaned, whyNotToWipe } from './clean-host.ts';
import { HostPowerError } from './errors.ts';
import { findHostOf, requireHostOf } from './host-of-machine.ts';
import type { HostDeps } from './inventory.ts';
import { quarantineActor, quarantineFor, setQuarantine } from './quarantine.ts';
import { createRecentPower } from './recent-power.ts';
import { restartHost, switchOn } from './restart-host.ts';
import { answerTimeoutMs, createRunOnHost, whoAnswers } from './run-on-host.ts';
import type { HostSoftware } from './software.ts';
import { discardHost } from './order-hosts.ts';
import { createHostFirewall } from './firewall.ts';
import { runsSlipway } from './own-host.ts';
import { createHostInstaller } from './install-software.ts';
import { noUsers, setUsers } from './set-users.ts';
import { askPower, askSsh, createHostFencing } from './fencing.ts';

const endPodsByHand =
  'Its Node stays, because Pods that must not run twice may still run there. Reboot the host or switch it off, then retry.';

const changeTimeoutMs = 30_000;
const installTimeoutMs = 5 * 60_000;
/** mkfs discards all blocks first, which takes minutes on a large disk. */
const disksTimeoutMs = 30 * 60_000;

/** Returns the names of a cluster's authorities; undefined if the store has none. */
export type FindAuthorities = (uid: string) => Promise<readonly string[] | undefined>;

/** Runs Machines on hosts of the inventory, over SSH. */
export function createHostMachines(
  deps: HostDeps & {
    readonly software: HostSoftware;
    readonly isDeleted: (uid: string) => Promise<boolean>;
    readonly now: () => number;
    readonly findAuthorities?: FindAuthorities;
  },
): Machines & { readonly release: (entry: HostEntry, signal: AbortSignal) => Promise<void> } {
  const { inventory, runner, now } = deps;

  const runOn = createRunOnHost(runner);
  const recentPower = createRecentPower(inventory, now);

  const describeMachine = async (cluster: ClusterIdentity, machine: string): Promise<FormerMachine> => ({
    cluster,
    machine,
    ...defined({ authorities: await deps.findAuthorities?.(cluster.uid) }),
  });

  /** True if the host runs another Node, or another system. A host that does not answer counts as broken, not as reused. */
  const isReused = (host: Host, was: FormerMachine, signal: AbortSignal): Promise<boolean> =>
    whyNotToWipe(runner, host, { was }, signal).then(
      (refusal) => refusal?.losses !== undefined,
      (error: unknown) => {
        if (!(error instanceof SshError)) throw error;
        return error instanceof HostKeyChangedError;
      },
    );

  const isDown = async (host: Host, signal: AbortSignal): Promise<boolean> => {
    const { power } = await askPower(inventory, host, signal);
    return power === 'off' || power === 'gone';
  };

  /**
   * Cleans the host, then releases it. If cleaning fails, puts the host in quarantine first, so that no other Machine
   * gets it. Returns `mayRun` if nothing proves that its Pods have ended. With `needsProof`, such a host is not released.
   */
  const release = async ({ host, claim }: HostEntry, signal: AbortSignal, needsProof?: true): Promise<'mayRun' | 'isOff' | void> => {
    if (claim === undefined) return;
    const was = claim.machine === undefined ? undefined : await describeMachine(claim.cluster, claim.machine);
    // Removing a load balancer touches only Slipway's own files, whatever else the host runs.
    const failure: NotCleaned | undefined = await (was === undefined
      ? cleanHost(runner, host, signal, removeBalancerScript).then((reason) => (reason === undefined ? undefined : { reason }))
      : cleanUnlessReused(deps, host, { was, script: cleanScript(host) }, signal));
    // A host that runs another Node has left this cluster.
    const isUncleaned = was !== undefined && failure !== undefined && failure.losses === undefined;
    const mayRun = isUncleaned && !(await isDown(host, signal));
    if (mayRun && needsProof) {
      if ((await askSsh(runner, host, signal)) === 'answers') throw new Error(`host ${host.name}: ${failure.reason}. ${endPodsByHand}`);
      return 'mayRun';
    }
    if (failure !== undefined && host.quarantined?.reinstall === undefined) {
      await setQuarantine(inventory, host.name, quarantineFor(failure, was, now()));
    }
    await inventory.update(host.name, (before) => afterUse(before, claim));
    await inventory.release(host.name, claim);
    return mayRun ? 'mayRun' : isUncleaned ? 'isOff' : undefined;
  };

  return {
    release: async (entry, signal) => void (await release(entry, signal)),
    ...createHostFencing(deps),
    ...createHostInstaller(deps),
    setFirewall: createHostFirewall(deps),
    async ensure(request, signal) {
      const { cluster, machine, machineUid, role, owner, version, failureDomain, address, sshPort, ssh, sshAuthorizedKey } = request;
      if (await deps.isDeleted(cluster.uid)) {
        throw new ClusterDeletedError(`cluster ${cluster.name} (UID ${cluster.uid}) has been deleted, so its hosts are not changed.`);
      }
      const { host, claim } = await requireHostOf(inventory, cluster, machine);
      if (claim?.made !== undefined && claim.made.uid !== machineUid) {
        throw new OwnedByAnotherError(
          `host ${host.name} runs another Machine named ${machine}: its UID is ${claim.made.uid}, not ${machineUid}. Nothing was changed there.`,
        );
      }
      await switchOn(deps, host, signal);
      if (claim?.made === undefined && host.ordered === undefined) {
        // The host's last check may be months old.
        const refusal = await whyNotToWipe(runner, host, { was: await describeMachine(cluster, machine) }, signal);
        if (refusal?.losses !== undefined) throw new OwnedByAnotherError(`${refusal.reason}. Take the host out of that cluster, or abort.`);
        if (refusal !== undefined) throw new Error(`host ${host.name}: ${refusal.reason}`);
        // An earlier release may have left the users of a former Machine.
        await setUsers(deps, host, noUsers, signal);
      }
      const made = { uid: machineUid, role, owner, version, ...defined({ failureDomain }) };
      await inventory.noteMade(host.name, { cluster, machine }, made);
      await runOn(host, "installing the cluster's SSH key", admitClusterScript({ user: host.user, authorizedKey: sshAuthorizedKey }), {
        signal,
        timeoutMs: changeTimeoutMs,
      });
      return { machine, machineUid, role, owner, version, address, sshPort, ...defined({ ssh, failureDomain }), state: 'running' };
    },
    async setUpNtp({ cluster, machine, servers }, signal) {
      const { host } = await requireHostOf(inventory, cluster, machine);
      const script = setUpNtpScript(servers, host.packageRepository);
      const { exitCode, stdout } = await runner.run(hostTarget(host), script, { signal, timeoutMs: installTimeoutMs });
      // As with cloud-init, the Machine joins anyway. The host's check has compared its clock with the others.
      return exitCode === 0 ? [] : [`ntp is not set up on host ${host.name}: ${lastLines(stdout, 1).trim()}`];
    },
    async setUpDisks({ cluster, machine, disks }, signal) {
      const { host } = await requireHostOf(inventory, cluster, machine);
      const script = setUpDisksScript(disks, host.packageRepository);
      const { stdout } = await runOn(host, 'setting up its disks', script, { signal, timeoutMs: disksTimeoutMs });
      return [...stdout.matchAll(/^warning: (.+)$/gm)].map(([, warning]) => `host ${host.name}: ${warning}`);
    },
    async changeImage(request, signal) {
      const { host } = await requireHostOf(inventory, request.cluster, request.machine);
      return changeImage({ runner, inventory, now }, { host, signal }, request);
    },
    async restart({ cluster, machine, since, keepsPower }, signal) {
      const entry = await findHostOf(inventory, cluster, machine);
      if (entry === undefined) return;
      recentPower.forget(entry.host);
      await restartHost({ runner, inventory, now }, { host: entry.host, since, signal, ...defined({ keepsPower }) });
    },
    async delete({ cluster, machine, machineUid, madeAgain, isDiscarded, needsProof }, signal) {
      const entry = await findHostOf(inventory, cluster, machine);
      if (entry === undefined || (entry.claim?.made !== undefined && entry.claim.made.uid !== machineUid)) return;
      if (madeAgain !== true && isDiscarded === true && entry.host.ordered !== undefined) {
        await discardHost(inventory, entry.host.name, `its Machine ${machine} was deleted or replaced`);
      }
      if (madeAgain !== true) return release(entry, signal, needsProof);
      const was = await describeMachine(cluster, machine);
      const failure = await cleanUnlessReused(deps, entry.host, { was, script: cleanScript(entry.host) }, signal);
      if (failure !== undefined) {
        throw new Error(`host ${entry.host.name}: ${failure.reason}. Machine ${machine} cannot be created again on it.`);
      }
    },
    async setHostAside({ cluster, machine, hostFate }, signal) {
      const host = (await findHostOf(inventory, cluster, machine))?.host;
      const was = await describeMachine(cluster, machine);
      if (
        host?.reinstall !== undefined &&
        host.quarantined?.reinstall === undefined &&
        !runsSlipway(host.facts) &&
        !(await isReused(host, was, signal))
      ) {
        const why =
          hostFate === 'reinstall'
            ? ({ reinstall: 'running', reason: 'it is being installed anew' } as const)
            : ({ reinstall: 'failed', reason: `Machine ${machine} has failed on its new system` } as const);
        await setQuarantine(inventory, host.name, { at: now(), actor: quarantineActor, was, ...why });
      }
      const isWaiting = ({ host: { quarantined } }: HostEntry): boolean =>
        quarantined?.reinstall === 'running' && quarantined.was?.cluster.uid === cluster.uid && quarantined.was.machine === machine;
      return (await inventory.list()).find(isWaiting)?.host.name;
    },
    async list(cluster, signal) {
      return (await Promise.all((await inventory.listOf(cluster)).map((entry) => observe({ runner, recentPower }, entry, signal)))).flat();
    },
  };
}

type Observer = Pick<HostDeps, 'runner'> & { readonly recentPower: ReturnType<typeof createRecentPower> };

async function observe(deps: Observer, { host, claim }: HostEntry, signal: AbortSignal): Promise<readonly ObservedMachine[]> {
  if (claim?.machine === undefined || claim.made === undefined) return [];
  const { uid, ...made } = claim.made;
  const { address, port, user, hostKey, facts } = host;
  return [
    {
      machine: claim.machine,
      machineUid: uid,
      ...made,
      address: facts?.nodeAddress ?? address,
      sshPort: port,
      ssh: { host: address, user, hostKey },
      ...defined({ runsSlipway: runsSlipway(facts) }),
      ...(await lookAtState(deps, host, signal)),
    },
  ];
}

/**
 * Returns whether a Machine's host runs. A timeout, or a failing jump host, power command or provisioner, makes only this host's state
 * unknown and does not throw, so that the states of the other hosts are still reported.
 */
async function lookAtState(
  { runner, recentPower }: Observer,
  host: Host,
  signal: AbortSignal,
): Promise<Pick<ObservedMachine, 'state' | 'unknown'>> {
  const silent = `host ${host.name} did not answer SSH within ${answerTimeoutMs / 1000} s`;
  try {
    const who = await whoAnswers(runner, host, signal);
    // A cloud gives a deleted server's address to another one.
    if (who === 'host' || (who === 'stranger' && host.ordered === undefined)) {
      recentPower.forget(host);
      return { state: 'running' };
    }
    const state = await recentPower.read(host, signal);
    if (state === 'off' || state === 'gone') return { state: state === 'off' ? 'stopped' : 'absent' };
    if (who === 'stranger') return { state: 'running' };
  } catch (error) {
    if (error instanceof SshJumpHostError) return { state: 'running', unknown: error.cause.problem };
    if (error instanceof HostPowerError) return { state: 'running', unknown: `${silent}; ${error.message}` };
    if (!(error instanceof DOMException && error.name === 'TimeoutError')) throw error;
  }
  return { state: 'running', unknown: silent };
}
