import type { Refusal } from '../../domain/autoscaler/refusal.ts';
import { answerOurselves } from './our-answer.ts';
import type { Question } from './questions.ts';

/** For each Node, the scheduler's plugins that refuse the Pod there. */
export type SchedulerAnswer = Readonly<Record<string, readonly string[]>>;

const plugins: Readonly<Record<Refusal['code'], readonly string[]>> = {
  Insufficient: ['NodeResourcesFit', 'NodeVolumeLimits'],
  NodeSelector: ['NodeAffinity'],
  NodeAffinity: ['NodeAffinity'],
  Taint: ['TaintToleration'],
  PodAffinity: ['InterPodAffinity'],
  PodAntiAffinity: ['InterPodAffinity'],
  TopologySpread: ['PodTopologySpread'],
  HostPort: ['NodePorts'],
  VolumeZone: ['VolumeBinding', 'VolumeZone'],
  VolumeUnbound: ['VolumeBinding', 'VolumeZone', 'VolumeRestrictions'],
  VolumeInUse: ['VolumeRestrictions'],
  DynamicResources: [],
};

/** Returns a text for each difference between the scheduler and the autoscaler's predicates. */
export function findDifferences(question: Question, theirs: SchedulerAnswer): readonly string[] {
  const { refusals, isPlaced } = answerOurselves(question);
  const nodes = Object.entries(theirs).flatMap(([node, refusing]) => {
    const refusal = refusals.get(node);
    if (refusal === undefined) return refusing.length === 0 ? [] : [`${node}: refused by ${refusing.join(', ')}, not by us`];
    if (refusing.length === 0) return [`${node}: refused by us alone, ${JSON.stringify(refusal)}`];
    // Accepts any refusal by a volume plugin, because the scheduler reports no other reason if no Node can satisfy a volume claim.
    const agrees = refusing.some((plugin) => plugin.startsWith('Volume') || plugins[refusal.code].includes(plugin));
    return agrees ? [] : [`${node}: refused by ${refusing.join(', ')}, by us for ${JSON.stringify(refusal)}`];
  });
  const fits = Object.values(theirs).some((refusing) => refusing.length === 0);
  return fits === isPlaced ? nodes : [...nodes, isPlaced ? 'placed where nothing fits' : 'not placed where something fits'];
}
