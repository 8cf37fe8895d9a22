import { z } from 'zod';
import { apiVersionOf } from '../kinds.ts';
import { LIMITS } from '../limits.ts';
import { looksSecret } from '../validation/hidden.ts';
import { checkObjectName } from '../validation/names.ts';
import { addWrong, list, notSupported, object, text } from './fields.ts';
import { labelSelector } from './label-selector.ts';
import { headOf, status } from './metadata.ts';

/** Schemas of ClusterResourceSets, ConfigMaps and Secrets in a manifest. */

const DATA_KEY = /^[-._A-Za-z0-9]{1,253}$/;

/**
 * Schema of `data` in a ConfigMap or Secret. Error messages hide invalid or secret-looking keys, because YAML reads a badly indented line
 * of a secret as a key.
 */
const data = z.record(z.string(), z.unknown()).transform((entries, context) => {
  const texts: Record<string, string> = {};
  for (const [key, value] of Object.entries(entries)) {
    const isShown = DATA_KEY.test(key) && !looksSecret(key);
    if (!DATA_KEY.test(key)) {
      addWrong(context, [], { message: 'a key is not valid', expected: 'use letters, digits, "-", "_" and "."' });
    } else if (typeof value !== 'string') {
      addWrong(context, isShown ? [key] : [], { message: 'must be a string', expected: 'write a string' });
    } else texts[key] = value;
  }
  return texts;
});

export const configMapSchema = object({
  ...headOf('ConfigMap'),
  data: data.optional(),
  binaryData: notSupported('Cluster API reads only the field data', 'write the text into data'),
  immutable: z.boolean().optional(),
});

export const secretSchema = object({
  ...headOf('Secret'),
  // The schema accepts any type of Secret, because the required type depends on the object that refers to it.
  type: z.string().optional(),
  data: data.optional(),
  stringData: data.optional(),
  immutable: z.boolean().optional(),
});

const selector = labelSelector({
  message: 'must not be empty: an empty selector selects no Cluster',
  expected: 'write matchLabels, and the same labels on the Cluster',
});

const resource = object({ kind: z.enum(['ConfigMap', 'Secret']), name: text(checkObjectName) });

export const clusterResourceSetSchema = object({
  ...headOf('ClusterResourceSet'),
  apiVersion: z.literal([apiVersionOf('ClusterResourceSet'), apiVersionOf('ClusterResourceSet', 'v1beta2')]),
  spec: object({
    clusterSelector: selector.describe('Selects the Cluster by its labels.'),
    resources: list(resource, { max: LIMITS.resources, key: ({ kind, name }) => `${kind}/${name}` })
      .optional()
      .describe('ConfigMaps and Secrets of the manifest, applied in this order.'),
    strategy: z.enum(['', 'ApplyOnce', 'Reconcile']).optional().meta({
      description: 'ApplyOnce creates missing objects, and updates those that the manifest changes; Reconcile updates all.',
      default: 'ApplyOnce',
    }),
  }),
  status,
});

export type SecretManifest = z.output<typeof secretSchema>;
export type ConfigMapManifest = z.output<typeof configMapSchema>;
