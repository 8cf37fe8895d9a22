import { describe, expect, test } from 'vitest';
import { compareDesired } from '../../../../api/compare/compare-desired.ts';
import type { DesiredCluster, NodeRegistration } from '../../../../api/desired-cluster.ts';
import { SAFEGUARD_NAMES } from '../../../../api/safeguards.ts';
import { formatPath } from '../../../../api/validation/hidden.ts';
import { settleSafeguards } from '../../../../domain/commands/settle-safeguards.ts';
import { controlPlaneTemplate, workerTemplate } from '../../../../domain/rollout/machine-template.ts';
import { addonsHash, wantedPublished } from '../../../../domain/rollout/published.ts';
import { outdatedControlPlanes, outdatedWorkers } from '../../../../domain/rollout/rollout-turn.ts';
import { templateParts } from '../../../../domain/rollout/template-parts.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { mapOwners } from '../../../../domain/state/owner.ts';
import { listFields } from '../../api/support/field-examples.ts';
import { bareCluster, clusterOf } from '../../api/support/parse-good.ts';
import { accepted } from '../support/clusters.ts';
import { applying } from '../support/commands.ts';
import { changed, from, later, onHosts, planOf } from './support/on-hosts.ts';

const hashesOf = ({ controlPlane, machineDeployments }: DesiredCluster, version?: string): readonly string[] => [
  controlPlaneTemplate(controlPlane, version ?? controlPlane.version).hash,
  ...machineDeployments.map((deployment) => workerTemplate(deployment, version ?? deployment.version).hash),
];

const outdatedIn = (state: ClusterState): readonly string[] => [
  ...outdatedControlPlanes(state).keys(),
  ...state.desired.machineDeployments.flatMap((deployment) => [...outdatedWorkers(state, deployment).keys()]),
];

// Running Machines have these hashes. If one changes, give the new setting its first value in machine-spec.ts.
test('the hashes of released Machines stay', () => {
  const { desired } = onHosts();
  expect(hashesOf(desired, 'v1.36.8')).toEqual(['v2:6f6b871101', 'v2:03ca862f24']);
  expect(hashesOf(settleSafeguards(desired), 'v1.36.8')).toEqual(['v2:d0713dd140', 'v2:bcf499e21a']);
});

const registration = (before: NodeRegistration): NodeRegistration => ({
  imagePullPolicy: 'IfNotPresent',
  imagePullSerial: true,
  ...before,
});

const written = (each: DesiredCluster) => [wantedPublished(each, { version: from }), addonsHash(each), templateParts(each.controlPlane)];

/** Stands for a migration that adds a field at every level, and writes each optional setting out. */
function migrated(before: DesiredCluster): DesiredCluster {
  const added = { newField: 'its default' };
  const desired = mapOwners(before, (owner) => ({
    ...owner,
    ...added,
    infrastructure: { ...owner.infrastructure, ...added, preLoadImages: [] },
    bootstrap: { ...owner.bootstrap, ...added, bootCommands: [], mounts: [], kubeletConfiguration: {} },
    join: { ...added, skipPhases: [], timeouts: {} },
    safeguards: { ...added, ...Object.fromEntries(SAFEGUARD_NAMES.map((name) => [name, false])) },
  }));
  const { clusterConfiguration: config, joinNodeRegistration } = desired.controlPlane;
  const clusterConfiguration = {
    ...config,
    ...added,
    apiServer: { ...config.apiServer, ...added, extraEnvs: [] },
    etcd: { ...config.etcd, ...added, serverCertSANs: [] },
    imageRepository: 'registry.k8s.io',
    certificateValidityPeriodDays: 365,
  };
  return {
    ...desired,
    controlPlane: { ...desired.controlPlane, clusterConfiguration, joinNodeRegistration: registration(joinNodeRegistration) },
    machineDeployments: desired.machineDeployments.map((each) => ({ ...each, nodeRegistration: registration(each.nodeRegistration) })),
  };
}

describe('a later release', () => {
  test('adds fields with defaults, and no Machine is outdated', () => {
    const state = onHosts({ controlPlanes: 3, workers: 2 });
    expect(outdatedIn({ ...state, desired: migrated(state.desired) })).toEqual([]);
  });

  test('adds fields with defaults, and nothing is written into the cluster again', () => {
    const { desired } = onHosts();
    expect(written(migrated(desired))).toEqual(written(desired));
  });

  test('adds fields with defaults during a change in place, and the change still replaces no Machine', () => {
    const state = onHosts({ workers: 2 });
    const pool = { nodeRegistration: { kubeletExtraArgs: { v: '3' }, ignorePreflightErrors: [] } };
    const changing = accepted(applying(state, changed(state.desired, { pool }), {}, later));
    const steps = planOf({ ...changing, desired: migrated(changing.desired) });
    expect(steps.map(({ kind }) => kind)).toEqual(['ConfigureMachine', 'ConfigureMachine']);
  });

  test('changes a default, and an unchanged manifest gives it only to new clusters', () => {
    // The cluster is from a release in which all safeguards were off by default.
    const state = onHosts({ controlPlanes: 3, workers: 2 });
    expect(outdatedIn(accepted(applying(state, state.desired, {}, later)))).toEqual([]);
    expect(outdatedIn({ ...state, desired: settleSafeguards(state.desired) })).toHaveLength(5);
  });
});

test('a field of a manifest changes a hash if and only if the plan announces a rollout for it', () => {
  const fields = listFields('honoured').filter(({ kind }) => /^(Kubeadm|MachineDeployment)|MachineTemplate$/.test(kind));
  const wrong = fields.flatMap((field) => {
    const [before, after] = [settleSafeguards(bareCluster(field.kind)), settleSafeguards(clusterOf(field))];
    const effects = compareDesired(before, after).map(({ effect }) => effect);
    if (effects.includes('immutable') || effects.includes('machines')) return [];
    const isOtherHash = hashesOf(before).join() !== hashesOf(after).join();
    return isOtherHash === effects.includes('rollout') ? [] : [`${field.kind} ${formatPath(field.path)}`];
  });
  expect(wrong).toEqual([]);
});

test("the time that a joining control plane gets for its components is in no Machine's hash", () => {
  const { desired } = onHosts();
  const patient = changed(desired, { controlPlane: { join: { timeouts: { controlPlaneComponentHealthCheck: 900 } } } });
  expect(hashesOf(patient)).toEqual(hashesOf(desired));
});
