import { describe, expect, test } from 'vitest';
import type { Amount } from '../../../../api/rollout-settings.ts';
import { canonicalHash } from '../../../../domain/rollout/canonical-hash.ts';
import { outdatedReasons, type OutdatedBy } from '../../../../domain/rollout/outdated.ts';
import { resolveAmounts } from '../../../../domain/state/resolve-amount.ts';
import { wantedTemplates } from '../../../../domain/rollout/wanted-templates.ts';
import { machine, now } from '../support/clusters.ts';
import { image, newer, older, pool, upgraded, wanted, withControlPlane, withPools } from './support/desired-changes.ts';
import { defined } from '../../../../api/defined.ts';

describe('maxSurge and maxUnavailable', () => {
  type Given = Amount | undefined;
  type Row = readonly [replicas: number, maxSurge: Given, maxUnavailable: Given, surge: number, unavailable: number];
  const rows: readonly Row[] = [
    [3, undefined, undefined, 1, 0],
    [3, 2, 1, 2, 1],
    [10, '25%', '25%', 3, 2],
    [3, '10%', '10%', 1, 0],
    [1, '100%', '100%', 1, 1],
    [4, 0, 0, 0, 1],
    [4, 0, '10%', 0, 1],
    [4, '0%', '0%', 0, 1],
    [0, '50%', '50%', 0, 1],
  ];
  test.each(rows)(
    'for %s replicas, maxSurge %s and maxUnavailable %s resolve to %s surge and %s unavailable Machines',
    (replicas, maxSurge, maxUnavailable, surge, unavailable) => {
      expect(resolveAmounts(replicas, defined({ maxSurge, maxUnavailable }))).toEqual({ maxSurge: surge, maxUnavailable: unavailable });
    },
  );
});

const day = 24 * 60 * 60 * 1000;
const by = (facts: Partial<OutdatedBy> = {}): OutdatedBy => ({
  template: { hash: 'aaaa', version: newer },
  infrastructure: { extraMounts: [] },
  asOf: now,
  ...facts,
});
const made = { version: newer, template: 'aaaa', createdAt: now - day };

describe('whether and why a Machine is outdated', () => {
  const rows: readonly (readonly [why: string, made: object, wanted: Partial<OutdatedBy>, reasons: readonly string[]])[] = [
    ['a Machine that is up to date is not outdated', made, {}, []],
    ['a Machine with another version is outdated', { ...made, version: older }, {}, [`version ${older} → ${newer}`]],
    ['a Machine with another template is outdated', { ...made, template: 'bbbb' }, {}, ['template bbbb → aaaa']],
    ['a Machine without a recorded template hash is not outdated if its version matches', { version: newer }, {}, []],
    [
      'a Machine without a recorded template hash is outdated if its image differs',
      { version: newer },
      { infrastructure: { extraMounts: [], customImage: 'b' } },
      ['its infrastructure template has changed'],
    ],
    [
      'a Machine created before rollout.after is outdated',
      made,
      { rollout: { after: now } },
      ['created before 2026-11-20 12:00:00 UTC, the time after which all older Machines are replaced'],
    ],
    ['a Machine is not outdated while rollout.after is in the future', made, { rollout: { after: now + 1 } }, []],
    ['a Machine created after rollout.after is not outdated', { ...made, createdAt: now }, { rollout: { after: now } }, []],
    [
      'a Machine whose certificates expire soon is outdated',
      { ...made, createdAt: now - 351 * day },
      { rollout: { certificatesExpiryDays: 14 } },
      ['its certificates expire within 14 days'],
    ],
    [
      'a Machine whose certificates are valid for long enough is not outdated',
      { ...made, createdAt: now - 350 * day },
      { rollout: { certificatesExpiryDays: 14 } },
      [],
    ],
  ];
  test.each(rows)('a Machine is outdated if it differs from the specification: %s', (_why, facts, changeRequest, reasons) => {
    expect(outdatedReasons(machine('w-1', 'Running', facts), by(changeRequest))).toEqual(reasons);
  });
});

describe('the template of new Machines', () => {
  const cluster = wanted(3, [{ replicas: 2 }]);
  const both = upgraded(cluster);
  const workerOf = (machines: Parameters<typeof wantedTemplates>[0]['machines'], desired = both): string | undefined =>
    wantedTemplates({ desired, machines }).workers.get(pool)?.version;
  const [cp1, cp2] = [machine('cp-1', 'Running', { version: older }), machine('cp-2', 'Running', { version: newer })];

  test('new workers get the version of the oldest control plane until it is gone', () => {
    expect(workerOf([cp1, cp2])).toBe(older);
    expect(workerOf([{ ...cp1, phase: 'Deleting' }, cp2])).toBe(older);
    expect(workerOf([cp2])).toBe(newer);
    // A control plane that has not joined yet serves no worker, so its Kubernetes version does not limit the workers' version.
    expect(workerOf([cp2, machine('cp-3', 'Provisioned', { version: older })])).toBe(newer);
    expect(workerOf([])).toBe(newer);
    expect(workerOf([cp2], withControlPlane({ version: newer })(cluster))).toBe(older);
  });

  test("a template's hash changes with image, version and failure domain, but not with fields that are updated in place, such as labels", () => {
    const hashOf = (desired = cluster): string | undefined => wantedTemplates({ desired, machines: [] }).workers.get(pool)?.hash;
    const inPlace = {
      replicas: 9,
      minReadySeconds: 5,
      deletePolicy: 'Newest',
      machineMetadata: { labels: { a: 'b' }, annotations: {} },
      taints: [],
      deletion: { drainTimeoutMs: 1 },
      rollout: { maxSurge: 3 },
    } as const;
    expect(hashOf(withPools(inPlace)(cluster))).toBe(hashOf());
    expect(hashOf(withPools(image('b'))(cluster))).not.toBe(hashOf());
    expect(hashOf(withPools({ failureDomain: 'b' })(cluster))).not.toBe(hashOf());
    expect(hashOf(withPools({ version: newer })(cluster))).not.toBe(hashOf());
  });

  test("a template's hash does not depend on the order of keys or on undefined values", () => {
    expect(canonicalHash({ a: 1, b: [{ c: 2, d: undefined }] })).toBe(canonicalHash({ b: [{ c: 2 }], a: 1 }));
    expect(canonicalHash([1, 2])).not.toBe(canonicalHash([2, 1]));
  });
});
