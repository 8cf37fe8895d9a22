import type { Labels, NodeSelectorRequirement, NodeSelectorTerm, PodClass } from '../../pod-class.ts';
import type { Refusal } from '../../refusal.ts';

/** Name and labels of a Node. A Node that does not exist yet has no name. */
export type NamedLabels = { readonly name?: string; readonly labels: Labels };

/** Returns why a Pod's `nodeSelector` or required node affinity excludes a Node; undefined if both match. */
export function refuseNodeAffinity({ nodeSelector = {}, nodeAffinity }: PodClass, node: NamedLabels): Refusal | undefined {
  for (const [key, wanted] of Object.entries(nodeSelector)) {
    const found = valueOf(node.labels, key);
    if (found !== wanted) return { code: 'NodeSelector', key, wanted, ...(found !== undefined && { found }) };
  }
  return nodeAffinity === undefined || matchesSome(nodeAffinity, node) ? undefined : { code: 'NodeAffinity' };
}

/** Returns whether at least one term matches a Node. An empty term matches nothing. */
export function matchesSome(terms: readonly NodeSelectorTerm[], node: NamedLabels): boolean {
  return terms.some(({ expressions = [], fields = [] }) => {
    if (expressions.length + fields.length === 0) return false;
    return (
      expressions.every((requirement) => holds(requirement, valueOf(node.labels, requirement.key))) &&
      fields.every((requirement) => holds(requirement, node.name))
    );
  });
}

function valueOf(labels: Labels, key: string): string | undefined {
  return Object.hasOwn(labels, key) ? labels[key] : undefined;
}

function holds({ operator, values = [] }: NodeSelectorRequirement, value: string | undefined): boolean {
  switch (operator) {
    case 'In':
      return value !== undefined && values.includes(value);
    case 'NotIn':
      return value === undefined || !values.includes(value);
    case 'Exists':
      return value !== undefined;
    case 'DoesNotExist':
      return value === undefined;
    case 'Gt':
    case 'Lt': {
      const [bound, found] = [toInteger(values[0]), toInteger(value)];
      if (bound === undefined || found === undefined || values.length !== 1) return false;
      return operator === 'Gt' ? found > bound : found < bound;
    }
  }
}

function toInteger(text: string | undefined): bigint | undefined {
  return text !== undefined && /^[+-]?\d{1,19}$/.test(text) ? BigInt(text.replace('+', '')) : undefined;
}
