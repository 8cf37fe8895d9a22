import * as fc from 'fast-check';

/** Returns a generator that yields a value of `arbitrary` once in `times` cases, and {} otherwise. */
export function sometimes<T extends object>(times: number, arbitrary: fc.Arbitrary<T>): fc.Arbitrary<Partial<T>> {
  return fc.oneof({ weight: times - 1, arbitrary: fc.constant({}) }, { weight: 1, arbitrary });
}

export const seldom = <T extends object>(arbitrary: fc.Arbitrary<T>): fc.Arbitrary<Partial<T>> => sometimes(4, arbitrary);

/** Returns a generator that yields the value in three of four cases, and {} otherwise. */
export function often<T extends object>(arbitrary: fc.Arbitrary<T>): fc.Arbitrary<Partial<T>> {
  return fc.oneof({ weight: 1, arbitrary: fc.constant({}) }, { weight: 3, arbitrary });
}
