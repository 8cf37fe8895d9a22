import { parseQuantity } from '../../../api/quantity.ts';

export type Quantities = Readonly<Record<string, string | number>>;

/** Converts Kubernetes quantities to numbers. A quantity that cannot be read counts as 0. */
export function parseResources(quantities: Quantities = {}): Record<string, number> {
  return Object.fromEntries(
    Object.entries(quantities).map(([resource, quantity]) => [resource, parseQuantity(quantity, resource === 'cpu' ? 1000 : 1) ?? 0]),
  );
}
