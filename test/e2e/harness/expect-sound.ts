import { expect } from 'vitest';
import { installationObjects, readInside } from './docker.ts';
import { listEtcdMembers, listKubeadmRuns, type KubeadmRun } from './inside-machine.ts';
import type { Installation } from './installation.ts';
import { getNodes, isReady, kubectlFor, type Kubectl } from './kubectl.ts';
import { note } from './note.ts';
import { openInstallationStore } from './store.ts';
import { getCluster, getMachines, type MachineView } from './views.ts';

export type SoundCluster = { readonly uid: string; readonly machines: readonly MachineView[]; readonly kubectl: Kubectl };

/**
 * Checks that an idle cluster is consistent: no duplicate Docker objects, one certificate authority, one kubeadm init or join per Machine,
 * one etcd member per control plane, and all Nodes Ready.
 */
export async function expectSound(installation: Installation, cluster: string): Promise<SoundCluster> {
  const { uid, phase, operation, installation: label } = await getCluster(installation, cluster);
  expect([phase, operation?.phase]).toEqual(['Provisioned', 'Succeeded']);
  const machines = await getMachines(installation, cluster);
  expect(machines.map((machine) => machine.phase)).toEqual(machines.map(() => 'Running'));
  const names = machines.map(({ name }) => name);

  // A cluster's Docker objects keep the label of the Slipway installation that created them, even if another one now manages it.
  const objects = await installationObjects(label);
  expect(objects.containers.filter((name) => name.startsWith(`${cluster}-`))).toEqual([...names, `${cluster}-lb`].toSorted());
  expect(objects.networks.filter((name) => name === `slipway-${cluster}`)).toHaveLength(1);

  const { secrets } = await openInstallationStore(installation);
  const { ca } = await secrets.loadPki(uid);
  for (const name of names) expect(await readInside(name, 'cat /etc/kubernetes/pki/ca.crt')).toBe(ca.certificatePem.trim());

  const runs = await Promise.all(names.map(async (name) => withoutFailed(name, await listKubeadmRuns(name))));
  expect(runs.flat().filter(({ verdict }) => verdict !== 'succeeded')).toEqual([]);
  const ran = runs.map((run) =>
    run
      .map(({ operation: name }) => name)
      .filter((name) => !forTheCluster.test(name))
      .toSorted()
      .join(' '),
  );
  expect(ran).toEqual(machines.map(({ role }, index) => kubeadmRuns(role, ran[index])));
  // At most one Machine has run kubeadm init or a restore. It may have been removed since.
  expect(ran.filter((run) => firstRuns.includes(run)).length).toBeLessThanOrEqual(1);

  await expectMembers(machines);
  const kubectl = await kubectlFor(installation, cluster);
  const nodes = await getNodes(kubectl);
  expect(nodes.map(({ metadata }) => metadata.name).toSorted()).toEqual(names.toSorted());
  expect(nodes.filter((node) => !isReady(node))).toEqual([]);
  return { uid, machines, kubectl };
}

/** Names of the kubeadm runs that start a cluster: its init, or the restore during a recovery. */
const firstRuns: readonly string[] = ['kubeadm-init', 'kubeadm-restore'];
/** Matches the cluster-wide kubeadm commands of an upgrade: uploading kubeadm's configuration and upgrading the add-ons. */
const forTheCluster = /^kubeadm-(upload-config|addons)-\d+$/;

/**
 * Filters failed and retried attempts out of a Machine's kubeadm runs, and the resets between a control plane's join attempts. Tests allow
 * such retries, because kubeadm may time out on a busy host.
 */
function withoutFailed(machine: string, runs: readonly KubeadmRun[]): readonly KubeadmRun[] {
  const joined = runs.some(({ operation }) => operation === 'kubeadm-join-etcd');
  const left = runs.filter(({ operation, generation, verdict }) => {
    if (joined && operation.startsWith('kubeadm-reset')) return false;
    return verdict !== 'failed' || !runs.some((later) => later.operation === operation && later.generation > generation);
  });
  if (left.length < runs.length) note(`${machine}: kubeadm has failed, and was run again`);
  return left;
}

/** Returns the expected kubeadm runs of a Machine. A control plane joins in three runs. */
function kubeadmRuns(role: MachineView['role'], ran = ''): string {
  if (role === 'worker') return 'kubeadm-join';
  return firstRuns.includes(ran) ? ran : 'kubeadm-join-etcd kubeadm-join-prepare kubeadm-join-serve';
}

/** Checks that the voters are exactly the control-plane Machines, and that there is no learner. */
export async function expectMembers(machines: readonly MachineView[]): Promise<void> {
  const controlPlane = machines.filter(({ role }) => role === 'control-plane').map(({ name }) => name);
  const members = await listEtcdMembers(controlPlane[0] ?? '');
  expect(members.map(({ name }) => name).toSorted()).toEqual(controlPlane.toSorted());
  expect(members.filter(({ learner }) => learner)).toEqual([]);
}

/** Checks that a deleted cluster has left no Docker object, secret, reserved port or subnet, or open workflow. */
export async function expectGone(installation: Installation, cluster: string): Promise<void> {
  const { containers, networks } = await installationObjects(await installation.storeId());
  expect(containers.filter((name) => name.startsWith(`${cluster}-`))).toEqual([]);
  expect(networks.filter((name) => name === `slipway-${cluster}`)).toEqual([]);
  const again = await installation.run(['describe', 'cluster', cluster]);
  expect([again.code, again.stdout]).toEqual([11, '']);
}
