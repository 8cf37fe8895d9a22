import type { DeliveredResource } from '../../api/desired-cluster.ts';
import { scrub } from '../secrets/scrub.ts';

/** A `Warning` header with which the API server answered a request for an object. */
export type ApiWarning = { readonly kind: string; readonly name: string; readonly text: string };

/** Warnings of Kubernetes itself that quote no value of the object: Pod Security's, and those about deprecated APIs and fields. */
const withoutValues = /^would violate PodSecurity "|^\S+ \w+ is deprecated in v\d|^[\w.[\]]+: deprecated (since|in) v\d/;

/** Returns a warning as a line for users. Withholds other texts for a Secret or an object from one, because a webhook may quote it. */
export function describeWarning({ kind, name, text }: ApiWarning, source: DeliveredResource['kind']): string {
  const isShown = (kind !== 'Secret' && source !== 'Secret') || withoutValues.test(text);
  const withheld = "the API server's warning is not shown, because it may quote a Secret. kubectl apply --dry-run=server shows it";
  return `${kind} ${name}: ${isShown ? scrub(text) : withheld}`;
}
