import { expect, test } from 'vitest';
import { type AdmissionWebhook, refusedWithoutPod, warnOfRemovedApis, warnOfWebhook } from '../../../../domain/plan/risks.ts';

const rule = (resource: string, operation = 'CREATE') => ({ rules: [{ apiGroups: [''], resources: [resource], operations: [operation] }] });
const elsewhere = { namespaceSelector: { matchLabels: { name: 'shop' } } };

test.for<readonly [Partial<AdmissionWebhook>, readonly string[]]>([
  [rule('pods'), ['system Pods']],
  [rule('*/*', '*'), ['system Pods', 'Nodes']],
  [{ ...rule('*'), ...elsewhere }, ['Nodes']],
  [{ ...rule('*'), failurePolicy: 'Ignore' }, []],
  [{ ...rule('*'), objectSelector: { matchLabels: { inject: 'yes' } } }, []],
  [rule('pods', 'DELETE'), []],
])('without its Pod, a webhook with %j refuses %j', ([fields, refused]) => {
  expect(refusedWithoutPod({ name: 'w', clientConfig: {}, ...fields }, [{ name: 'kube-system' }])).toEqual(refused);
});

test.for([
  [['a', 'a'], /loses its last Pod when a is drained/],
  [[], /has no ready Pod/],
  [['a', 'b'], /^$/],
  [['c'], /^$/],
] as const)('a webhook with Pods on %j, while a and b are drained', ([nodes, words]) => {
  expect(warnOfWebhook({ name: 'w', refused: ['Nodes'], nodes, drained: ['a', 'b'] }).join()).toMatch(words);
});

test('only APIs that the version removes are warned of, each once', () => {
  const metrics = ['1.36', '1.37', '1.37', '1.38', ''].map(
    (release) =>
      `apiserver_requested_deprecated_apis{group="a.k8s.io",removed_release="${release}",resource="things",subresource="",version="v1beta1"} 1`,
  );
  expect(warnOfRemovedApis(metrics.join('\n'), 'v1.37.3')).toEqual(
    ['1.36', '1.37'].map((release) => expect.stringContaining(`things of a.k8s.io/v1beta1 are in use, and Kubernetes ${release} removes`)),
  );
});
