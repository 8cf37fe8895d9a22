import { parseQuantity } from './quantity.ts';
import { isQualifiedName } from './validation/labels.ts';

/** Annotation of a Machine template with the extended resources of each Node: "example.com/fpga=2,example.com/reclaimed-cpu=8000". */
export const EXTENDED_RESOURCES_ANNOTATION = 'slipway.dev/extended-resources';

export type ExtendedResources = Readonly<Record<string, number>>;

/** True if Pods can request a resource of this name: it has a domain, and the domain is not Kubernetes' own. */
export const isExtendedResource = (name: string): boolean =>
  name.includes('/') && isQualifiedName(name) && !name.includes('kubernetes.io/') && !name.startsWith('requests.');

/** Parses a Machine template's annotation for extended resources. Returns undefined if its value is malformed. */
export const readExtendedResources = (annotations: Readonly<Record<string, string>>): ExtendedResources | undefined => {
  const parts = (annotations[EXTENDED_RESOURCES_ANNOTATION] ?? '').split(',').filter((part) => part.trim() !== '');
  const pairs = parts.flatMap((part) => {
    const [, name = '', text = ''] = /^\s*([^=\s]+)=(\d+(?:[kMGT]|[KMGT]i)?)\s*$/.exec(part) ?? [];
    const amount = parseQuantity(text) ?? Number.NaN;
    return isExtendedResource(name) && Number.isSafeInteger(amount) ? [[name, amount] as const] : [];
  });
  const resources = Object.fromEntries(pairs);
  return Object.keys(resources).length === parts.length ? resources : undefined;
};
