import { z } from 'zod';
import { apiVersionOf, apiVersionsOf, KINDS, type Kind } from '../kinds.ts';
import { checkNamespace, checkObjectName } from '../validation/names.ts';
import { checked, notSupported, object, text } from './fields.ts';

const NOT_PART = 'Slipway finds the referenced object by kind and name only';

/** Schema of the kind in a reference. checkTargets checks it, because the right kind depends on the other documents. */
const kindField = (kinds: readonly Kind[]) => z.string().meta({ enum: kinds });

/** Returns the API group of the kinds that a reference allows, which is the same for all of them. */
const groupOf = ([kind]: readonly [Kind, ...Kind[]]): string => KINDS[kind].group;

/**
 * v1beta1: schema of Kubernetes' ObjectReference to an object of one of these kinds. As in Cluster API, its version may differ from the
 * object's. checkTargets checks that the object exists.
 */
export const referenceTo = (...kinds: readonly [Kind, ...Kind[]]) =>
  object({
    apiVersion: checked(z.string(), (value) =>
      value.startsWith(`${groupOf(kinds)}/`)
        ? undefined
        : { reason: 'Unsupported value', message: `must refer to ${groupOf(kinds)}`, expected: `use "${apiVersionOf(kinds[0])}"` },
    ).meta({ pattern: `^${groupOf(kinds)}/`, examples: apiVersionsOf(kinds[0]) }),
    kind: kindField(kinds),
    name: text(checkObjectName),
    namespace: text(checkNamespace).optional(),
    uid: notSupported(NOT_PART, 'leave it out'),
    resourceVersion: notSupported(NOT_PART, 'leave it out'),
    fieldPath: notSupported(NOT_PART, 'leave it out'),
  }).transform(toTarget);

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
