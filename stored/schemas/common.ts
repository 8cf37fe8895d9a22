import { z } from 'zod';
import type { KnownParameters } from '../../api/desired-cluster.ts';
import type { LabelSelector } from '../../api/label-selector.ts';
import type { Amount } from '../../api/rollout-settings.ts';
import type { SecretValue } from '../../api/secrets/secret-value.ts';
import type { Taint } from '../../api/taint.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { MachineRole } from '../../domain/state/machine.ts';
import { exactly, lines, objectOf, texts } from './parts.ts';

export const clusterIdentity = objectOf<ClusterIdentity>()({ installation: z.string(), name: z.string(), uid: z.string() });

export const labelSelector = objectOf<LabelSelector>()({
  matchLabels: texts.optional(),
  matchExpressions: z
    .array(z.strictObject({ key: z.string(), operator: z.enum(['In', 'NotIn', 'Exists', 'DoesNotExist']), values: lines.optional() }))
    .optional(),
});

export const knownParameters = exactly<KnownParameters>()(
  z.looseObject({
    cpu: z.union([z.string(), z.number()]).optional(),
    memory: z.union([z.string(), z.number()]).optional(),
    zone: z.string().optional(),
    labels: texts.optional(),
  }),
);

export const taint = objectOf<Taint>()({
  key: z.string(),
  value: z.string().exactOptional(),
  effect: z.enum(['NoSchedule', 'PreferNoSchedule', 'NoExecute']),
});

export const secretValue = exactly<SecretValue>()(
  z.union([z.strictObject({ plain: z.string() }), z.strictObject({ sealed: z.string() }), z.strictObject({ ref: z.string() })]),
);

export const amount = exactly<Amount>()(z.union([z.number(), z.templateLiteral([z.number(), '%'])]));

export const machineRole = exactly<MachineRole>()(z.enum(['control-plane', 'worker']));
