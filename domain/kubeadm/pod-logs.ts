import { controlPlanePods, ending } from './last-words.ts';

/** Scripts that read the logs of a control plane's static Pods from its disk, because `kubectl logs` needs the API server. */

const newestFirst = (pod: string): string => `ls -t /var/log/pods/kube-system_${pod}-*/${pod}/*.log 2>/dev/null`;
const withoutPrefix = "sed -E 's/^[^ ]+ std(out|err) [FP] //'";

/** Returns the script that prints the end of a static Pod's log, across its last restart. Undefined: no static Pod has that name. */
export function podLogScript(pod: string, lines: number): string | undefined {
  if (!controlPlanePods.includes(pod)) return undefined;
  return `${newestFirst(pod)} | head -n 2 | tac | xargs -r tail -qn ${lines} | tail -n ${lines} | ${withoutPrefix}`;
}

/** Returns the script that prints "POD: LINE" for the last lines of each static Pod that does not run, or has just crashed. */
export function crashesScript(lines: number): string {
  return [
    `for pod in ${controlPlanePods.join(' ')}; do`,
    // The kernel keeps 15 characters of a program's name.
    '  if grep -qsx "$(printf %.15s "$pod")" /proc/[0-9]*/comm; then',
    `    log=$(${newestFirst('$pod')} | sed -n 2p | xargs -r -I{} find {} -mmin -2 | xargs -r grep -lE '${ending}') || true`,
    `  else log=$(${newestFirst('$pod')} | sed -n 1p) || true; fi`,
    `  [ -z "$log" ] || tail -n ${lines} "$log" | ${withoutPrefix} | sed "s/^/$pod: /"`,
    'done',
  ].join('\n');
}
