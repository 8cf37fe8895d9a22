import type { Kind } from '../kinds.ts';
import type { SecretValue } from '../secrets/secret-value.ts';
import type { Fields } from './generated-forms.ts';
import { writeSeconds } from '../validation/durations.ts';

/** Returns what stands in a manifest for a secret; with `field`, for that field of its JSON. */
export type WriteSecret = (value: SecretValue, field?: string) => string;

/** A document without its namespace. Its body may name an older apiVersion than the newest. */
export type Written = { readonly kind: Kind; readonly name: string; readonly metadata?: Fields | undefined; readonly body: Fields };

export const asDuration = (ms: number | undefined): string | undefined => (ms === undefined ? undefined : writeSeconds(ms / 1000));
