import type { Path } from '../read/manifest-document.ts';

/** Stands for a secret that `validate`, or the plan of a user who may only read, does not have. It never reaches an apply. */
export const STAND_IN = 'slipway-stand-in-for-a-secret';

/** Returns a value of the form that its field needs. */
export const standInFor = (path: Path): string => (path[0] === 'data' && path.length === 2 ? btoa(STAND_IN) : STAND_IN);

export const hasStandIn = (text: string): boolean => text.includes(STAND_IN) || text.includes(btoa(STAND_IN));
