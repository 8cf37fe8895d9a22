import { defined } from '../../api/defined.ts';
import { placePods } from '../../domain/autoscaler/place/place-pods.ts';
import { placedPods } from '../../domain/autoscaler/place/placed-pods.ts';
import { PodTable } from '../../domain/autoscaler/read/pod-table.ts';
import { readClaims } from '../../domain/autoscaler/read/read-claims.ts';
import { readNode } from '../../domain/autoscaler/read/read-node.ts';
import { refusePlace } from '../../domain/autoscaler/place/refuse-place.ts';
import type { Refusal } from '../../domain/autoscaler/refusal.ts';
import { Snapshot } from '../../domain/autoscaler/place/snapshot.ts';
import type { Question } from './questions.ts';
import { input as exampleInput } from '../unit/domain/autoscaler/support/inputs.ts';

/** The autoscaler's answer for one Pod: why it does not fit on each Node, and whether it fits anywhere. */
type OurAnswer = { readonly refusals: ReadonlyMap<string, Refusal | undefined>; readonly isPlaced: boolean };

/** Decides with the autoscaler's code on which Nodes the Pod fits, for comparison with the real scheduler. */
export function answerOurselves({ pod, pods, nodes, namespaces, claims, volumes, storageClasses, csiNodes }: Question): OurAnswer {
  const limits = new Map(
    csiNodes.map(({ metadata, spec }) => [
      metadata.name,
      Object.fromEntries(spec.drivers.map(({ name, allocatable }) => [name, allocatable.count])),
    ]),
  );
  const facts = nodes.map((node) => ({ ...readNode(node), ...defined({ volumeLimits: limits.get(node.metadata.name) }) }));
  const table = new PodTable();
  for (const each of [pod, ...pods]) table.set(each);
  const input = exampleInput({
    ...table.rowsFor(facts),
    nodes: facts,
    claims: readClaims(claims, volumes, storageClasses),
    namespaces: Object.fromEntries(namespaces.map(({ metadata }) => [metadata.name, metadata.labels])),
  });
  const placed = placedPods(input);
  const snapshot = new Snapshot(input, placed);
  const index = placed.onNone[0]?.[1] ?? -1;
  const refusals = new Map(
    snapshot.slots.map((slot) => {
      const pool = snapshot.poolOf(slot);
      return [slot.like.name ?? '', pool && refusePlace(snapshot, pool, slot, index)];
    }),
  );
  return { refusals, isPlaced: placePods(snapshot, snapshot.pools, index, 1) === 1 };
}
