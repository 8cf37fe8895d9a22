import { z } from 'zod';
import { apiVersionOf, apiVersionsOf, KINDS, withArticle, type Kind } from '../kinds.ts';
import { checkApiVersion } from '../validation/api-versions.ts';
import { checkNamespace, checkObjectName } from '../validation/names.ts';
import { checked, notSupported, object, text } from './fields.ts';
import { quoteAll } from '../validation/wrong.ts';

const NOT_PART = 'Slipway finds the referenced object by kind and name only';

/** Checks the kind in a reference. All allowed kinds are in the same API group. */
const kindField = (kinds: readonly Kind[]) =>
  checked(z.string(), (value) =>
    kinds.some((kind) => kind === value)
      ? undefined
      : {
          reason: 'Unsupported value',
          message: `must refer to ${kinds.map(withArticle).join(' or ')}`,
          expected: `use ${quoteAll(kinds)}`,
        },
  ).meta({ enum: kinds });

const groupOf = ([kind]: readonly [Kind, ...Kind[]]): string => KINDS[kind].group;

/**
 * v1beta1: schema of Kubernetes' ObjectReference to an object of one of these kinds. checkTargets checks that the
 * object exists.
 */
export const referenceTo = (...kinds: readonly [Kind, ...Kind[]]) => {
  const [kind] = kinds;
  return object({
    apiVersion: checked(z.string(), (value) => {
      if (value.startsWith(`${groupOf(kinds)}/`)) return checkApiVersion(kind, value);
      const message = `must refer to ${groupOf(kinds)}`;
      return { reason: 'Unsupported value', message, expected: `use "${apiVersionOf(kind)}"` };
    }).meta({ enum: apiVersionsOf(kind) }),
    kind: kindField(kinds),
    name: text(checkObjectName),
    namespace: text(checkNamespace).optional(),
    uid: notSupported(NOT_PART, 'leave it out'),
    resourceVersion: notSupported(NOT_PART, 'leave it out'),
    fieldPath: notSupported(NOT_PART, 'leave it out'),
  }).transform(toTarget);
};

/** Kind and name of the object that a reference points to, in both v1beta1 and v1beta2. */
export type Target = { readonly kind: string; readonly name: string };

const toTarget = ({ kind, name }: Target): Target => ({ kind, name });

/** v1beta2: schema of a reference with API group, kind and name, but no version. */
export const groupReferenceTo = (...kinds: readonly [Kind, ...Kind[]]) =>
  object({
    apiGroup: checked(z.string(), (value) => {
      const group = groupOf(kinds);
      if (value === group) return undefined;
      const isVersioned = value.startsWith(`${group}/`);
      const message = isVersioned ? 'must be a group without a version' : `must refer to ${group}`;
      return { reason: 'Unsupported value', message, expected: `use "${group}"` };
    }).meta({ const: groupOf(kinds) }),
    kind: kindField(kinds),
    name: text(checkObjectName),
  }).transform(toTarget);
