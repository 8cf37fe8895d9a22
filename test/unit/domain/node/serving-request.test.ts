import { expect, test } from 'vitest';
import { decideServingRequest, type ServingRequest } from '../../../../domain/node/serving-request.ts';

const machines = [
  { name: 'w-1', address: '192.0.2.1' },
  { name: 'w-2', address: '192.0.2.2' },
];
const own: ServingRequest = {
  username: 'system:node:w-1',
  groups: ['system:nodes', 'system:authenticated'],
  usages: ['digital signature', 'server auth'],
  subject: ['O=system:nodes', 'CN=system:node:w-1'],
  names: ['dns:w-1', 'ip:192.0.2.1'],
};

test("approves a kubelet's request for its own name and address", () => {
  expect(decideServingRequest(own, machines).action).toBe('approve');
});

test.for<[string, Partial<ServingRequest>]>([
  ["another Machine's address", { names: ['dns:w-1', 'ip:192.0.2.2'] }],
  ['another name', { names: ['dns:w-1', 'dns:kubernetes'] }],
  ['no name', { names: [] }],
  ['another user', { username: 'system:node:w-2' }],
  ['a user who is no kubelet', { groups: ['system:authenticated'] }],
  ['a Node that is no Machine', { username: 'system:node:w-3', subject: ['O=system:nodes', 'CN=system:node:w-3'], names: ['dns:w-3'] }],
  ['a second group in the subject', { subject: [...own.subject, 'O=system:masters'] }],
  ['the usage of a client', { usages: [...own.usages, 'client auth'] }],
])('leaves a request with %s pending', ([, change]) => {
  expect(decideServingRequest({ ...own, ...change }, machines).action).toBe('leave');
});
