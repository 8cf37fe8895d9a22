import { AUTOSCALER_SETTINGS, type DesiredAutoscaler } from '../../api/autoscaler.ts';
import { cores, gibibytes } from '../../api/quantity.ts';
import { parseDuration } from '../../api/validation/durations.ts';

/** All settings of the autoscaler: Cluster Autoscaler's flags in camel case. Times are in milliseconds. */
export type AutoscalerSettings = Required<DesiredAutoscaler>;

const { times, shares, counts, switches } = AUTOSCALER_SETTINGS;

export const DEFAULT_SETTINGS: AutoscalerSettings = {
  ...defaultsOf(times, (text) => parseDuration(text) ?? 0),
  ...defaultsOf({ ...shares, ...counts }, Number),
  ...defaultsOf(switches, (text) => text === 'true'),
  expander: ['least-waste'],
  prices: {},
  priorities: {},
  coresTotal: { min: cores(0), max: cores(320_000) },
  memoryTotal: { min: gibibytes(0), max: gibibytes(6_400_000) },
  balancingIgnoreLabel: [],
  startupTaint: [],
  statusTaint: [],
};

type Settings = Readonly<Record<string, readonly [usual: string, description: string]>>;

/** Parses the documented defaults of one group of settings, such as the durations. */
function defaultsOf<Table extends Settings, Value>(table: Table, parse: (text: string) => Value): Record<keyof Table, Value>;
function defaultsOf(table: Settings, parse: (text: string) => unknown): object {
  return Object.fromEntries(Object.entries(table).map(([name, [usual]]) => [name, parse(usual)]));
}
