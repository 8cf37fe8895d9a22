import { GROUP_ANNOTATIONS } from './autoscaler.ts';
import { defined } from './defined.ts';
import { parseQuantity } from './quantity.ts';
import type { Taint } from './taint.ts';
import { parseDuration } from './validation/durations.ts';
import type { Wrong } from './validation/wrong.ts';

const { size, capacity, option } = GROUP_ANNOTATIONS;

const shares = ['scaleDownUtilizationThreshold', 'scaleDownGpuUtilizationThreshold'] as const;
const times = ['scaleDownUnneededTime', 'scaleDownUnreadyTime', 'maxNodeProvisionTime', 'maxNodeStartupTime'] as const;

const effects: readonly Taint['effect'][] = ['NoSchedule', 'PreferNoSchedule', 'NoExecute'];
export const podsPerNode = 110;

type Texts = Readonly<Record<string, string>>;
type Amounts = Readonly<Record<string, number>>;

/** Autoscaler settings that a node group can override. Times are in milliseconds. */
export type GroupOptions = { readonly [Name in (typeof shares | typeof times)[number]]: number };

/** Settings of a node group, read from the annotations of its MachineDeployment. */
export type GroupAnnotations = {
  readonly minSize: number;
  readonly maxSize: number;
  /** Resources of a new Node of the node group, by name; cpu is in millicores. undefined: unknown until the group has a Node. */
  readonly capacity?: Amounts;
  readonly labels: Texts;
  readonly taints: readonly Taint[];
  readonly volumeLimits?: Amounts;
  readonly options: Partial<GroupOptions>;
};

type Note = { readonly annotation: string; readonly message: string };

type ReadGroup = {
  /** Autoscaler settings of the MachineDeployment; undefined if it is not a node group, so that the autoscaler ignores it. */
  readonly group?: GroupAnnotations;
  /** Autoscaler annotations with invalid values. Validation refuses them, but clusters made by older releases may still have some. */
  readonly problems: readonly { readonly annotation: string; readonly wrong: Wrong }[];
  /** Warnings about autoscaler annotations that have no effect because another annotation is missing. */
  readonly notes: readonly Note[];
  /** Keys of all annotations that the autoscaler reads. */
  readonly known: readonly string[];
};

type Read = <Value>(key: string, parse: (text: string) => Value | undefined, expected: string) => Value | undefined;

/** Reads the autoscaler's annotations of a MachineDeployment. Their names are Cluster API's. */
export function readNodeGroup(annotations: Texts): ReadGroup {
  const problems: { readonly annotation: string; readonly wrong: Wrong }[] = [];
  const notes: Note[] = [];
  const known: string[] = [];
  const read: Read = (key, parse, expected) => {
    known.push(key);
    const text = Object.hasOwn(annotations, key) ? annotations[key] : undefined;
    const value = text === undefined ? undefined : parse(text.trim());
    if (text !== undefined && value === undefined) {
      problems.push({ annotation: key, wrong: { message: `${JSON.stringify(text)} cannot be read`, expected: `write ${expected}` } });
    }
    return value;
  };
  const minSize = read(`${size}min-size`, parseWhole, 'a whole number such as "1"') ?? 0;
  const maxSize = read(`${size}max-size`, parseWhole, 'a whole number such as "5"') ?? 0;
  // A MachineDeployment with an invalid annotation is not autoscaled: using 0 for an unreadable size could remove all its idle
  // Machines.
  const isReadable = problems.length === 0;
  if (isReadable && maxSize < minSize && maxSize > 0) {
    const message = `the smallest size, ${minSize}, is above the largest, ${maxSize}`;
    problems.push({ annotation: `${size}min-size`, wrong: { message, expected: `use at most "${maxSize}", or a larger max-size` } });
  }
  const options: Partial<Record<keyof GroupOptions, number>> = {};
  for (const name of shares) {
    Object.assign(options, defined({ [name]: read(option + name.toLowerCase(), parseShare, 'a share from 0 to 1, such as "0.5"') }));
  }
  for (const name of times) {
    Object.assign(options, defined({ [name]: read(option + name.toLowerCase(), parseDuration, 'a duration such as "10m"') }));
  }
  const group = {
    minSize,
    maxSize,
    labels: read(`${capacity}labels`, parseLabels, '"key=value,…"') ?? {},
    taints: read(`${capacity}taints`, parseTaints, '"key=value:Effect,…"') ?? [],
    options,
    ...defined({ capacity: readCapacity(read, notes), volumeLimits: read(`${capacity}csi-driver`, parseLimits, '"driver=limit,…"') }),
  };
  const isGroup = isReadable && maxSize >= minSize && maxSize > 0;
  if (isReadable && maxSize === 0) {
    const has = (key: string): boolean => Object.hasOwn(annotations, key);
    // A largest size of 0 with no smallest above it is a way to switch the autoscaler off.
    const annotation = minSize === 0 && has(`${size}max-size`) ? undefined : known.find(has);
    if (annotation !== undefined) {
      notes.push({ annotation, message: `it is not scaled, because it has no annotation ${size}max-size above 0` });
    }
  }
  return { problems, notes, known, ...(isGroup && { group }) };
}

