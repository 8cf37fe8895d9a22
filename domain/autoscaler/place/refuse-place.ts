import { findPortConflict } from './predicates/host-ports.ts';
import { levelOfNodes, roomByNodeRule, roomByRule } from './place-pods.ts';
import type { Refusal } from '../refusal.ts';
import type { DomainRule } from './shape.ts';
import type { Pool, Slot, Snapshot } from './snapshot.ts';

/** Returns the first reason why a Pod of a class cannot run on a Node; undefined if it can. */
export function refusePlace(snapshot: Snapshot, { domains }: Pool, slot: Slot, index: number): Refusal | undefined {
  const shape = snapshot.shapes[index];
  if (shape === undefined) return undefined;
  const always = snapshot.fits(shape, slot) ? undefined : snapshot.refuseAlways(shape, slot);
  if (always !== undefined) return always;
  for (const [place, resource] of shape.resources.entries()) {
    const [requested = 0, free = 0] = [shape.amounts[place], slot.free[resource]];
    if (requested > free) return { code: 'Insufficient', resource: snapshot.resources[resource] ?? '', requested, free };
  }
  for (const other of slot.pods.keys()) {
    if (!shape.apart.has(other)) continue;
    const conflict = findPortConflict(shape.podClass.hostPorts, snapshot.shapes[other]?.podClass.hostPorts);
    return conflict === undefined
      ? { code: 'PodAntiAffinity', topologyKey: 'kubernetes.io/hostname' }
      : { code: 'HostPort', port: conflict.port, protocol: conflict.protocol };
  }
  for (const rule of shape.rules) {
    const domain = domains[rule.counter.key] ?? -1;
    if (roomByRule(rule, domain) <= 0) return refuseRule(rule, domain, snapshot.nameDomain(rule.counter.key, domain));
  }
  const { floor } = levelOfNodes(snapshot, snapshot.pools, shape);
  const rule = shape.nodeRules.find((each) => roomByNodeRule(each, slot, floor) <= 0);
  return rule && refuseRule(rule, -1, { topologyKey: 'kubernetes.io/hostname' });
}

function refuseRule(rule: DomainRule, domain: number, where: { readonly topologyKey: string; readonly domain?: string }): Refusal {
  if (rule.kind === 'apart') {
    return rule.claim === undefined ? { code: 'PodAntiAffinity', ...where } : { code: 'VolumeInUse', claim: rule.claim };
  }
  if (rule.kind === 'together') return { code: 'PodAffinity', ...where };
  const { counter, maxSkew, minDomains } = rule;
  if (domain < 0) return { code: 'TopologySpread', ...where, maxSkew };
  const pods = counter.in(domain);
  const lowest = counter.domainsWith(domain) < minDomains ? 0 : Math.min(pods, counter.lowestBut(domain));
  return { code: 'TopologySpread', ...where, pods, lowest, maxSkew };
}
