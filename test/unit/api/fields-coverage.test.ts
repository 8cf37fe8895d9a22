import { describe, expect, test } from 'vitest';
import { isMap } from '../../../api/read/manifest-document.ts';
import { EXAMPLES, listFields } from './support/field-examples.ts';
import { z } from 'zod';
import { SCHEMAS } from '../../../api/schema/manifests.ts';

/**
 * Manifest kinds in which every v1beta1 field needs a test. DevCluster and DevMachineTemplate are left out, because their fields are those
 * of the Docker kinds.
 */
const KINDS = [
  'Cluster',
  'DockerCluster',
  'KubeadmControlPlane',
  'DockerMachineTemplate',
  'SSHCluster',
  'SSHMachineTemplate',
  'MachineDeployment',
  'KubeadmConfigTemplate',
  'MachineHealthCheck',
] as const;

/** Fields that every object of a manifest has. */
const EVERYWHERE = new Set(['apiVersion', 'kind', 'metadata.name', 'metadata.namespace']);

/** Returns the paths of all fields that are set in a manifest object, such as "spec.files[].path". */
const listPaths = (value: unknown, path: string): readonly string[] => {
  if (Array.isArray(value)) return value.flatMap((item) => listPaths(item, `${path}[]`));
  return isMap(value) ? Object.entries(value).flatMap(([key, inner]) => listPaths(inner, `${path}.${key}`)) : [path];
};

/** Returns the paths of all fields of a schema, such as "spec.files[].path". A map with free keys counts as one field. */
const listSchemaFields = (schema: unknown, path = ''): readonly string[] => {
  if (schema instanceof z.ZodOptional) return listSchemaFields(schema.unwrap(), path);
  // A zod pipe has a schema on one side and a transform on the other. Only the schema has fields.
  if (schema instanceof z.ZodPipe) {
    return listSchemaFields(schema.in instanceof z.ZodTransform ? schema.out : schema.in, path);
  }
  if (schema instanceof z.ZodArray) return listSchemaFields(schema.element, `${path}[]`);
  if (!(schema instanceof z.ZodObject)) return [path];
  const shape: Readonly<Record<string, unknown>> = schema.shape;
  return Object.entries(shape).flatMap(([name, field]) => listSchemaFields(field, path === '' ? name : `${path}.${name}`));
};

const joinPath = (path: readonly (string | number)[]): string =>
  path.map((part, index) => (typeof part === 'number' ? '[]' : index === 0 ? part : `.${part}`)).join('');

const triedOf = (kind: string): readonly string[] => {
  const fields = (['honoured', 'agrees', 'warned', 'refused'] as const)
    .flatMap((word) => listFields(word))
    .filter((field) => field.kind === kind);
  return fields.flatMap(({ path, value }) => listPaths(value, joinPath(path)));
};

const isBelow = (path: string, parent: string): boolean => path.startsWith(`${parent}.`) || path.startsWith(`${parent}[`);

describe('test/fixtures/manifest-fields.yaml has every field of the schemas', () => {
  test.for(KINDS)('manifest-fields.yaml has an example for every field of %s', (kind) => {
    const tried = triedOf(kind);
    const references = EXAMPLES.references.filter(([from]) => from === kind).map(([, field]) => field);
    const missing = listSchemaFields(SCHEMAS[kind].v1beta1).filter(
      (field) =>
        !EVERYWHERE.has(field) &&
        // Secret references and kubeadm patches need no example, because secret-sources.test.ts and bad-values.test.ts test them.
        !/\.(contentFrom|passwdFrom)\.secret\.|initConfiguration\.patches/.test(field) &&
        // test/integration/helm/cluster-class.test.ts tests topologies.
        field !== 'spec.topology' &&
        !references.some((reference) => isBelow(field, reference)) &&
        !tried.some((path) => path === field || isBelow(path, field)),
    );
    expect(missing).toEqual([]);
  });
});