function readCapacity(read: Read, notes: Note[]): Amounts | undefined {
  const amount = (name: string, scale?: 1 | 1000) =>
    read(capacity + name, (text) => parseQuantity(text, scale), 'a quantity such as "4" or "16Gi"');
  const [cpu, memory, disk, devices] = [amount('cpu', 1000), amount('memory'), amount('ephemeral-disk'), amount('gpu-count')];
  const type = read(`${capacity}gpu-type`, (text) => text || undefined, 'a resource such as "nvidia.com/gpu"');
  const pods = read(`${capacity}maxPods`, parseWhole, 'a whole number such as "110"');
  if ((type === undefined) !== (devices === undefined)) {
    const annotation = capacity + (type === undefined ? 'gpu-count' : 'gpu-type');
    notes.push({ annotation, message: `annotations ${capacity}gpu-type and ${capacity}gpu-count must both be set` });
  }
  if (cpu === undefined || memory === undefined) {
    const [name] = Object.keys(defined({ cpu, memory, 'ephemeral-disk': disk, 'gpu-count': devices, maxPods: pods }));
    const message = `annotations ${capacity}cpu and ${capacity}memory must both be set: a group without Nodes needs them to know the size of a new one`;
    if (name !== undefined) notes.push({ annotation: capacity + name, message });
    return undefined;
  }
  return {
    cpu,
    memory,
    pods: pods ?? podsPerNode,
    ...defined({ 'ephemeral-storage': disk }),
    ...(type !== undefined && devices !== undefined && { [type]: devices }),
  };
}

function parseWhole(text: string): number | undefined {
  return /^\d{1,9}$/.test(text) ? Number(text) : undefined;
}

function parseShare(text: string): number | undefined {
  return /^(?:0?\.\d+|0|1(?:\.0*)?)$/.test(text) ? Number(text) : undefined;
}

/**
 * Splits a text at its commas and parses each part; an empty text gives an empty list.
 * @returns undefined if a part cannot be parsed
 */
function parseList<Value>(text: string, parse: (part: string) => Value | undefined): readonly Value[] | undefined {
  const parts = text
    .split(',')
    .map((part) => part.trim())
    .filter((part) => part !== '');
  const values = parts.map((part) => parse(part)).filter((value) => value !== undefined);
  return values.length === parts.length ? values : undefined;
}

function parseLabels(text: string): Texts | undefined {
  const pairs = parseList(text, (part) => /^([^=]+)=(.*)$/.exec(part) ?? undefined);
  return pairs && Object.fromEntries(pairs.map(([, key = '', value = '']) => [key, value]));
}

function parseLimits(text: string): Amounts | undefined {
  const pairs = parseList(text, (part) => /^([^=]+)=(\d{1,9})$/.exec(part) ?? undefined);
  return pairs && Object.fromEntries(pairs.map(([, key = '', limit]) => [key, Number(limit)]));
}

function parseTaints(text: string): readonly Taint[] | undefined {
  return parseList(text, (part) => {
    const [, key = '', value = '', word] = /^([^=:]+)(?:=([^:]*))?:(\w+)$/.exec(part) ?? [];
    const effect = effects.find((known) => known === word);
    return effect && { key, effect, ...(value !== '' && { value }) };
  });
}
