import * as fc from 'fast-check';
import { describe, expect, test } from 'vitest';
import { nameMissingMachines, nameSuffix } from '../../../../domain/plan/name-machines.ts';
import { desired, machine } from '../support/clusters.ts';
import { withPools } from '../rollout/support/desired-changes.ts';

/** Generates UUIDs like a workflow: the same sequence for the same seed. */
function uuids(seed: number): () => string {
  let count = seed;
  return () => {
    count += 1;
    const hex = (Math.imul(count, 0x9e3779b1) >>> 0).toString(16).padStart(8, '0');
    return `${hex}-${hex.slice(0, 4)}-4${hex.slice(1, 4)}-8${hex.slice(5)}-${hex}0000`;
  };
}

const label = /^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?$/;

describe('naming new Machines', () => {
  test('each missing Machine gets a unique name that is a valid DNS label', async () => {
    const check = fc.property(fc.constantFrom(1, 3, 5), fc.nat({ max: 40 }), fc.integer(), (controlPlanes, workers, seed) => {
      const names = nameMissingMachines({ desired: desired(controlPlanes, workers), existing: [], newUid: uuids(seed) }).map(
        ({ name }) => name,
      );
      return names.length === controlPlanes + workers && new Set(names).size === names.length && names.every((name) => label.test(name));
    });
    await expect(fc.assert(check, { numRuns: 200 })).resolves.toBeUndefined();
  });

  test('a new Machine gets its name prefix, role and version from its control plane or MachineDeployment', () => {
    const named = nameMissingMachines({ desired: desired(1, 1), existing: [], newUid: uuids(1) });
    expect(named).toMatchObject([
      {
        name: expect.stringMatching(/^demo-control-plane-[a-z0-9]{5}$/),
        role: 'control-plane',
        owner: 'demo-control-plane',
        version: 'v1.34.4',
      },
      { name: expect.stringMatching(/^demo-md-0-[a-z0-9]{5}$/), role: 'worker', owner: 'demo-md-0', version: 'v1.34.4' },
    ]);
  });

  test('the same sequence of UUIDs gives the same Machine names, so that a replay repeats them', () => {
    const request = { desired: desired(3, 3), existing: [] };
    expect(nameMissingMachines({ ...request, newUid: uuids(7) })).toEqual(nameMissingMachines({ ...request, newUid: uuids(7) }));
  });

  test('names are generated only for the Machines that a cluster still lacks', () => {
    const request = { desired: desired(3, 2), newUid: uuids(1) };
    const existing = [machine('cp-1'), machine('w-1')];
    expect(nameMissingMachines({ ...request, existing }).map(({ owner }) => owner)).toEqual([
      'demo-control-plane',
      'demo-control-plane',
      'demo-md-0',
    ]);
    expect(
      nameMissingMachines({ ...request, existing: ['cp-1', 'cp-2', 'cp-3', 'w-1', 'w-2', 'w-3'].map((name) => machine(name)) }),
    ).toEqual([]);
  });

  test('a new Machine never gets a name that is in use, even if its UUID leads to one', () => {
    const same = '00000000-0000-4000-8000-000000000000';
    const existing = machine('w-1', 'Running', { name: `demo-md-0-${nameSuffix(same)}` });
    const sequence = [same, same, '11111111-0000-4000-8000-000000000000', same];
    const [named] = nameMissingMachines({
      desired: desired(0, 2),
      existing: [existing],
      newUid: () => sequence.shift() ?? '22222222-0000-4000-8000-000000000000',
    });
    expect(named?.name).toBe(`demo-md-0-${nameSuffix('11111111-0000-4000-8000-000000000000')}`);
  });

  test("the random part of a Machine's name has no characters that are easily confused", async () => {
    const check = fc.property(fc.uuid(), (uuid) => /^[bcdfghjklmnpqrstvwxz2456789]{5}$/.test(nameSuffix(uuid)));
    await expect(fc.assert(check)).resolves.toBeUndefined();
  });

  describe('failure domains of new Machines', () => {
    const failureDomains = [
      { name: 'a', controlPlane: true },
      { name: 'b', controlPlane: true },
      { name: 'workers', controlPlane: false },
    ];
    const domainsOf = (controlPlanes: number, existing: readonly ReturnType<typeof machine>[] = []) =>
      nameMissingMachines({ desired: { ...desired(controlPlanes, 1), failureDomains }, existing, newUid: uuids(1) })
        .filter(({ role }) => role === 'control-plane')
        .map(({ failureDomain }) => failureDomain);

    test('new control planes are spread evenly over the failure domains that accept them', () => {
      expect(domainsOf(5)).toEqual(['a', 'b', 'a', 'b', 'a']);
    });

    test('a new control plane goes to the failure domain with the fewest Machines; those being removed count only to break a tie', () => {
      const present = [machine('cp-1', 'Running', { failureDomain: 'a' }), machine('cp-2', 'Running', { failureDomain: 'b' })];
      expect(domainsOf(3, present)).toEqual(['a']);
      const leaving = machine('cp-1', 'Running', { failureDomain: 'a', deletion: { actor: 'ada', at: 1 } });
      expect(
        domainsOf(4, [leaving, machine('cp-2', 'Running', { failureDomain: 'b' }), machine('cp-3', 'Running', { failureDomain: 'a' })]),
      ).toEqual(['b', 'a']);
    });

    test('a worker gets the failure domain of its MachineDeployment, and none if the cluster has none', () => {
      const plain = desired(1, 1);
      const placed = withPools({ failureDomain: 'workers' })({ ...plain, failureDomains });
      const named = nameMissingMachines({ desired: placed, existing: [], newUid: uuids(1) });
      expect(named.map(({ failureDomain }) => failureDomain)).toEqual(['a', 'workers']);
      expect(nameMissingMachines({ desired: plain, existing: [], newUid: uuids(1) }).every((one) => !('failureDomain' in one))).toBe(true);
    });
  });
});
