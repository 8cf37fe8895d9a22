import { AUTOSCALER_SETTINGS, type DesiredAutoscaler } from '../autoscaler.ts';
import { defined } from '../defined.ts';
import type { DesiredCluster } from '../desired-cluster.ts';
import { cores, gibibytes, type Range } from '../quantity.ts';
import { findResource, type Resource } from '../read/read-resources.ts';
import { autoscalerFields, type AutoscalerFields } from '../schema/cluster-autoscaler.ts';
import { parseDuration } from '../validation/durations.ts';
import { unless, withoutEmpty } from '../generate/without-empty.ts';

const { times, shares, counts, switches } = AUTOSCALER_SETTINGS;

/** Returns the settings of the cluster's ClusterAutoscaler that differ from the defaults. */
export const convertAutoscaler = (resources: readonly Resource[]): Pick<DesiredCluster, 'autoscaler'> => {
  const spec = findResource(resources, 'ClusterAutoscaler')?.manifest?.spec;
  return spec === undefined ? {} : withoutEmpty({ autoscaler: toSettings(spec) });
};

const toSettings = (spec: AutoscalerFields): DesiredAutoscaler => {
  const { expander, prices, priorities, coresTotal, memoryTotal, balancingIgnoreLabel, startupTaint, statusTaint } = spec;
  return defined({
    ...pick(times, (name, usual) => unless(parseDuration(usual), parseDuration(spec[name] ?? usual))),
    ...pick(shares, (name, usual) => unless(Number(usual), spec[name])),
    ...pick(counts, (name, usual) => unless(Number(usual), spec[name])),
    ...pick(switches, (name, usual) => unless(usual === 'true', spec[name])),
    ...withoutEmpty({ prices, priorities, balancingIgnoreLabel, startupTaint, statusTaint }),
    expander: expander === undefined || expander.length === 0 || expander.join() === 'least-waste' ? undefined : expander,
    coresTotal: readTotal(unless('0:320000', coresTotal), cores),
    memoryTotal: readTotal(unless('0:6400000', memoryTotal), gibibytes),
  });
};

type Settings = Readonly<Record<string, readonly [usual: string, description: string]>>;

/** Reads one group of autoscaler settings, such as the durations, and keeps those that differ from their defaults. */
function pick<Table extends Settings, Value>(
  table: Table,
  read: (name: keyof Table, usual: string) => Value | undefined,
): { readonly [Name in keyof Table]?: Value };
function pick(table: Settings, read: (name: string, usual: string) => unknown): object {
  return defined(Object.fromEntries(Object.entries(table).map(([name, [usual]]) => [name, read(name, usual)])));
}

const readTotal = <Amount>(range: string | undefined, amount: (count: number) => Amount): Range<Amount> | undefined => {
  if (range === undefined) return undefined;
  const [min = 0, max = 0] = range.split(':').map(Number);
  return { min: amount(min), max: amount(max) };
};

type ReadFields = { readonly autoscaler: DesiredAutoscaler } | { readonly problem: string };

/** Parses autoscaler settings that were given on the command line, where every value is a string. */
export const readAutoscalerFields = (fields: Readonly<Record<string, string>>): ReadFields => {
  const values = Object.fromEntries(Object.entries(fields).map(([name, text]) => [name, readText(name, text)]));
  const result = autoscalerFields.safeParse(values);
  if (result.success) return { autoscaler: toSettings(result.data) };
  const [issue] = result.error.issues;
  const unknown = issue?.code === 'unrecognized_keys' ? issue.keys[0] : undefined;
  return {
    problem: unknown === undefined ? `${issue?.path.join('.')}: ${issue?.message}` : `${unknown}: a ClusterAutoscaler has no such field`,
  };
};

const readText = (name: string, text: string): unknown => {
  if (name in shares || name in counts) return text.trim() === '' ? text : Number(text);
  if (name in switches) return text === 'true' ? true : text === 'false' ? false : text;
  return isList(name) ? text.split(',').map((part) => part.trim()) : text;
};

const isList = (name: string): boolean =>
  name === 'expander' || name === 'balancingIgnoreLabel' || name === 'startupTaint' || name === 'statusTaint';
