/** Maps commands of kubeadm, kind, clusterctl and kubectl, and other words that users try, to the equivalent Slipway command. */
export const otherNames: ReadonlyMap<string, string> = new Map([
  ['upgrade', 'slipway apply -f FILE, with the new version in the file'],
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

/** Returns the hint printed after an invalid command line. If its first word is another tool's command, names Slipway's equivalent. */
export function helpAfter(word: string | undefined): string {
  const command = otherNames.get(word ?? '');
  return `${command === undefined ? '' : `In Slipway, use: ${command}\n`}(run "slipway help" for a list of commands)`;
}

/** Commands that accept their target as two words, as in `slipway backup create cluster demo`. */
const VERBS: ReadonlySet<string> = new Set(['scale', 'rollout', 'backup', 'recover']);
const KIND = /^(cl|clusters?|kcp|kubeadmcontrolplanes?|md|machinedeployments?)$/i;
const NAME = /^[a-z0-9][a-z0-9.-]*$/;

/** Joins kind and name, so that `backup create cluster demo` means `backup create cluster/demo`, as in other commands. */
export function joinNames(words: readonly string[]): readonly string[] {
  const verb = words.find((word) => !word.startsWith('-'));
  if (verb === undefined || !VERBS.has(verb)) return words;
  const joins = (index: number): boolean => KIND.test(words[index] ?? '') && NAME.test(words[index + 1] ?? '');
  return words.flatMap((word, index) => {
    if (joins(index)) return [`${word}/${words[index + 1]}`];
    return index > 0 && joins(index - 1) ? [] : [word];
  });
}

/** Rewrites `get hosts` and `get backups` to the commands that list them, and `help host add` to `host add --help`. */
export function asOwnCommand(words: readonly string[]): readonly string[] {
  const [first, second = '', ...rest] = words;
  if (first === 'help' && rest.length > 0) return [second, ...rest, '--help'];
  const listed = first === 'get' ? /^(host|backup)s?$/.exec(second)?.[1] : undefined;
  return listed === undefined ? words : [listed, 'list', ...rest];
}
