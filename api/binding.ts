import { z } from 'zod';

export const RBAC_GROUP = 'rbac.authorization.k8s.io';
export const RBAC_VERSION = `${RBAC_GROUP}/v1`;

const orEmpty = <Schema extends z.ZodType>(schema: Schema, empty: unknown) => z.preprocess((value) => value ?? empty, schema);
const texts = orEmpty(z.record(z.string(), z.string()), {});
const reference = z.object({
  apiGroup: z.string().exactOptional(),
  kind: z.string(),
  name: z.string(),
  namespace: z.string().exactOptional(),
});

/** A RoleBinding or ClusterRoleBinding, of a manifest or of a cluster. */
export const bindingSchema = z.object({
  apiVersion: z.literal(RBAC_VERSION),
  kind: z.enum(['RoleBinding', 'ClusterRoleBinding']),
  metadata: z.object({
    name: z.string(),
    namespace: z.string().exactOptional(),
    labels: texts,
    annotations: texts,
    managedFields: z.array(z.object({ manager: z.string().default('') })).exactOptional(),
  }),
  roleRef: reference,
  subjects: orEmpty(z.array(reference), []),
});

export type Binding = z.output<typeof bindingSchema>;
export type Subject = Binding['subjects'][number];

/** For example "RoleBinding red/tenant-admins". */
export function placeOf({ kind, metadata: { name, namespace = '' } }: Binding): string {
  return kind === 'RoleBinding' ? `${kind} ${namespace === '' ? 'default' : namespace}/${name}` : `${kind} ${name}`;
}
