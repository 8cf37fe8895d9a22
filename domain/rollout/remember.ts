/**
 * Memoizes `compute` by specification object and Kubernetes version, because a plan asks for the same hashes hundreds of times. This is
 * safe because a specification is never changed in place.
 */
export function remember<Desired extends object, Value>(
  compute: (desired: Desired, version: string) => Value,
): (desired: Desired, version: string) => Value {
  const known = new WeakMap<Desired, Map<string, Value>>();
  return (desired, version) => {
    const byVersion = known.get(desired) ?? new Map<string, Value>();
    known.set(desired, byVersion);
    const before = byVersion.get(version);
    if (before !== undefined) return before;
    const value = compute(desired, version);
    byVersion.set(version, value);
    return value;
  };
}
