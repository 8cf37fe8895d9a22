import { compareDesired, type DesiredChange } from '../../../../api/compare/compare-desired.ts';
import type { DesiredCluster } from '../../../../api/desired-cluster.ts';

/** Returns the changes between two specifications as a plan shows them: without the object, which each field's name contains. */
export const changesBetween = (previous: DesiredCluster, next: DesiredCluster): readonly Omit<DesiredChange, 'object'>[] =>
  compareDesired(previous, next).map(({ object: _object, ...change }) => change);
