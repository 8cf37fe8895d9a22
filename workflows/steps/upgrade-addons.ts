import { addonsRolledOut, upgradePartNames } from '../../domain/kubeadm/upgrade-scripts.ts';
import { hasJoined } from '../../domain/state/machine.ts';
import { wantedTemplates } from '../../domain/rollout/wanted-templates.ts';
import type { StepReport } from '../../domain/state/step.ts';
import type { StepInput } from '../../domain/steps/step-input.ts';
import { updateFlannel } from './flannel.ts';
import { runStep } from './step-run.ts';
import { takePrecautions } from './take-precautions.ts';
import { repeatKubeadm } from './repeat-kubeadm.ts';
import { clusterScope, malformed } from './step-context.ts';

/** Upgrades CoreDNS, kube-proxy and flannel after all control-plane Machines have the new version. */
export async function upgradeAddons(input: StepInput<'UpgradeAddons'>): Promise<StepReport> {
  return runStep(input, async (run) => {
    const { desired, machines, generation: step } = input;
    const { version } = wantedTemplates(input).controlPlane;
    const machine = machines.find(
      (candidate) => candidate.role === 'control-plane' && hasJoined(candidate) && candidate.version === version,
    );
    if (machine === undefined) throw malformed(input, `names no control-plane Machine of ${version}`);
    const older = machines.filter((candidate) => hasJoined(candidate) && candidate.version !== version);
    if (older.length > 0) {
      await run.skippable('add-on images', ({ remote }) => remote.carryAddonImages({ ...clusterScope(input), from: [machine], to: older }));
    }
    await repeatKubeadm(input, run, ({ generation, suffix }) =>
      run.phase(`${upgradePartNames.addons}${suffix}`, ({ remote }, retries) =>
        remote.upgradeAddons({ ...clusterScope(input), machine, desired, version, step, generation, retries }),
      ),
    );
    // kubeadm has rewritten CoreDNS's Deployment and Service.
    await takePrecautions(input, run);
    await updateFlannel(input, run, { machine, isRestore: false });
    await run.skippable(addonsRolledOut, ({ draining }) => draining.waitForAddons(clusterScope(input)));
  });
}
