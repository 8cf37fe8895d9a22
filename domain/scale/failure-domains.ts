import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { isStaying, type Machine } from '../state/machine.ts';

type Placed = Pick<Machine, 'name' | 'phase' | 'createdAt' | 'deletion'> & { readonly failureDomain?: string; readonly outdated?: boolean };

/**
 * Returns the failure domains for control planes, in the order in which they are filled. Empty if the cluster has none.
 */
export function controlPlaneDomains({ failureDomains = [] }: Pick<DesiredCluster, 'failureDomains'>): readonly string[] {
  return failureDomains.filter(({ controlPlane }) => controlPlane).map(({ name }) => name);
}

/**
 * Returns the failure domain for the next Machine: the one with the fewest Machines that stay. Ties go to the one with
 * the fewest Machines in total, then to the first in the list. Cluster API (failure_domains.go, PickFewest) decides the
 * last tie at random. Undefined: the cluster has no failure domains.
 */
export function nextFailureDomain(failureDomains: readonly string[], machines: readonly Placed[]): string | undefined {
  const staying = machines.filter((machine) => isStaying(machine) && machine.outdated !== true);
  const [next] = failureDomains
    .map((name) => ({ name, staying: countIn(name, staying), all: countIn(name, machines) }))
    .toSorted((a, b) => a.staying - b.staying || a.all - b.all);
  return next?.name;
}

/** Returns the failure domains for the next `count` Machines. Each decision counts the Machines placed before it. */
export function nextFailureDomains(
  failureDomains: readonly string[],
  machines: readonly Placed[],
  count: number,
): readonly (string | undefined)[] {
  const placed = [...machines];
  return Array.from({ length: count }, () => {
    const failureDomain = nextFailureDomain(failureDomains, placed);
    placed.push({ name: '', phase: 'Pending', createdAt: 0, ...defined({ failureDomain }) });
    return failureDomain;
  });
}

export type VictimDecision<M> = { readonly machine: M; readonly reasons: readonly string[] };

/**
 * Selects the Machine to remove from `eligible`: the oldest one in the fullest failure domain, or the first by name if
 * they are equally old (control_plane.go, MachineInFailureDomainWithMostMachines). The fullest domain has the most
 * eligible Machines, then the most Machines in total. Machines in a domain that the cluster no longer has go first.
 */
export function pickFromFullestDomain<M extends Placed>(
  failureDomains: readonly string[],
  machines: { readonly all: readonly M[]; readonly eligible: readonly M[] },
): VictimDecision<M> | undefined {
  const { all, eligible } = machines;
  const isKnown = ({ failureDomain }: Placed) => failureDomain !== undefined && failureDomains.includes(failureDomain);
  const misplaced = oldest(eligible.filter((machine) => !isKnown(machine)));
  if (misplaced !== undefined) {
    const where =
      misplaced.failureDomain === undefined
        ? 'is in no failure domain'
        : `is in failure domain ${misplaced.failureDomain}, which the cluster does not have`;
    return { machine: misplaced, reasons: failureDomains.length === 0 ? ['the oldest'] : [`${where}; the oldest there`] };
  }
  const [fullest] = failureDomains
    .map((name) => ({ name, eligible: countIn(name, eligible), all: countIn(name, all) }))
    .toSorted((a, b) => b.eligible - a.eligible || b.all - a.all);
  const machine = fullest === undefined ? undefined : oldest(eligible.filter(({ failureDomain }) => failureDomain === fullest.name));
  if (machine === undefined || fullest === undefined) return undefined;
  return { machine, reasons: [`the oldest Machine in failure domain ${fullest.name}, which has the most Machines`] };
}

export function byAge(a: Placed, b: Placed): number {
  return a.createdAt - b.createdAt || compareNames(a, b);
}

/** Compares by code points and not by locale, so that the order is the same on every computer. */
export function compareNames(a: { readonly name: string }, b: { readonly name: string }): number {
  return a.name < b.name ? -1 : a.name > b.name ? 1 : 0;
}

function oldest<M extends Placed>(machines: readonly M[]): M | undefined {
  return machines.toSorted(byAge)[0];
}

function countIn(failureDomain: string, machines: readonly Placed[]): number {
  return machines.filter((machine) => machine.failureDomain === failureDomain).length;
}
