import { z } from 'zod';
import { AUTOSCALER_SETTINGS, EXPANDERS } from '../autoscaler.ts';
import { LIMITS } from '../limits.ts';
import { checkDuration } from '../validation/durations.ts';
import { checkGoPattern } from '../validation/go-patterns.ts';
import { checkLabelKey } from '../validation/labels.ts';
import { checked, integer, list, object, text } from './fields.ts';
import { headOf, status } from './metadata.ts';

const { times, shares, counts, switches } = AUTOSCALER_SETTINGS;

type Settings = Readonly<Record<string, readonly [usual: string, description: string]>>;

/** Makes an optional schema for each setting in a group of autoscaler settings, such as the durations. */
function fieldsOf<Table extends Settings, Schema extends z.ZodType>(
  table: Table,
  schema: Schema,
  read: (usual: string) => unknown,
): { readonly [Name in keyof Table]: z.ZodOptional<Schema> };
function fieldsOf(table: Settings, schema: z.ZodType, read: (usual: string) => unknown): object {
  return Object.fromEntries(
    Object.entries(table).map(([name, [usual, description]]) => [name, schema.optional().meta({ default: read(usual), description })]),
  );
}

const share = checked(z.number({ error: () => 'write a share such as 0.5' }), (value) =>
  value >= 0 && value <= 1 ? undefined : { message: 'is not a share', expected: 'use a number from 0 to 1, such as 0.5' },
);
const count = integer({ min: 0, max: 1_000_000, expected: 'use a whole number, 0 or more' });
/** Schema of an expander's priority, which may be negative. */
const priority = integer({ min: -(2 ** 31), max: 2 ** 31 - 1, expected: 'use a whole number' });

const TOTAL = /^(\d{1,9}):(\d{1,9})$/;
const total = text((value) => {
  const [, min, max] = TOTAL.exec(value) ?? [];
  if (min === undefined) return { message: 'is not a range', expected: 'write minimum and maximum, such as "0:320"' };
  return Number(min) <= Number(max)
    ? undefined
    : { message: 'has a minimum that is larger than its maximum', expected: `write "${max}:${min}"` };
}).optional();

const keys = list(text(checkLabelKey), { max: LIMITS.labels }).optional();
const PRIORITY = /^-?\d{1,9}$/;

const settings = {
  expander: list(z.enum(EXPANDERS), { max: EXPANDERS.length, key: (name) => name })
    .optional()
    .meta({
      default: ['least-waste'],
      description:
        'Decides which node group grows if several could. Each expander breaks the ties of the one before it; a remaining tie is decided at random.',
    }),
  prices: z
    .record(z.string(), z.number().nonnegative())
    .optional()
    .describe('For `price`: what a Node costs an hour, by MachineDeployment.'),
  priorities: z
    .record(
      checked(z.string(), (value) => (PRIORITY.test(value) ? undefined : { message: 'is not a priority', expected: 'use a whole number' })),
      list(text(checkGoPattern), { max: LIMITS.conditions }),
    )
    .optional()
    .describe('For `priority`: regular expressions that match `MachineDeployment/NAMESPACE/NAME`, by priority; the highest goes first.'),
  coresTotal: total.meta({ default: '0:320000', description: 'Minimum and maximum number of cores in the whole cluster.' }),
  memoryTotal: total.meta({ default: '0:6400000', description: 'Minimum and maximum memory of the whole cluster, in GiB.' }),
  balancingIgnoreLabel: keys.describe('Labels that are ignored when node groups are compared for similarity.'),
  startupTaint: keys.describe('Keys of taints that new Nodes have only until they are ready for use.'),
  statusTaint: keys.describe('Keys of temporary taints that reflect a condition of the Node.'),
  ...fieldsOf(times, text(checkDuration), String),
  ...fieldsOf(shares, share, Number),
  ...fieldsOf(counts, count, Number),
  ...fieldsOf({ expendablePodsPriorityCutoff: counts.expendablePodsPriorityCutoff }, priority, Number),
  ...fieldsOf(switches, z.boolean(), (usual) => usual === 'true'),
};

/** All fields of a ClusterAutoscaler except the name of its cluster. */
export const autoscalerFields = object(settings);
export type AutoscalerFields = z.output<typeof autoscalerFields>;

/** Schema of Slipway's ClusterAutoscaler kind, which configures how the autoscaler adds and removes worker Machines. */
export const clusterAutoscalerSchema = object({
  ...headOf('ClusterAutoscaler'),
  spec: object({
    clusterName: text().describe('Name of the Cluster.'),
    ...settings,
  }),
  status,
});
