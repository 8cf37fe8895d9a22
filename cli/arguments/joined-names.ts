/** Commands that take one owner or cluster, followed by other arguments. */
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
