import { parseDocument } from 'yaml';
import { z } from 'zod';
import type { Wrong } from '../validation/wrong.ts';

const cloudsSchema = z.object({ clouds: z.record(z.string(), z.unknown()) });
const cloudSchema = z.looseObject({ auth: z.record(z.string(), z.unknown()) });

type ReadCloud =
  | { readonly cloud: z.output<typeof cloudSchema>; readonly wrong?: undefined }
  | { readonly cloud?: undefined; readonly wrong: Wrong };

/** Returns one cloud of a clouds.yaml. A problem never quotes the text, because it holds passwords. */
export const readCloud = (text: string, name: string): ReadCloud => {
  const clouds = cloudsSchema.safeParse(readYaml(text)).data?.clouds;
  if (clouds === undefined) {
    return {
      wrong: { message: 'is not a clouds.yaml', expected: 'write YAML with the map "clouds", as OpenStack\'s dashboard offers it' },
    };
  }
  const cloud = cloudSchema.safeParse(clouds[name]).data;
  if (cloud !== undefined) return { cloud };
  if (Object.hasOwn(clouds, name)) return { wrong: { message: `has no "auth" for the cloud "${name}"`, expected: 'add the credentials' } };
  const names = Object.keys(clouds).map((one) => JSON.stringify(one));
  return { wrong: { reason: 'Not found', message: `has no cloud "${name}"`, expected: `name one of its clouds: ${names.join(', ')}` } };
};

const readYaml = (text: string): unknown => {
  const document = parseDocument(text, { merge: true });
  try {
    return document.errors.length === 0 ? document.toJS() : undefined;
  } catch {
    // clouds.yaml is unusable: a YAML alias has no anchor, or expands to too many values.
    return undefined;
  }
};
