import { expect, test } from 'vitest';
import { cores, gibibytes } from '../../../../api/quantity.ts';
import { explainNoScaleUp, explainRefusal, explainStay } from '../../../../domain/autoscaler/explain/explain.ts';

test.each([
  [explainRefusal({ code: 'Insufficient', resource: 'cpu', requested: 64_000, free: 3900 }, 0), 'too little cpu: 64 requested, 3900m free'],
  [
    explainRefusal({ code: 'Insufficient', resource: 'memory', requested: 1.5 * 2 ** 30, free: 0 }, 0),
    'too little memory: 1.5Gi requested, 0 free',
  ],
  [
    explainRefusal({ code: 'Insufficient', resource: 'nvidia.com/gpu', requested: 2, free: 1 }, 0),
    'too little nvidia.com/gpu: 2 requested, 1 free',
  ],
  [explainRefusal({ code: 'NodeSelector', key: 'disk', wanted: 'ssd' }, 0), 'node selector asks for disk=ssd, the Node has no such label'],
  [
    explainRefusal({ code: 'TopologySpread', topologyKey: 'zone', domain: 'a', pods: 3, lowest: 1, maxSkew: 1 }, 0),
    'topology spread: zone a has 3 Pods, the emptiest has 1, maxSkew is 1',
  ],
  [
    explainRefusal({ code: 'BackedOff', until: 240_000, message: 'no such image' }, 0),
    'the node group failed to deliver a Node, and is retried in 4 min: no such image',
  ],
  [
    explainRefusal({ code: 'Limit', limit: 'memory-total', max: gibibytes(1024) }, 0),
    'another Node would exceed the limit memory-total of 1Ti',
  ],
  [explainRefusal({ code: 'Limit', limit: 'cores-total', max: cores(8) }, 0), 'another Node would exceed the limit cores-total of 8'],
  [
    explainRefusal({ code: 'Limit', limit: 'max-nodes-total', max: 3000 }, 0),
    'another Node would exceed the limit max-nodes-total of 3000',
  ],
  [explainNoScaleUp({ code: 'Expendable', priority: -20, cutoff: -10 }, 0), 'its priority -20 is below -10: no Node is added for it'],
  [
    explainStay({ code: 'Utilized', resource: 'memory', utilization: 0.625, threshold: 0.5 }, 0),
    '63 % of its memory is requested; only Nodes below 50 % are removed',
  ],
  [
    explainStay({ code: 'Pod', pod: 'kube-system/dns', rule: { code: 'Budget', budget: 'dns' } }, 0),
    'Pod kube-system/dns prevents its removal: PodDisruptionBudget dns allows no disruption',
  ],
])('the autoscaler explains its decision in words: %s', (text, expected) => {
  expect(text).toBe(expected);
});
