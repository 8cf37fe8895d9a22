import { OIDC_DEFAULTS } from '../../../api/oidc-login.ts';
import { newestRelease, releaseBefore } from '../../../api/kubernetes-releases.mjs';
import { APPROVE_BEFORE_ANNOTATION } from '../../../api/approval-gates.ts';
import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import { withOldFlannel } from '../old-flannel.ts';
import { simulatedDesired } from '../simulated-world.ts';
import { describeMatrix } from './describe-matrix.ts';
import type { DrivenCluster } from './scenario.ts';
import { ofVersion } from '../agreed-plan.ts';

const [from, to] = [releaseBefore, newestRelease];

describeMatrix({
  name: 'rollouts',
  manifest: (cluster, { controlPlanes, workers }) => {
    const desired = ofVersion(simulatedDesired(cluster, controlPlanes, workers), from);
    const annotations = { ...desired.metadata.annotations, [APPROVE_BEFORE_ANNOTATION]: 'control-plane,after-canary' };
    return { ...desired, metadata: { ...desired.metadata, annotations } };
  },
  drive: async (cluster) => {
    await cluster.create({ controlPlanes: 1, workers: 2 });
    await cluster.apply((desired) => labelled(desired));
    const { state: before } = await cluster.look();
    await cluster.simulate('apply', withOldFlannel);
    await cluster.pauseRollout('control-plane');
    await cluster.apply((desired) => ofVersion(labelled(desired), to));
    await expectWords(cluster);
    await upgradeInPlace(cluster);
    await cluster.undo('worker', before);
    await cluster.delete();
  },
});

/** Gives the kubelets an argument and the next patch release without a free machine, and checks that no Machine was replaced. */
async function upgradeInPlace(cluster: DrivenCluster): Promise<void> {
  const version = to.replace(/\d+$/, (patch) => String(Number(patch) + 1));
  const { state: before } = await cluster.look();
  await cluster.simulate('control/setFreeMachines', (uid) => ({ cluster: uid, count: 0 }));
  await cluster.apply((desired) => withArgument(ofVersion(labelled(desired), version)));
  const { state } = await cluster.look();
  const odd = before.machines.filter(({ uid }) => !state.machines.some((machine) => machine.uid === uid && machine.version === version));
  if (odd.length > 0) throw new Error(`not upgraded in place: ${odd.map(({ name }) => name).join(', ')}`);
}

function withArgument(desired: DesiredCluster): DesiredCluster {
  const machineDeployments = desired.machineDeployments.map((pool) => ({
    ...pool,
    nodeRegistration: { ...pool.nodeRegistration, kubeletExtraArgs: { v: '3' } },
  }));
  return { ...desired, machineDeployments };
}

/** Returns the specification with changed labels on the workers, a change that replaces no Machine. */
function labelled(desired: DesiredCluster): DesiredCluster {
  const machineDeployments = desired.machineDeployments.map((deployment) => ({
    ...deployment,
    machineMetadata: {
      ...deployment.machineMetadata,
      labels: { ...deployment.machineMetadata.labels, 'node.cluster.x-k8s.io/shelf': 'top' },
    },
  }));
  return {
    ...desired,
    machineDeployments,
    remediation: { problemDetector: { monitors: [] } },
    egress: { registries: [] },
    oidc: { ...OIDC_DEFAULTS, issuerURL: 'https://login.test', clientID: 'kubectl' },
  };
}

/** Checks that all Machines have the new version, and that the rollout waited for the approval of a person. */
async function expectWords(cluster: DrivenCluster): Promise<void> {
  const { state } = await cluster.look();
  const gates = (state.rollouts?.approvals ?? []).map(({ gate }) => gate).toSorted();
  const odd = state.machines.filter(({ version }) => version !== to).map(({ name, version }) => `${name} is of ${version}`);
  if (gates.join() !== 'after-canary,control-plane') odd.push(`approved was only ${gates.join()}`);
  if ((state.rollouts?.paused ?? []).length > 0) odd.push('a rollout is still paused');
  if (odd.length > 0) throw new Error(odd.join('\n'));
}
