import { selects, type LabelSelector } from './label-selector.ts';

type Labels = Readonly<Record<string, string>>;

/**
 * A MachineDrainRule. A list of selectors matches if one entry does, and an entry matches if both of its selectors do. An undefined list or
 * selector matches everything.
 */
export type DrainRule = {
  readonly name: string;
  /** Drain: evict the Pods. Skip: leave them. WaitCompleted: wait until they end by themselves. */
  readonly behavior: 'Drain' | 'Skip' | 'WaitCompleted';
  /** A drain evicts a Pod once all Pods of a lower order are gone. Only with Drain. Undefined: 0. */
  readonly order?: number;
  readonly machines?: readonly { readonly selector?: LabelSelector | undefined; readonly clusterSelector?: LabelSelector | undefined }[];
  readonly pods?: readonly { readonly selector?: LabelSelector | undefined; readonly namespaceSelector?: LabelSelector | undefined }[];
};

export const selectsMachine = (machines: DrainRule['machines'], labels: { readonly machine: Labels; readonly cluster: Labels }): boolean =>
  machines?.some(
    ({ selector = {}, clusterSelector = {} }) => selects(selector, labels.machine) && selects(clusterSelector, labels.cluster),
  ) ?? true;

export const selectsPod = (pods: DrainRule['pods'], labels: { readonly pod: Labels; readonly namespace: Labels }): boolean =>
  pods?.some(
    ({ selector = {}, namespaceSelector = {} }) => selects(selector, labels.pod) && selects(namespaceSelector, labels.namespace),
  ) ?? true;
