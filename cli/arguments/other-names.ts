/**
 * Commands of kubeadm, kind, clusterctl and kubectl, and other common words, with the command of Slipway that does the
 * same.
 */
export const otherNames: ReadonlyMap<string, string> = new Map([
  ['upgrade', 'slipway apply -f FILE, with another version in it'],
  ['edit', 'slipway apply -f FILE'],
  ['init', 'slipway create cluster NAME'],
  ['join', 'slipway scale machinedeployment/NAME --replicas N'],
  ['reset', 'slipway delete cluster NAME'],
  ['list', 'slipway get clusters'],
  ['ls', 'slipway get clusters'],
  ['kubeconfig', 'slipway get kubeconfig NAME'],
  ['snapshot', 'slipway backup create cluster/NAME'],
  ['restore', 'slipway recover cluster/NAME'],
  ['rollback', 'slipway rollout undo machinedeployment/NAME'],
  ['undo', 'slipway rollout undo machinedeployment/NAME'],
  ['repair', 'slipway remediate machine NAME'],
  ['exec', 'slipway ssh MACHINE -- COMMAND'],
  ['events', 'slipway history cluster NAME'],
  ['start', 'slipway up'],
  ['stop', 'slipway down'],
]);

/** Returns the help that follows an invalid command line beginning with this word. */
export function helpAfter(word: string | undefined): string {
  const command = otherNames.get(word ?? '');
  return `${command === undefined ? '' : `Here that is: ${command}\n`}(slipway help shows the commands)`;
}
