import { describe, expect, it } from 'vitest';
import { clientLifetimes, findIdentityProblem, findLifetimeProblem } from '../../../../domain/state/client-identity.ts';

describe('validating the identity for a client certificate', () => {
  it.each([
    ['ada', []],
    ['ada@example.org', ['viewers', 'team:blue']],
    ['Zoë van Dyck', ['kubeadm:cluster-admins']],
    ['x'.repeat(64), Array.from({ length: 20 }, (_, index) => `group-${index}`)],
    ['systematic', ['system']],
  ])('a client certificate may have the user %j with the groups %j', (user, groups) => {
    expect(findIdentityProblem({ user, groups })).toBeUndefined();
  });

  it.each([
    ['', [], '1 to 64 characters'],
    ['x'.repeat(65), [], '1 to 64 characters'],
    ['ada', [''], '1 to 64 characters'],
    [' ada', [], 'no spaces at its ends'],
    ['ada\n', [], 'no control characters'],
    ['ada\u202e', [], 'no control characters'],
    ['system:admin', [], 'reserved by Kubernetes'],
    ['SYSTEM:node:x', [], 'reserved by Kubernetes'],
    ['system:serviceaccount:kube-system:default', [], 'reserved by Kubernetes'],
    ['ada', ['viewers', 'system:masters'], '"system:masters" is a group reserved by Kubernetes'],
    ['ada', Array.from({ length: 21 }, (_, index) => `group-${index}`), 'too many'],
  ])('a client certificate for the user %j with the groups %j is refused with %j', (user, groups, problem) => {
    expect(findIdentityProblem({ user, groups })).toContain(problem);
  });
});

describe('validating the lifetime of a client certificate', () => {
  const { minimum, maximum, user, admin } = clientLifetimes;
  it.each([minimum, maximum, user, admin])('accepts a client certificate lifetime of %d ms', (ttl) => {
    expect(findLifetimeProblem(ttl)).toBeUndefined();
  });
  it.each([minimum - 1, maximum + 1, 0, -1, Number.NaN, Number.POSITIVE_INFINITY])(
    'refuses a client certificate lifetime of %d ms',
    (ttl) => {
      expect(findLifetimeProblem(ttl)).toContain('10m to 8760h');
    },
  );
});
