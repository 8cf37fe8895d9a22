/** Bounds a class's expansion. The limits are fixed, so that a manifest is as valid on a busy computer as on an idle one. */
import { runInNewContext } from 'node:vm';
import { LIMITS } from '../limits.ts';
import { isMap } from '../read/manifest-document.ts';
import { Traced } from '../read/traced.ts';
import type { Wrong } from '../validation/wrong.ts';

/** Processor time for helm to render a class's templates. Real classes need a fraction of a second. */
export const TEMPLATE_SECONDS = 10;

export const TOO_LARGE: Wrong = {
  reason: 'Too long',
  message: `the class expands to more than ${LIMITS.manifestBytes} bytes or ${LIMITS.yamlNodes} values, or needs too many checks or patches`,
  expected: 'use fewer pools or patches, smaller values, or simpler schemas',
};

/**
 * Returns the result of `work`, which must load no module. The timeout stops what no limit counts, such as loops in a CEL rule.
 * @throws after the timeout, instead of returning a problem of the manifest, because the computer may only be busy
 */
export const unlessStuck = <Result>(work: () => Result, timeoutSeconds = 30): Result => {
  try {
    return runInNewContext('work()', { work }, { timeout: timeoutSeconds * 1000 });
  } catch (error) {
    if (Reflect.get(Object(error), 'code') !== 'ERR_SCRIPT_EXECUTION_TIMEOUT') throw error;
    const advice = "try again when this computer is less busy, or simplify the class's rules and patches";
    throw new Error(`the ClusterClass was not expanded within ${timeoutSeconds} s, though the manifest may be valid: ${advice}`, {
      cause: error,
    });
  }
};

/** Returns a function that adds up the values that it is given, and returns false as soon as they pass the limits of a manifest. */
export const createSizeLimit = (): ((value: unknown) => boolean) => {
  let [bytes, values] = [0, 0];
  const fits = (value: unknown, key = ''): boolean => {
    if (value instanceof Traced) return fits(value.content, key);
    bytes += key.length + (typeof value === 'string' ? value.length : 0);
    values += 1;
    if (bytes > LIMITS.manifestBytes || values > LIMITS.yamlNodes) return false;
    if (Array.isArray(value)) return value.every((item) => fits(item));
    return !isMap(value) || Object.entries(value).every(([name, field]) => fits(field, name));
  };
  return (value) => fits(value);
};
