import { expect, test } from 'vitest';
import { supportConditions, supportWarning } from '../../../../domain/version/support.ts';

test.for([
  ['v1.34.4', '2026-10-27', 'gives no end-of-support warning', undefined],
  [
    'v1.34.4',
    '2026-10-28',
    'warns that its support has ended',
    'support for Kubernetes v1.34 ended on 2026-10-27: no security fixes after that',
  ],
  [
    'v1.33.2',
    '2026-12-23',
    'warns that its support has ended',
    'support for Kubernetes v1.33 ended on 2026-06-28: no security fixes after that',
  ],
  ['v1.37.3', '2026-12-23', 'gives no end-of-support warning', undefined],
  ['v1.99.0', '2090-01-01', 'gives no end-of-support warning', undefined],
] as const)('creating a cluster of Kubernetes %s on %s %s', ([version, day, , warning]) => {
  expect(supportWarning(version, { now: Date.parse(`${day}T12:00:00Z`) })).toBe(warning);
});

test.for([
  ['2026-12-30', []],
  ['2026-12-31', ['support for Kubernetes v1.35 ends on 2027-02-28: no security fixes after that']],
  ['2027-03-01', ['support for Kubernetes v1.35 ended on 2027-02-28: no security fixes after that']],
] as const)('on %s, a cluster of Kubernetes v1.35 (supported until 2027-02-28) has the end-of-support warnings %j', ([day, messages]) => {
  expect(supportConditions('v1.35.12', Date.parse(`${day}T12:00:00Z`)).map(({ message }) => message)).toEqual(messages);
});
