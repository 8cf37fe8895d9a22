import { z } from 'zod';
import { DEFAULT_WAVE } from '../fleet.ts';
import { LIMITS, NAME_LENGTHS } from '../limits.ts';
import { checkDuration } from '../validation/durations.ts';
import { checkName } from '../validation/names.ts';
import { checked, integer, list, notEmpty, object, text } from './fields.ts';
import { labelSelector } from './label-selector.ts';
import { headOf, status } from './metadata.ts';

const wave = object({
  name: text(checkName(NAME_LENGTHS.cluster)),
  clusterSelector: labelSelector()
    .optional()
    .describe('Selects Clusters by their labels. A Cluster is in the first wave that selects it. Default: all that are left.'),
  maxConcurrency: integer({ min: 1, max: LIMITS.clusters, expected: `use a number from 1 to ${LIMITS.clusters}` })
    .optional()
    .meta({ description: 'How many clusters change at the same time.', default: DEFAULT_WAVE.maxConcurrency }),
  soak: text(checkDuration)
    .optional()
    .meta({ description: "How long all of the wave's clusters must stay healthy before it is done.", default: '0s' }),
  approval: z
    .boolean()
    .optional()
    .meta({ description: 'Whether the wave waits for `slipway approve` before it changes a cluster.', default: DEFAULT_WAVE.approval }),
});

/** Schema of Slipway's Fleet kind. */
export const fleetSchema = object({
  ...headOf('Fleet'),
  spec: object({
    waves: checked(list(wave, { max: LIMITS.waves, key: ({ name }) => name }), notEmpty('add a wave')).describe(
      'In the order of their turns.',
    ),
  }),
  status,
});
