import { describe, expect, test } from 'vitest';
import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import { markOf, withMarkedTemplates } from '../../../domain/adopt/moved-on.ts';
import { specificationHash } from '../../../domain/commands/apply.ts';
import { orderOf } from '../../../domain/plan/agreed-plan.ts';
import { canonicalHash } from '../../../domain/rollout/canonical-hash.ts';
import { controlPlaneTemplate, olderEtcdTemplate } from '../../../domain/rollout/machine-template.ts';
import { templateParts } from '../../../domain/rollout/template-parts.ts';
import { rolloutId } from '../../../domain/rollout/wanted-templates.ts';
import { mapOwners } from '../../../domain/state/owner.ts';
import { migrateMark } from '../../../stored/migrate-mark.ts';
import { migrateCluster, migrateFleet } from '../../../stored/migrate.ts';
import { changed, onHosts } from '../domain/rollout/support/on-hosts.ts';

const [version, next] = ['v1.36.8', 'v1.37.3'];
const idle = onHosts({ version, workers: 0 });
const { clusterConfiguration, joinNodeRegistration, bootstrap } = idle.desired.controlPlane;
const ntp = { servers: ['ntp.example.com'] };

/** A cluster with all the settings that the two versions of the hash treat differently, or leave out. */
const odd = changed(idle.desired, {
  controlPlane: {
    clusterConfiguration: { ...clusterConfiguration, encryptionAlgorithm: 'RSA-2048', etcd: { extraArgs: {}, imageTag: '3.6.8-0' } },
    joinNodeRegistration: { ...joinNodeRegistration, kubeletExtraArgs: { 'cloud-provider': 'external' } },
    join: { timeouts: { controlPlaneComponentHealthCheck: 900 } },
  },
});
const stored = { ...odd, controlPlane: { ...odd.controlPlane, ntp }, rotateKeys: { all: 1, ca: 1 } };
const today: DesiredCluster = { ...changed(odd, { controlPlane: { bootstrap: { ...bootstrap, ntp } } }), rotateKeys: stored.rotateKeys };

/** What 0.4.0 has computed for `stored`. */
const first = {
  now: 'dbca689000',
  next: 'b1cdbc28e5',
  olderEtcd: '39ad7c93e3',
  plain: '6f6b871101',
  rollout: '0d958475fd',
  parts: {
    'the machine template': '5a301ac7e5',
    kubelet: 'd62e328b90',
    featureGates: '44136fa355',
    encryptionAlgorithm: '044c5c8a96',
    etcd: 'd768982f78',
    'kube-apiserver': '7253ae5d52',
    'kube-controller-manager': '5a085894c2',
    'kube-scheduler': '5a085894c2',
    certSANs: '9ab69ae422',
    "etcd's certSANs": '44136fa355',
    "etcd's image": 'c6a3aac515',
    'control-plane taint': 'b5bea41b6c',
  },
};
const second = { now: controlPlaneTemplate(today.controlPlane, version).hash, next: controlPlaneTemplate(today.controlPlane, next).hash };

const migrate = (state: object, revisions: readonly object[] = []) =>
  migrateCluster(
    { desired: stored, machines: [], ...state },
    3,
    revisions.map((desired) => ({ desired })),
  );

