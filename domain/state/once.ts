/** Memoizes `find` by the identity of its argument. This is safe because a cluster state and its lists are never changed in place. */
export function once<K extends object, V>(find: (key: K) => V): (key: K) => V {
  const known = new WeakMap<K, { readonly value: V }>();
  return (key) => {
    const before = known.get(key);
    if (before !== undefined) return before.value;
    const value = find(key);
    known.set(key, { value });
    return value;
  };
}

/**
 * Memoizes `compute` by specification object and Kubernetes version, because a plan asks for the same hashes hundreds of times. This is
 * safe because a specification is never changed in place.
 */
export function remember<Desired extends object, Value>(
  compute: (desired: Desired, version: string) => Value,
): (desired: Desired, version: string) => Value {
  const known = once<Desired, Map<string, Value>>(() => new Map());
  return (desired, version) => {
    const value = known(desired).get(version) ?? compute(desired, version);
    known(desired).set(version, value);
    return value;
  };
}
