import { z } from 'zod';
import { withoutEmpty } from '../generate/without-empty.ts';
import type { OpenStackSelector } from '../openstack-parameters.ts';
import { isMap, type Path } from '../read/manifest-document.ts';
import { checkObjectName } from '../validation/names.ts';
import { notUsed, type Warning } from '../validation/warning.ts';
import { checkThat } from '../validation/wrong.ts';
import { checked, isUnset, list, notSupported, object, only, text } from './fields.ts';

/** Schemas that OpenStackCluster and OpenStackMachineTemplate share. */

/** Parsed value of a manifest field that Slipway ignores. It holds the reason that the warning shows. */
class Ignored {
  readonly reason: string;

  constructor(reason: string) {
    this.reason = reason;
  }
}

/** Schema of a manifest field that Slipway ignores. {@link listIgnored} produces a warning unless the field has its default. */
export const ignored = (reason: string, isDefault = isUnset) =>
  z
    .unknown()
    .transform((value) => (isDefault(value) ? undefined : new Ignored(reason)))
    .optional()
    .describe(`Not used: ${reason}.`);

/** Returns a warning for each {@link ignored} field that is set in a parsed value. */
export const listIgnored = (value: unknown, path: Path): readonly Warning[] => {
  if (value instanceof Ignored) return [{ path, wrong: notUsed(value.reason) }];
  if (Array.isArray(value)) return value.flatMap((item, index) => listIgnored(item, [...path, index]));
  return isMap(value) ? Object.entries(value).flatMap(([key, inner]) => listIgnored(inner, [...path, key])) : [];
};

const checkWord = checkThat(/^[^\p{Cc}-]\P{Cc}{0,254}$/u, {
  message: 'must be one line of 1 to 255 characters that does not begin with "-"',
  expected: 'write it as OpenStack shows it',
});

export const word = text(checkWord);

/** Schema of an optional word that may also be "", because clusterctl's templates leave a field empty if its variable is not set. */
export const optionalWord = text((value) => (value === '' ? undefined : checkWord(value))).optional();

export const words = list(word, { max: 50 }).optional();

const BY_NAME = ['Slipway does not filter by this field', 'filter by name or tags, or write the id'] as const;

const neutronFilter = {
  name: optionalWord,
  projectID: optionalWord,
  tags: words,
  tagsAny: words,
  notTags: words,
  notTagsAny: words,
  description: notSupported(...BY_NAME),
};

type Filter = Exclude<OpenStackSelector, string>;

const toFilter = ({ name, projectID, cidr, tags, tagsAny, notTags, notTagsAny }: Filter): Filter =>
  withoutEmpty({ name, projectID, cidr, tags, tagsAny, notTags, notTagsAny });

/** Schema that selects an OpenStack resource by `id` or `filter`. It parses to undefined if both are empty. */
export const selectorOf = (filter: z.ZodType<Filter>, others: z.ZodRawShape = {}) =>
  object({ ...others, id: optionalWord, filter: filter.optional() })
    .transform(({ id, filter: written }): OpenStackSelector | undefined => {
      const { name, ...rest } = toFilter(written ?? {});
      return id || (isUnset(rest) ? name : toFilter(written ?? {}));
    })
    .optional();

export const resourceSelector = selectorOf(object(neutronFilter));

export const subnetSelector = selectorOf(
  object({
    ...neutronFilter,
    cidr: optionalWord,
    ipVersion: only([4], { message: 'machines use IPv4' }),
    gatewayIP: notSupported(...BY_NAME),
    ipv6AddressMode: notSupported(...BY_NAME),
    ipv6RAMode: notSupported(...BY_NAME),
  }),
);

/** Schema of a list that may have at most one entry, because Slipway supports no more. */
export const atMostOne = <Schema extends z.ZodType>(schema: Schema, message: string) =>
  checked(z.array(schema), (items) =>
    items.length > 1
      ? { reason: 'Unsupported value', message: `has ${items.length} entries; ${message}`, expected: 'keep one of them' }
      : undefined,
  ).optional();

export const identityRef = object({
  type: only(['', 'Secret'], { message: 'Slipway reads credentials only from a Secret of the manifest' }),
  name: text(checkObjectName).describe(
    'Name of a Secret with `clouds.yaml`, and with `cacert` if the cloud has its own authority. Stored encrypted.',
  ),
  cloudName: word.describe('Name of the cloud in `clouds.yaml`.'),
  region: optionalWord.describe('Replaces the region in `clouds.yaml`.'),
});
