import { defined } from '../../api/defined.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { kubeadmOptions } from '../../domain/kubeadm/kubeadm-options.ts';
import type { Restore } from '../../domain/kubeadm/restore-data.ts';
import { stageNames, type BootstrapRole, type KubeadmStage } from '../../domain/kubeadm/scripts.ts';
import type { StepRun } from './perform-step.ts';
import { apiServerBackends } from './api-server-backends.ts';
import { provisionAgain } from './provision-machine.ts';
import { repeatKubeadm, type Attempt, type FailedAttempt } from './repeat-kubeadm.ts';
import { machineTask, type OnMachine, type OnNewMachine } from './step-context.ts';
import { abilitiesOf } from '../../api/provider-abilities.ts';

/**
 * What kubeadm does on the Machine. `prepare-control-plane` is the part of a join that does not change etcd's
 * membership.
 */
type Bootstrap = BootstrapRole | 'prepare-control-plane' | 'restore';

type BootstrapOptions = {
  /** True if the step PrepareControlPlane has run. */
  readonly prepared?: boolean;
  readonly restore?: Restore;
};

/**
 * Runs kubeadm on a Machine until it succeeds. After a lost connection or a restart of the worker, it attaches to the
 * running command. After a failed command, it cleans up etcd's member list and the Machine first, because a learner
 * that never started would make every later join fail.
 */
export async function bootstrapMachine(
  input: OnNewMachine,
  run: StepRun<'add-on images'>,
  bootstrap: Bootstrap,
  { prepared = false, restore }: BootstrapOptions = {},
): Promise<void> {
  const task = machineTask(input);
  const { desired, machines } = input;
  const freeNodeName = (): Promise<void> =>
    run.phase('Node of the failed join', ({ quick }) => (input.isReused ? quick.markNodeNotReady(task) : quick.deleteNode(task)));
  const cleanUp = async ({ attempt, generation, down }: FailedAttempt): Promise<void> => {
    // After a failed join, removes the Machine's etcd member before resetting the Machine. etcd may have promoted it already, and with two
    // voters the remaining one alone could not agree to remove it later.
    if (bootstrap === 'join-control-plane') {
      await run.phase('remove stale etcd member', ({ quick }) => quick.removeStaleEtcdMember({ ...task, machines }));
    }
    if (down !== undefined) {
      // A restore fails instead of recreating a lost Machine, because the backup would have to be copied to it again.
      if (bootstrap === 'restore') throw down;
      if (bootstrap === 'join-worker') {
        // The Node may have got Pods before its host went silent.
        if (abilitiesOf(task.machine.infrastructure).needsFencing) await run.phase('fence', ({ draining }) => draining.awaitFence(task));
        await freeNodeName();
      }
      await provisionAgain(input, run);
      return;
    }
    const reset = await run.phase('reset after kubeadm failed', ({ remote }, retries) =>
      remote.resetMachine({ ...task, generation, retries }),
    );
    // Removes the Node of the failed join. kubeadm refuses a name whose Node is Ready, and Kubernetes reports that for
    // almost a minute after a kubelet has stopped.
    if (bootstrap === 'join-worker' && reset?.undone !== false) {
      await freeNodeName();
    }
    // If one of the manifest's preKubeadmCommands fails, the retry continues at that command. A second failure may leave changes that a
    // reset does not remove, so the Machine is created again. A Machine being restored is kept, because the backup is on it.
    if (reset?.failed === 'before' && attempt > 1 && bootstrap !== 'restore' && !input.isReused) {
      await run.phase('delete the machine after failed preKubeadmCommands', ({ quick }) =>
        quick.deleteMachine({ ...task, madeAgain: true }),
      );
      await provisionAgain(input, run);
    }
  };
  await repeatKubeadm(
    input,
    run,
    async ({ attempt, generation, suffix }) => {
      const kubeadm = async (stage: KubeadmStage, role: BootstrapRole): Promise<void> => {
        await runStage(input, run, { stage, generation, suffix, data: { role, desired }, ...defined({ restore }) });
      };
      switch (bootstrap) {
        case 'init':
          return kubeadm('init', 'init');
        case 'restore':
          return kubeadm('restore', 'init');
        case 'join-worker':
          return kubeadm('join', 'join-worker');
        case 'prepare-control-plane':
          return kubeadm('prepare', 'join-control-plane');
        case 'join-control-plane':
          // Repeats the preparation for the join on a retry, because the reset after the failed attempt has undone it.
          if (!prepared || attempt > 1) await kubeadm('prepare', 'join-control-plane');
          await run.phase(`etcd members healthy${suffix}`, ({ wait }) => wait.waitForHealthyMembers({ ...task, machines }));
          // Adds the Machine's API server to the load balancer now, while no other step changes the control plane. HAProxy uses it only
          // once its /readyz answers.
          await run.phase(`load balancer backend${suffix}`, ({ quick }) => quick.setBackends(apiServerBackends(input, task.machine)));
          return runStage(input, run, { stage: 'etcd', generation, suffix });
      }
    },
    cleanUp,
  );
}

/**
 * Starts the API server of a joining Machine after its etcd member has become a voter. A failure does not undo the join, because that
 * would change etcd's membership while another Machine may be changing it.
 */
export async function startApiServer(input: OnMachine, run: StepRun): Promise<void> {
  await repeatKubeadm(input, run, ({ generation, suffix }) => runStage(input, run, { stage: 'serve', generation, suffix }));
}

type Stage = Omit<Attempt, 'attempt'> & {
  readonly stage: KubeadmStage;
  readonly restore?: Restore;
  readonly data?: { readonly role: BootstrapRole; readonly desired: DesiredCluster };
};

async function runStage(input: OnMachine, run: StepRun, { suffix, ...command }: Stage): Promise<void> {
  const options = kubeadmOptions(
    input.desired,
    machineTask(input).machine,
    command.stage === 'init' || command.stage === 'restore' ? 'init' : 'join',
  );
  return run.phase(
    `${stageNames[command.stage]}${suffix}`,
    async ({ brief, boot, kubeadm }, retries) => {
      const task = machineTask(input);
      // No remediation switches on a Machine that is joining, and it cannot be made again, because etcd may count on its member.
      const isOff = retries > 0 && !beginning.includes(command.stage) && (await brief.lookAtMachine(task)).state === 'stopped';
      if (isOff) await boot.restartMachine({ ...task, since: Date.now() });
      await kubeadm.runKubeadm({ ...task, ...command, retries, options });
    },
    beginning.includes(command.stage) ? 'whileItRuns' : 'full',
  );
}

/** kubeadm stages that begin on an empty Machine. If the Machine is stopped or gone during one of them, the step creates it again. */
const beginning: readonly KubeadmStage[] = ['init', 'join', 'prepare'];