describe("a cluster's state", () => {
  test('has ntp in bootstrap', () => {
    expect(migrate({ previous: stored })).toEqual({ desired: today, previous: today, machines: [] });
  });

  test('keeps current Machines current, also in breakfix, during an upgrade and on the way to a newer etcd', () => {
    const machine = { version, template: first.now };
    const machines = [
      { ...machine, upgrading: { version: next, template: first.next } },
      { version, template: first.olderEtcd },
      { version },
    ];
    expect(migrate({ machines, breakfix: [{ machine }] })).toEqual({
      desired: today,
      machines: [
        { version, template: second.now, upgrading: { version: next, template: second.next } },
        { version, template: olderEtcdTemplate(today.controlPlane, version).hash },
        { version },
      ],
      breakfix: [{ machine: { version, template: second.now } }],
    });
  });

  test('gives an outdated Machine the hash of its revision, so that a rollback makes it current', () => {
    const machines = [{ version, template: first.now }];
    expect(migrate({ desired: idle.desired, machines }, [stored, idle.desired])['machines']).toEqual([{ version, template: second.now }]);
  });

  test('keeps a Machine outdated whose revision is unknown', () => {
    expect(migrate({ machines: [{ version, template: '0123456789' }] })['machines']).toEqual([{ version, template: 'v2:0123456789' }]);
  });

  test('keeps the parts of a Machine comparable', () => {
    const parts = templateParts(today.controlPlane);
    expect(migrate({ machines: [{ version, parts: first.parts }] })['machines']).toEqual([{ version, parts }]);
  });

  test('keeps approvals and ways of the present rollout, and revives no other', () => {
    const rollouts = { approvals: [{ rollout: first.rollout }, { rollout: '0123456789' }], ways: { rollout: first.rollout } };
    const rollout = rolloutId(today);
    expect(migrate({ rollouts })['rollouts']).toEqual({ approvals: [{ rollout }, { rollout: '0123456789' }], ways: { rollout } });
  });

  test('has the agreed plan that the planner makes today', () => {
    const step = { kind: 'UpgradeMachine', change: `${version}/${first.now} → ${next}/${first.next}` };
    const [from, to] = [`${version}/${second.now}`, `${next}/${second.next}`];
    const order = orderOf(today, [{ kind: 'UpgradeMachine', from, to, reasons: [], round: 1 }]);
    const [lane = ''] = Object.keys(order.lanes);
    const plan = { hash: '0123456789', lanes: { [lane]: [step] }, begun: { [lane]: step } };
    expect(migrate({ operations: [{ plan }] })['operations']).toEqual([{ plan: { ...order, begun: { [lane]: order.lanes[lane]?.[0] } } }]);
  });
});

const marking = (template: string) => markOf({ ...idle, machines: idle.machines.map((machine) => ({ ...machine, template })) });

const adopted = (template: string, desired: DesiredCluster) =>
  withMarkedTemplates(idle.machines, migrateMark(marking(template), { ...idle, desired }))[0]?.template;

describe("a cluster's Lease", () => {
  test('names a template that the store knows', () => {
    expect([adopted(first.now, today), adopted(second.now, today)]).toEqual([second.now, second.now]);
  });

  test('names a template that only a later apply brings', () => {
    expect(adopted(first.plain, today)).toBe(controlPlaneTemplate(idle.desired.controlPlane, version).hash);
  });
});

describe("a fleet's member", () => {
  const identity = { uid: 'a' };
  const migrateMember = (member: object) =>
    migrateFleet({ waves: [{ members: [{ identity, ...member }] }] }, 3, new Map([['a', [{ desired: stored }]]]));
  const fleetOf = (member: object) => ({ waves: [{ members: [{ identity, ...member }] }] });
  const change = { desired: today, hash: canonicalHash(today), seenSpecification: specificationHash(today) };

  test('keeps its change valid, although the shape of specifications has changed', () => {
    const [hash, specification] = [canonicalHash(stored), specificationHash(stored)];
    expect(migrateMember({ manifest: hash, specification, change: { desired: stored, hash, seenSpecification: specification } })).toEqual(
      fleetOf({ manifest: change.hash, specification: change.seenSpecification, change }),
    );
  });

  test.for([
    [{ phase: 'Pending' }, {}],
    [{ phase: 'Changing', operation: 'a-apply-2' }, { specification: specificationHash(today) }],
  ])('of 0.2.0 gets the hashes that it lacks: %j', ([progress, added]) => {
    const seenSpecification = canonicalHash(mapOwners(stored, (owner) => ({ ...owner, replicas: 0 })));
    expect(migrateMember({ ...progress, change: { desired: stored, hash: canonicalHash(stored), seenSpecification } })).toEqual(
      fleetOf({ ...progress, ...added, manifest: change.hash, change }),
    );
  });
});
