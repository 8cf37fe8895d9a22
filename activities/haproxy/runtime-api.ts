import { forBothBackends, parseServersState, type SlotState } from '../../domain/network/haproxy-backends.ts';
import {
  haproxySlots,
  readinessBackendName,
  readSlots,
  type HaproxyPaths,
  type SlotAssignment,
} from '../../domain/network/haproxy-config.ts';
import { LoadBalancerError } from './errors.ts';

export type HaproxyObservation = {
  readonly slots: readonly SlotState[];
  /** The API server in each of HAProxy's server slots, according to its configuration file. */
  readonly assigned: SlotAssignment;
  /** True if no API server is ready. HAProxy then keeps those in use that lack only etcd. */
  readonly isNoneReady: boolean;
};

const separator = '----slipway----';

/**
 * Shell script that prints HAProxy's configuration, then sends commands to HAProxy's socket and prints the state of its servers. HAProxy
 * runs the commands of one line in order. The script needs the variables CONFIG, COMMANDS and SOCKET.
 */
export const runtimeApiScript = [
  'set -eu',
  'cat "$CONFIG"',
  `echo; echo '${separator}'`,
  'printf "%s\\n" "$COMMANDS" | socat -t 5 - "UNIX-CONNECT:$SOCKET"',
].join('\n');

export function runtimeApiVariables(paths: HaproxyPaths, commands: readonly string[]): Readonly<Record<string, string>> {
  return { CONFIG: paths.config, SOCKET: paths.socket, COMMANDS: [...forBothBackends(commands), 'show servers state'].join('; ') };
}

/**
 * Parses the output of runtimeApiScript. `log` is the command that shows HAProxy's log, for messages.
 * @throws LoadBalancerError if the answer does not come from a HAProxy with Slipway's configuration
 */
export function readAnswer(output: string, { name, log }: { readonly name: string; readonly log: string }): HaproxyObservation {
  const [config = '', answer = ''] = output.split(`${separator}\n`);
  const slots = parseServersState(answer);
  const readiness = parseServersState(answer, readinessBackendName);
  const isNoneReady = readiness.length > 0 && readiness.every(({ health }) => health === 'down');
  if (slots.length === haproxySlots.length) return { slots, assigned: readSlots(config), isNoneReady };
  throw new LoadBalancerError(
    `${name}: HAProxy's answer names ${slots.length} servers, not ${haproxySlots.length}: ${answer.trim().slice(0, 500)}. ` +
      `Existing connections continue. Check its log with \`${log}\`; the step can be retried.`,
  );
}
