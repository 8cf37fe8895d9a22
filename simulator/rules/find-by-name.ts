type Named = { readonly name: string };

/** Caches the position of each name in a list. A simulated cluster's lists are immutable, so the positions are computed once. */
const positions = new WeakMap<readonly Named[], ReadonlyMap<string, number>>();

/** Finds an item by name, faster than `find`, for rules that look up each of many Machines. */
export function findByName<T extends Named>(list: readonly T[], name: string): T | undefined {
  const known = positions.get(list) ?? new Map(list.map((item, index) => [item.name, index]));
  positions.set(list, known);
  const position = known.get(name);
  return position === undefined ? undefined : list[position];
}
