import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { BUILT_IN_RULES, type RemediationRule, type Signal } from '../../api/remediation.ts';
import { once } from '../state/once.ts';
import type { Owner } from '../state/owner.ts';

type Rules = ReadonlyMap<Signal, RemediationRule>;

/**
 * Returns the remediation rules for an owner's Machines, by signal. If MachineHealthChecks select the owner, they decide
 * which Node conditions count and for how long. Signals about missing Machines or Nodes always count.
 */
export function rulesOf(desired: DesiredCluster, { role, name }: Owner): Rules {
  return byOwner(desired)(`${role}/${name}`);
}

const byOwner = once((desired: DesiredCluster) => {
  const known = new Map<string, Rules>();
  return (owner: string): Rules => {
    const rules = known.get(owner) ?? findRules(desired, owner);
    known.set(owner, rules);
    return rules;
  };
});

function findRules({ remediation = {} }: DesiredCluster, owner: string): Rules {
  const checks = (remediation.healthChecks ?? []).filter(({ owners }) => owners.some(({ role, name }) => `${role}/${name}` === owner));
  const builtIn = checks.length === 0 ? BUILT_IN_RULES : BUILT_IN_RULES.filter(({ signal }) => !isOfNode(signal));
  const rungs = toMap([...BUILT_IN_RULES, ...(remediation.rules ?? [])]);
  const checked = checks.flatMap(({ nodeConditions }) =>
    nodeConditions.map(({ type, status, timeoutSeconds }): RemediationRule => {
      const signal = `${type}=${status}`;
      return { signal, rung: 'restart', ...rungs.get(signal), afterSeconds: timeoutSeconds };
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
