import { requireName } from '../arguments/resources.ts';

/**
 * Parses NAME or host/NAME.
 * @throws UsageError
 */
export function parseHost(text: string): string {
  return requireName(text.replace(/^hosts?\//, ''));
}
