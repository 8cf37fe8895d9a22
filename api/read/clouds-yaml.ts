import { parseAllDocuments } from 'yaml';
import { z } from 'zod';
import type { Wrong } from '../validation/wrong.ts';
import { readEmbeddedYaml } from './embedded-yaml.ts';
import { isMap, valueIn } from './manifest-document.ts';

const cloudsSchema = z.object({ clouds: z.record(z.string(), z.unknown()) });
const cloudSchema = z.looseObject({ auth: z.record(z.string(), z.unknown()) });

export type Cloud = z.output<typeof cloudSchema>;
type ReadCloud = { readonly cloud: Cloud; readonly wrong?: undefined } | { readonly cloud?: undefined; readonly wrong: Wrong };

/** Returns one cloud of a clouds.yaml. A problem never quotes the text, because it holds passwords. */
export const readCloud = (text: string, name: string): ReadCloud => {
  const read = findCloud(text, name);
  // A cloud with a secret is usable, even if the file has a slip elsewhere.
  if (Object.keys(read.cloud?.auth ?? {}).some((key) => /password|secret|token/.test(key))) return read;
  const { error } = readEmbeddedYaml(text);
  return error === undefined ? read : { wrong: error };
};

const findCloud = (text: string, name: string): ReadCloud => {
  const clouds = cloudsSchema.safeParse(readYaml(text, 'core')).data?.clouds;
  if (clouds === undefined) {
    return {
      wrong: { message: 'is not a clouds.yaml', expected: 'write YAML with the map "clouds", as OpenStack\'s dashboard offers it' },
    };
  }
  const cloud = cloudSchema.safeParse(clouds[name]).data;
  if (cloud !== undefined) {
    // Takes credentials as they are written, because YAML would make numbers of a password such as 007 or an ID such as 12e34.
    const written = valueIn(readYaml(text, 'failsafe'), ['clouds', name, 'auth']);
    const numbers = Object.entries(isMap(written) ? written : {}).filter(([key]) => typeof cloud.auth[key] === 'number');
    return { cloud: { ...cloud, auth: { ...cloud.auth, ...Object.fromEntries(numbers) } } };
  }
  if (Object.hasOwn(clouds, name)) return { wrong: { message: `has no "auth" for the cloud "${name}"`, expected: 'add the credentials' } };
  const names = Object.keys(clouds).map((one) => JSON.stringify(one));
  return { wrong: { reason: 'Not found', message: `has no cloud "${name}"`, expected: `name one of its clouds: ${names.join(', ')}` } };
};

/** Returns the first document as OpenStack's client reads it: a map's own keys override merged ones, and the last repeated key counts. */
const readYaml = (text: string, schema: 'core' | 'failsafe'): unknown => {
  const [document] = parseAllDocuments(text, { schema, merge: true, uniqueKeys: false, logLevel: 'silent' });
  try {
    return document?.errors.length === 0 ? document.toJS() : undefined;
  } catch {
    // clouds.yaml is unusable: a YAML alias has no anchor, or expands to too many values.
    return undefined;
  }
};
