import { randomInt } from 'node:crypto';

/** True in `npm run test:full`. */
export const isFull = process.env['SLIPWAY_TEST_FULL'] === '1';

/** Factor by which the full run tries more examples of a property than the normal run. */
const inFull = 50;

/**
 * Returns the number of examples for a property.
 * @param full number for `npm run test:full`, for properties that take long
 */
export function howMany(everyday: number, full = everyday * inFull): number {
  return isFull ? full : everyday;
}

/** Seed for random choices. Tests print it, so that SLIPWAY_TEST_SEED can repeat them. */
export const seed = Number(process.env['SLIPWAY_TEST_SEED'] ?? randomInt(2 ** 31));
