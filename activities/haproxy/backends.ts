import { setTimeout as delay } from 'node:timers/promises';
import { planBackends } from '../../domain/network/haproxy-backends.ts';
import type { SlotAssignment } from '../../domain/network/haproxy-config.ts';
import type { Backend, BackendState } from '../seams/endpoint.ts';
import { LoadBalancerError } from './errors.ts';
import type { HaproxyObservation } from './runtime-api.ts';

/** A HAProxy with Slipway's configuration, in a container or on a host. */
export type RunningHaproxy = {
  /** Name of the container or host, for messages. */
  readonly name: string;
  /** Sends commands to HAProxy's runtime API and returns its state afterwards. */
  readonly talk: (commands: readonly string[]) => Promise<HaproxyObservation>;
  /** Writes the configuration file with which HAProxy would restart. */
  readonly write: (slots: SlotAssignment) => Promise<void>;
};

/**
 * Milliseconds that open requests get to finish when an API server is removed from HAProxy. Longer requests, such as watches, are cut off
 * and their clients reconnect.
 */
const drainMs = 1_000;

/**
 * Replaces the list of backends, in the configuration file and in the running process. Connections to remaining
 * backends stay open. Writes nothing if the list is already right.
 */
export async function changeBackends(haproxy: RunningHaproxy, backends: readonly Backend[], signal: AbortSignal): Promise<void> {
  const observation = await haproxy.talk([]);
  const plan = planBackends(observation.slots, backends);
  if (plan.commands.length === 0 && namesFit(observation, plan.slots)) return;
  // Writes the file first, so that a HAProxy which restarts meanwhile gets the new list.
  await haproxy.write(plan.slots);
  if (plan.drain.length > 0) {
    await haproxy.talk(plan.drain);
    await delay(drainMs, undefined, { signal });
  }
  const changed = await haproxy.talk(plan.commands);
  const left = planBackends(changed.slots, backends).commands;
  if (left.length === 0) return;
  throw new LoadBalancerError(
    `${haproxy.name}: HAProxy did not apply all changes; still missing: ${left.join('; ')}. It still forwards to the API servers that it had. The step can be retried.`,
  );
}

/** Returns HAProxy's backends with their health. */
export function backendStates({ slots, assigned, isNoneReady }: HaproxyObservation): readonly BackendState[] {
  return slots.flatMap(({ slot, address, port, admin, health }): readonly BackendState[] => {
    const name = assigned.get(slot)?.name;
    const readiness = isNoneReady ? 'down' : health;
    return name === undefined ? [] : [{ name, address, port, state: admin === 'ready' ? readiness : 'maintenance' }];
  });
}

function namesFit({ assigned }: HaproxyObservation, slots: SlotAssignment): boolean {
  return assigned.size === slots.size && [...slots].every(([slot, backend]) => assigned.get(slot)?.name === backend.name);
}
