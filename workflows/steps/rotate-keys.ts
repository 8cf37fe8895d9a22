import { isCancellation, sleep } from '@temporalio/workflow';
import { abilitiesOf } from '../../api/provider-abilities.ts';
import { restartedForKeys } from '../../domain/kubeadm/key-scripts.ts';
import { namesIn } from '../../domain/rollout/rotate-keys.ts';
import type { KeyRotation } from '../../domain/state/key-rotation.ts';
import { controlPlanesOf } from '../../domain/state/machine.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import { backupCluster } from '../backup/backup-cluster.ts';
import { toEvidence } from '../details/evidence.ts';
import type { StepRun } from './perform-step.ts';
import { clusterScope } from './step-context.ts';
import { runStep } from './step-run.ts';

/** Time in which kubelets write new tokens into their Pods, and client libraries read them. Each takes up to a minute, mostly much less. */
const tokensMs = 90_000;

type Input = StepInput<'RotateKeys'>;

/** Runs one phase of a rotation of keys (ADR 55). A repeated phase skips the Machines that have been through it. */
export async function rotateKeys(input: Input): Promise<StepReport> {
  return runStep(input, async (run) => {
    const { desired, rotation, machines } = input;
    const { phase, to, renewedAt = 0 } = rotation;
    const task = { ...clusterScope(input), desired, rotation };
    const { hasApi } = abilitiesOf(desired.controlPlane.infrastructure);
    const tokensAt = hasApi && phase === 'distrust' && to.serviceAccount !== undefined ? renewedAt + tokensMs : 0;
    if (Date.now() < tokensAt) await run.phase('new tokens in Pods', () => sleep(Math.max(1, tokensAt - Date.now())));
    await run.phase('keys in the store', ({ quick }) => quick.advanceKeys(task));
    if (phase === 'review') return { review: await review(input, run, hasApi) };
    if (phase !== 'clean') await visitMachines(input, run);
    if (hasApi && (phase === 'trust' || phase === 'clean')) {
      await run.phase('keys in ConfigMaps', ({ quick }) => quick.publishAuthorities(clusterScope(input)));
    }
    if (phase === 'clean' && namesIn(to).length > 0) await backUpSettled(input, run);
    return { visited: machines.map(({ uid }) => uid), did: `finished the phase ${phase}` };
  });
}

/** A control plane restarts only while all other members of etcd are healthy. */
async function visitMachines(input: Input, run: StepRun): Promise<void> {
  const { desired, rotation, machines, generation } = input;
  const task = { ...clusterScope(input), desired, rotation, generation };
  const controlPlanes = controlPlanesOf(machines);
  for (const machine of controlPlanes) {
    const restarted = restartedForKeys({ machine, phase: rotation.phase, names: namesIn(rotation.to) });
    await run.phase(`${machine.name}: keys`, async ({ brief, wait, quick, kubeadm }, retries) => {
      if (!(await brief.lacksKeys({ ...task, machine }))) return;
      const member = { ...clusterScope(input), machine, machines: controlPlanes };
      if (controlPlanes.length > 1 && restarted.includes('kube-apiserver')) await wait.waitForHealthyMembers(member);
      if (controlPlanes.length > 1 && restarted.includes('etcd')) await quick.moveEtcdLeader(member);
      await kubeadm.giveKeys({ ...task, machines: [machine], retries });
    });
  }
  const workers = machines.filter(({ role }) => role === 'worker');
  if (rotation.phase === 'use' || workers.length === 0) return;
  await run.phase('keys on workers', ({ delivery }, retries) => delivery.giveKeys({ ...task, machines: workers, retries }));
}

/** Takes a backup too, because no earlier one has the keys that the cluster will trust. */
async function review(input: Input, run: StepRun<'backup'>, hasApi: boolean): Promise<KeyRotation['review']> {
  const { desired, rotation } = input;
  const task = { ...clusterScope(input), desired, rotation };
  const dependents = hasApi ? await run.phase('users of the old keys', ({ delivery }) => delivery.reviewKeys(task)) : [];
  await run.skippable('backup', () => backUp(input, 'the cluster has new keys'));
  return { dependents, restartedPods: desired.rotateKeys?.restartPods === true };
}

/** Takes a backup with only the remaining keys, from which an older store gets them. A failure only warns, because the rotation is over. */
async function backUpSettled(input: Input, run: StepRun): Promise<void> {
  try {
    await run.phase('backup', () => backUp(input, 'the rotation of keys has ended'), 'none');
  } catch (error) {
    if (isCancellation(error)) throw error;
    run.warn([`no backup was taken after the rotation: ${toEvidence(error, input.stepId).message}`]);
  }
}

function backUp({ identity }: Input, reason: string) {
  return backupCluster({ cluster: identity.name, uid: identity.uid, origin: 'manual', actor: 'slipway', reason });
}
