import { GROUP_ANNOTATIONS } from '../autoscaler.ts';
import { KUBELET_FLAGS } from '../kubelet-settings.ts';
import { parseQuantity } from '../quantity.ts';
import { valueAt, type Path } from '../read/manifest-document.ts';
import { splitItems } from '../read/program-arguments.ts';
import type { Resource } from '../read/read-resources.ts';
import { CONFIG_PATHS, listKubeletArguments } from '../read/secret-sources.ts';
import type { Warning } from './warning.ts';
import type { Wrong } from './wrong.ts';

/**
 * Returns a problem for a valid quantity whose unit cannot be meant: bytes in thousandths, a few bytes without a unit, or cores with a
 * unit of bytes.
 * @param resource "cpu", or the name of an amount of bytes
 */
export const checkUnit = (resource: string, text: string): Wrong | undefined => {
  const amount = parseQuantity(text) ?? 0;
  if (amount === 0) return undefined;
  const number = text.replace(/[a-z]+$/i, '');
  if (resource === 'cpu') {
    return /[KMGT]i?$/.test(text)
      ? { message: `${text} is ${amount} cores`, expected: `write "${number}m" for thousandths of a core, or a number of cores` }
      : undefined;
  }
  if (text.endsWith('m')) return { message: `${text} is in thousandths of a byte`, expected: `write "${number}Mi" for mebibytes` };
  return text === number && amount < 2 ** 20
    ? { message: `${text} is only ${amount} bytes`, expected: `add a unit: "${number}Mi" or "${number}Gi"` }
    : undefined;
};

const RESERVED = ['cpu', 'memory', 'ephemeral-storage'];
const SIGNALS = ['memory.available', 'nodefs.available', 'imagefs.available'];

/** The kubelet's settings that are maps of quantities, with their keys that count cores or bytes. */
const KUBELET_MAPS = { kubeReserved: RESERVED, systemReserved: RESERVED, evictionHard: SIGNALS, evictionSoft: SIGNALS };

const OTHER_PATHS: Readonly<Partial<Record<Resource['kind'], readonly Path[]>>> = {
  MachineDeployment: ['cpu', 'memory', 'ephemeral-disk'].map((name) => ['metadata', 'annotations', GROUP_ANNOTATIONS.capacity + name]),
  SSHHostPool: ['cpu', 'memory'].map((name) => ['spec', 'provisioner', 'parameters', name]),
  SSHMachineTemplate: ['cpu', 'memory'].map((name) => ['spec', 'template', 'spec', 'parameters', name]),
};

/** Returns warnings for the quantities of an object whose unit cannot be meant. */
export const findWrongUnits = (resource: Resource): readonly Warning[] => {
  const config = CONFIG_PATHS[resource.kind];
  const ofKubelet = [['containerLogMaxSize'], ...Object.entries(KUBELET_MAPS).flatMap(([field, keys]) => keys.map((key) => [field, key]))];
  const paths =
    config === undefined ? (OTHER_PATHS[resource.kind] ?? []) : ofKubelet.map((path) => [...config, 'kubeletConfiguration', ...path]);
  const fields = paths.flatMap((path) => {
    const value = valueAt(resource.document, path);
    const name = String(path.at(-1)).replace(GROUP_ANNOTATIONS.capacity, '');
    return typeof value === 'string' || typeof value === 'number' ? [{ path, name, text: String(value) }] : [];
  });
  const flags = listKubeletArguments(resource).flatMap(({ name: flag, value, path }) => {
    if (flag === KUBELET_FLAGS['containerLogMaxSize']) return [{ path, name: flag, text: value }];
    const [, keys = []] = Object.entries(KUBELET_MAPS).find(([field]) => KUBELET_FLAGS[field] === flag) ?? [];
    const items = splitItems(value).map((item) => item.split(/[=<]/));
    return items.flatMap(([name = '', text = '']) => (keys.includes(name) ? [{ path, name, text }] : []));
  });
  return [...fields, ...flags].flatMap(({ path, name, text }) => [checkUnit(name, text) ?? []].flat().map((wrong) => ({ path, wrong })));
};
