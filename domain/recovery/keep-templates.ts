import type { DesiredCluster } from '../../api/desired-cluster.ts';
import type { Machine } from '../state/machine.ts';
import { templateHash } from '../rollout/machine-template.ts';
import { partsOf } from '../rollout/template-parts.ts';
import { defined } from '../../api/defined.ts';

/** A cluster's specification before and after a move to another store. The two differ only in their references to secrets. */
export type Referenced = { readonly before: DesiredCluster; readonly now: DesiredCluster };

/**
 * Updates the template hashes of Machines after a move to another store. References to secrets differ there, and so do
 * the hashes. Without the update, Slipway would replace Machines that are up to date.
 */
export function keepTemplates(machines: readonly Machine[], specifications: readonly Referenced[]): readonly Machine[] {
  return machines.map((machine) => {
    const same = specifications.find(({ before }) => templateHash(before, machine) === machine.template);
    const template = same === undefined ? undefined : templateHash(same.now, machine);
    if (same === undefined || machine.template === undefined || template === undefined) return machine;
    return { ...machine, template, ...defined({ parts: machine.parts && partsOf(same.now, { ...machine, template }) }) };
  });
}
