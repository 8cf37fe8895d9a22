import { chooseUploader } from '../../domain/kubeadm/choose-uploader.ts';
import { upgradePartNames } from '../../domain/kubeadm/upgrade-scripts.ts';
import { withoutEtcdTag } from '../../domain/rollout/machine-template.ts';
import { wantedTemplates } from '../../domain/rollout/wanted-templates.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import { runStep } from './step-run.ts';
import { repeatKubeadm } from './repeat-kubeadm.ts';
import { clusterScope, malformed } from './step-context.ts';

/**
 * Uploads kubeadm's configuration for the next template. kubeadm reads it from the cluster when a new Machine joins.
 */
export async function uploadConfig(input: StepInput<'UploadConfig'>): Promise<StepReport> {
  return runStep(input, async (run) => {
    const { desired, machines, generation: step } = input;
    const { version, olderEtcd } = wantedTemplates(input).controlPlane;
    const wanted = olderEtcd === true ? { ...desired, controlPlane: withoutEtcdTag(desired.controlPlane) } : desired;
    await repeatKubeadm(input, run, ({ generation, suffix }) =>
      run.phase(`${upgradePartNames['upload-config']}${suffix}`, ({ remote }, retries) => {
        const uploader = chooseUploader(machines, version, retries);
        if (uploader === undefined) throw malformed(input, 'names no control-plane Machine that has joined');
        return remote.uploadConfig({ ...clusterScope(input), ...uploader, desired: wanted, version, step, generation, retries });
      }),
    );
  });
}
