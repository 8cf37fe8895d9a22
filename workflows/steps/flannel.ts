import { hasJoined, isStaying, joinedControlPlanes, type Machine } from '../../domain/state/machine.ts';
import type { StepContext } from '../../domain/steps/step-input.ts';
import type { StepRun } from './perform-step.ts';
import { clusterScope, machineTask, type OnMachine } from './step-context.ts';

/** Copies the images that flannel runs to a joining Machine, because its Machine image may have other versions. */
export async function fetchFlannelImages(input: OnMachine, { skippable }: StepRun<'flannel images'>): Promise<void> {
  if (input.desired.networkAddon !== undefined) return;
  const task = machineTask(input);
  const from = joinedControlPlanes(input.machines).filter(({ name }) => name !== task.machine.name);
  await skippable('flannel images', ({ remote }) => remote.fetchFlannelImages({ ...task, from }));
}

/**
 * Gives flannel's DaemonSet the images of `machine` if they are newer, once all Machines have them. A restore changes the DaemonSet only if
 * `machine` lacks its images. It does not wait for Machines that are down, because the control plane needs a network first.
 */
export async function updateFlannel(
  input: StepContext,
  { skippable, warn }: StepRun<'flannel version' | 'flannel images' | 'flannel'>,
  { machine, isRestore, lost = [] }: { readonly machine: Machine; readonly isRestore: boolean; readonly lost?: readonly string[] },
): Promise<void> {
  const { networkAddon, network } = input.desired;
  if (networkAddon !== undefined) return;
  const scope = clusterScope(input);
  const change = await skippable('flannel version', ({ quick }) => quick.decideFlannel({ ...scope, machine, isRestore }));
  if (change?.action === 'outdated') {
    const next = `Before the next upgrade, run: slipway setup --kubernetes-version VERSION`;
    warn(change.reasons.map((reason) => `${machine.name}: ${reason}. ${next}`));
  }
  if (change?.action !== 'change') return;
  const excluded = [machine.name, ...lost];
  const to = input.machines.filter((other) => hasJoined(other) && isStaying(other) && !excluded.includes(other.name));
  const copied = await skippable('flannel images', ({ delivery }) =>
    delivery.spreadFlannelImages({ ...scope, machine, to, images: change.needed, needsAll: !isRestore }),
  );
  if (copied === undefined && !isRestore) return;
  warn(copied?.lacking.map((line) => `${line}. Without a registry, flannel does not start there: replace that Machine`) ?? []);
  const { podCIDR, apiServerPort } = network;
  await skippable('flannel', ({ quick }) => quick.updateFlannel({ ...scope, podCIDR, apiServerPort, images: change.images }));
}
