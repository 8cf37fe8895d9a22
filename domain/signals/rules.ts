import type { DesiredCluster } from '../../api/desired-cluster.ts';
import {
  BUILT_IN_RULES,
  type MachineHealthCheck,
  type RemediationAction,
  type RemediationRule,
  type Signal,
} from '../../api/remediation.ts';
import { once } from '../state/once.ts';
import { isSameOwner, ownerOf, type Owner } from '../state/owner.ts';
import type { Machine } from '../state/machine.ts';

type Rules = ReadonlyMap<Signal, RemediationRule>;

/**
 * Returns the remediation rules for an owner's Machines, by signal. If MachineHealthChecks select the owner, they decide
 * which Node conditions count and for how long. Signals about missing Machines or Nodes always count.
 */
export function rulesOf(desired: DesiredCluster, owner: Owner): Rules {
  const known = knownRules(desired);
  const key = `${owner.role}/${owner.name}`;
  const rules = known.get(key) ?? findRules(desired, owner);
  known.set(key, rules);
  return rules;
}

const knownRules = once((_desired: DesiredCluster) => new Map<string, Rules>());

/** Returns the action with which a Machine's remediation for a signal begins. Undefined: no rule acts on the signal. */
export function actionFor(desired: DesiredCluster, machine: Machine, signal: Signal): RemediationAction | undefined {
  const action = rulesOf(desired, ownerOf(machine)).get(signal)?.action;
  return action === 'ignore' ? undefined : action;
}

/** Returns the MachineHealthChecks that select an owner's Machines. */
export function healthChecksOf({ remediation }: DesiredCluster, owner: Owner): readonly MachineHealthCheck[] {
  return (remediation?.healthChecks ?? []).filter(({ owners }) => owners.some((each) => isSameOwner(each, owner)));
}

function findRules(desired: DesiredCluster, owner: Owner): Rules {
  const { remediation = {} } = desired;
  const checks = healthChecksOf(desired, owner);
  const builtIn = checks.length === 0 ? BUILT_IN_RULES : BUILT_IN_RULES.filter(({ signal }) => !isOfNode(signal));
  const rules = toMap([...BUILT_IN_RULES, ...(remediation.rules ?? [])]);
  const checked = checks.flatMap(({ nodeConditions }) =>
    nodeConditions.map(({ type, status, timeoutSeconds }): RemediationRule => {
      const signal = `${type}=${status}`;
      return { signal, action: 'restart', ...rules.get(signal), afterSeconds: timeoutSeconds };
    }),
  );
  // If two health checks name the same condition, the shorter timeout applies.
  return toMap([...builtIn, ...(remediation.rules ?? []), ...checked.toSorted((a, b) => b.afterSeconds - a.afterSeconds)]);
}

function toMap(rules: readonly RemediationRule[]): Rules {
  return new Map(rules.map((rule) => [rule.signal, rule]));
}

/**
 * True if the signal comes from a condition of a Node, such as "Ready=Unknown", or from an alert about one. False for
 * signals about the Machine itself.
 */
export function isOfNode(signal: Signal): boolean {
  return signal.includes('=') || signal.startsWith('alert/KubeNode');
}
