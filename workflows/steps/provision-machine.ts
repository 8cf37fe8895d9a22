import { abilitiesOf } from '../../api/provider-abilities.ts';
import { findOwner } from '../../domain/state/owner.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import { configureOwnEgress } from './configure-egress.ts';
import type { StepRun } from './perform-step.ts';
import { runStep } from './step-run.ts';
import { clusterScope, machineTask, type OnMachine, type OnNewMachine } from './step-context.ts';
import { configureOwnFirewall } from './configure-firewall.ts';
import { defined } from '../../api/defined.ts';

/** Creates a Machine and waits until it answers over SSH with its pinned host key. */
export async function provisionMachine(input: StepInput<'ProvisionMachine'>): Promise<StepReport> {
  return runStep(input, (run) => provision(input, run));
}

/** Begins a step that turns a Machine into a Node. If an earlier run of the step has failed, recreates any missing infrastructure. */
export async function beginBootstrap(input: OnNewMachine, run: StepRun<'add-on images'>): Promise<void> {
  if (input.again && machineTask(input).machine.phase !== 'Joined') await provisionAgain(input, run);
  await configureOwnEgress(input, run);
  await configureOwnFirewall(input, run);
}

/** Recreates a Machine's infrastructure during its join. The cluster workflow does not count this time towards nodeStartupTimeout. */
export async function provisionAgain(input: OnNewMachine, run: StepRun<'add-on images'>): Promise<void> {
  await run.reached({ kind: 'provisioning' });
  await provision(input, run);
  await configureOwnFirewall(input, run);
  await run.reached({ kind: 'provisioned' });
}

export async function provision(input: OnNewMachine, run: StepRun<'add-on images'>): Promise<void> {
  const { phase, isOneActivity } = run;
  const task = machineTask(input);
  const wanted = { ...task, serviceSubnets: [input.desired.network.serviceCIDR] };
  if (isOneActivity) return phase('infrastructure', ({ making }) => making.provisionMachine(wanted));
  await phase('infrastructure', ({ quick }) => quick.ensureMachine(wanted));
  if (abilitiesOf(task.machine.infrastructure).lacksSoftware === true) {
    await configureOwnEgress(input, run, { beforeSoftware: true });
    await setUpServer(input, run);
    const needsNft = input.desired.network.kubeProxyMode === 'nftables';
    await phase('software', ({ delivery }) =>
      delivery.installSoftware({ ...task, needsNft, ...defined({ runtime: input.desired.runtime }) }),
    );
  }
  await phase('SSH and containerd', ({ wait }) => wait.waitForSsh(task));
  if (task.machine.infrastructure.preLoadImages !== undefined) await phase('images', ({ delivery }) => delivery.loadImages(task));
  // Control-plane Machines copy the kube-proxy and CoreDNS images later, during their join.
  if (task.machine.role === 'worker') await fetchAddonImages(input, run);
}

/** Runs before the software is installed, because a mount may become containerd's store. */
async function setUpServer(input: OnMachine, { phase, warn }: StepRun): Promise<void> {
  const task = machineTask(input);
  const { bootstrap } = findOwner(input.desired, task.machine) ?? {};
  const ntp = bootstrap?.ntp;
  if (ntp !== undefined) warn(await phase('NTP', ({ remote }) => remote.setUpNtp({ ...task, ...ntp })));
  if (bootstrap?.diskSetup === undefined) return;
  const disks = { ...bootstrap.diskSetup, mounts: bootstrap.mounts ?? [] };
  warn(await phase('disks', ({ delivery }) => delivery.setUpDisks({ ...task, disks })));
}

/**
 * Copies the images of kube-proxy and CoreDNS to a new Machine, because it runs the cluster's old versions of both until the add-ons are
 * upgraded.
 */
export async function fetchAddonImages(input: OnNewMachine, { skippable }: StepRun<'add-on images'>): Promise<void> {
  const from = input.machines.filter(({ name }) => input.imagesFrom.includes(name));
  if (from.length === 0) return;
  const to = [machineTask(input).machine];
  await skippable('add-on images', ({ remote }) => remote.carryAddonImages({ ...clusterScope(input), from, to }));
}
