import { z } from 'zod';
import { checkAnnotationValue } from '../annotations.ts';
import { EXTENDED_RESOURCES_ANNOTATION, readExtendedResources } from '../extended-resources.ts';
import { apiVersionOf, type Kind, type Version } from '../kinds.ts';
import { LIMITS, NAME_LENGTHS } from '../limits.ts';
import { checkAnnotationsSize, checkLabelKey, checkLabelValue } from '../validation/labels.ts';
import { checkName, checkNamespace, checkObjectName } from '../validation/names.ts';
import type { Check } from '../validation/wrong.ts';
import { addWrong, checked, notSupported, object, text, writtenByServer } from './fields.ts';

/** Schema of a map of strings. Checks each key and value, and reports problems at the key. */
export const textMap = ({
  key: checkKey,
  value: checkValue,
}: {
  readonly key: Check<string>;
  readonly value: (key: string) => Check<string>;
}) =>
  z.record(z.string(), z.string()).superRefine((entries, context) => {
    for (const [key, value] of Object.entries(entries)) addWrong(context, [key], checkKey(key) ?? checkValue(key)(value));
  });

export const labels = checked(textMap({ key: checkLabelKey, value: () => checkLabelValue }), (entries) => {
  const count = Object.keys(entries).length;
  return count <= LIMITS.labels
    ? undefined
    : { reason: 'Too long', message: `has ${count} entries`, expected: `use at most ${LIMITS.labels}` };
});

const checkAnnotation =
  (key: string): Check<string> =>
  (value) =>
    key !== EXTENDED_RESOURCES_ANNOTATION || readExtendedResources({ [key]: value }) !== undefined
      ? checkAnnotationValue(key)(value)
      : {
          message: 'is not a list of extended resources',
          expected:
            'write each name once, with a domain other than kubernetes.io and a whole number: "example.com/fpga=2,example.com/licence=8"',
        };

const annotations = checked(textMap({ key: checkLabelKey, value: checkAnnotation }), checkAnnotationsSize);

/** Metadata that API servers and controllers add to objects. */
export const writtenMetadata = {
  uid: writtenByServer,
  resourceVersion: writtenByServer,
  generation: writtenByServer,
  creationTimestamp: writtenByServer,
  deletionTimestamp: writtenByServer,
  deletionGracePeriodSeconds: writtenByServer,
  selfLink: writtenByServer,
  managedFields: writtenByServer,
  ownerReferences: writtenByServer,
  finalizers: writtenByServer,
};

const objectMeta = (checkOwnName: Check<string>) =>
  object({
    name: text(checkOwnName),
    namespace: text(checkNamespace)
      .optional()
      .meta({ description: 'Must be the same in all documents. It has no other effect.', default: 'default' }),
    labels: labels.optional(),
    annotations: annotations.optional(),
    generateName: notSupported('each object of a manifest needs a fixed name', 'set metadata.name'),
    ...writtenMetadata,
  });

const usualMeta = objectMeta(checkObjectName);

/** Metadata of the kinds whose names become part of host names or of the store's keys. */
const ownMeta: Partial<Record<Kind, typeof usualMeta>> = {
  Cluster: objectMeta(checkName(NAME_LENGTHS.cluster)),
  Fleet: objectMeta(checkName(NAME_LENGTHS.cluster)),
  KubeadmControlPlane: objectMeta(checkName(NAME_LENGTHS.controlPlane)),
  MachineDeployment: objectMeta(checkName(NAME_LENGTHS.machineDeployment)),
};

/** Returns the schemas of a document's apiVersion, kind and metadata. The default `version` is the kind's oldest. */
export const headOf = <K extends Kind>(kind: K, version?: Version<K>) => {
  const metadata: typeof usualMeta = ownMeta[kind] ?? usualMeta;
  return { apiVersion: z.literal(apiVersionOf(kind, version)), kind: z.literal(kind), metadata };
};

/** Schema of a template's metadata. In v1beta1 it has only labels and annotations. */
export const templateMeta = object({ labels: labels.optional(), annotations: annotations.optional() });

/** Schema of the field `status`, which appears in objects that were saved from an API server. */
export const status = writtenByServer;
