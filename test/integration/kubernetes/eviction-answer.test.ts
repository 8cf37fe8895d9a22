import { expect, test } from 'vitest';
import { readEvictionRefusal } from '../../../activities/kubernetes/eviction-answer.ts';

const budgetStatus = {
  message: "Cannot evict pod as it would violate the pod's disruption budget.",
  details: { causes: [{ reason: 'DisruptionBudget', message: 'The disruption budget web needs 2 healthy pods and has 2 currently' }] },
};

test.each([
  [
    'refused by the named PodDisruptionBudget if the 429 response is a Status object that names the budget',
    429,
    budgetStatus,
    { kind: 'refused', budgets: ['web'] },
  ],
  [
    'refused by the named PodDisruptionBudget if the 429 response is that Status as unparsed JSON text',
    429,
    JSON.stringify(budgetStatus),
    { kind: 'refused', budgets: ['web'] },
  ],
  [
    'failed if the 429 response comes from an overloaded API server',
    429,
    { message: 'too many requests' },
    { kind: 'failed', message: '429: too many requests' },
  ],
  [
    'impossible if the API server says that the Pod has several PodDisruptionBudgets',
    500,
    { message: 'This pod has more than one PodDisruptionBudget, which the eviction subresource does not support.' },
    { kind: 'several' },
  ],
  [
    "failed, with the server's message, if the API server reports an etcd timeout",
    500,
    { message: 'etcdserver: request timed out' },
    { kind: 'failed', message: '500: etcdserver: request timed out' },
  ],
  ['failed, with the HTTP status, if the response is not JSON', 503, '<html>', { kind: 'failed', message: '503: status 503' }],
])('an eviction counts as %s', (_name, code, body, expected) => {
  expect(readEvictionRefusal(code, body)).toMatchObject(expected);
});
