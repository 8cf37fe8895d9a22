import { z } from 'zod';
import { KUBECONFIG_ID, type IssuedKubeconfig, type Revocation } from '../../domain/access/issued-kubeconfig.ts';
import { exactly, lines } from './parts.ts';

const caller = { schemaVersion: z.literal(1), actor: z.string(), reason: z.string().exactOptional() };

export const issuedSchema = exactly<IssuedKubeconfig>()(
  z.object({
    ...caller,
    id: z.string().regex(KUBECONFIG_ID),
    grant: z.union([z.enum(['admin', 'none', 'backup']), z.object({ tenant: z.string() })]),
    impersonates: z.literal(true).exactOptional(),
    fetchedBy: z.string().exactOptional(),
    user: z.string(),
    groups: lines,
    issuedAt: z.number(),
    expiresAt: z.number(),
  }),
);

export const revocationSchema = exactly<Revocation>()(z.object({ ...caller, at: z.number() }));

/** The annotation of a kubeconfig's binding in its cluster. */
export const kubeconfigRecordSchema = z.object({ issued: issuedSchema, revoked: revocationSchema.exactOptional() });
