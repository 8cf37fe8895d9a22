import { readInside } from './docker.ts';

const openFile = '/run/e2e-gate-is-open';

/** Last line that the test's failing preKubeadmCommands print. Slipway's report of the failure must contain it. */
export const gateComplaint = 'e2e-gate: the licence server said no';

/** preKubeadmCommands that either fail with exit code 3 or wait, until the test creates a marker file on the Machine. */
export const gateCommands = {
  fails: [`test -e ${openFile} || { echo "${gateComplaint}" >&2; exit 3; }`],
  waits: [`until test -e ${openFile}; do sleep 0.2; done`],
} as const;

/** Path of preKubeadmCommands in the manifest, below `spec`. */
export const gateField = 'kubeadmConfigSpec.preKubeadmCommands';

export async function openGate(machine: string): Promise<void> {
  await readInside(machine, `touch ${openFile}`);
}
