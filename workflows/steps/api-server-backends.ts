import { defined } from '../../api/defined.ts';
import { hasJoined, type Machine } from '../../domain/state/machine.ts';
import type { StepContext } from '../../domain/steps/step-input.ts';
import { clusterScope } from './step-context.ts';
import { firewallOf } from '../../domain/hosts/firewall.ts';

/**
 * Returns the API servers for HAProxy while a Machine joins: those of all joined Machines and of the joining one. Control planes join one
 * at a time, so no other step changes the list meanwhile.
 */
export function apiServerBackends(input: StepContext, joining: Machine) {
  return backends(input, (machine) => machine.name === joining.name || hasJoined(machine));
}

/**
 * Returns the API servers for HAProxy while a Machine is removed. HAProxy sends it no new connections and closes the
 * existing ones.
 */
export function remainingBackends(input: StepContext, leaving: Machine) {
  return backends(input, (machine) => machine.name !== leaving.name && hasJoined(machine));
}

/** Returns the input of the activity that creates a cluster's network, load balancer and keys. Joined control planes are the backends. */
export function infrastructureOf(input: StepContext) {
  const { network, pki, egress } = input.desired;
  return {
    ...backends(input, hasJoined),
    apiServerPort: network.apiServerPort,
    ...defined({ pki, egress, firewall: firewallOf(input.desired, input.allocation) }),
  };
}

function backends(input: StepContext, serves: (machine: Machine) => boolean) {
  const port = input.desired.network.apiServerPort;
  const serving = input.machines.filter((machine) => machine.role === 'control-plane' && serves(machine));
  return {
    ...clusterScope(input),
    backends: serving.map((machine) => ({ name: machine.name, address: machine.address, port })),
  };
}
