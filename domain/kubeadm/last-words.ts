/**
 * Matches lines in which a kubelet, etcd or a control-plane component reports a fatal error. Valid for both grep -E and
 * JavaScript.
 */
export const ending = '(Error: |panic: |"command failed" err=|flag provided but not defined|"level":"fatal")';

/** Matches errors that repeat until a user changes a setting. Refused connections and timeouts are not among them. */
const permanent =
  '(unknown (shorthand )?flag|flag provided but not defined|unrecognized feature gate|cannot set feature gate|invalid argument|invalid value|strict decoding error|unknown field|no such file or directory|must be specified|not a valid)';

/** Static Pods of the control plane, which a wrong setting in the user's manifest can keep from starting. */
export const controlPlanePods: readonly string[] = ['kube-apiserver', 'kube-controller-manager', 'kube-scheduler', 'etcd'];

const prefix = 'slipway: does not start: ';
const watchEverySeconds = 5;

/**
 * Shell code that makes the bootstrap script fail fast. A background process watches the kubelet and control plane for fatal errors,
 * because kubeadm would wait minutes for a component that can never start. After any other failure, prints each component's latest error.
 */
export const tellLastWords = [
  'slipway_since=$(date +%s)',
  'slipway_words() {',
  `  for slipway_name in ${controlPlanePods.join(' ')}; do`,
  '    find /var/log/pods -path "*/kube-system_$slipway_name-*" -name "*.log" -newermt "@$slipway_since" 2>/dev/null |',
  `      sort | xargs -r grep -hE '${ending}' | sed -E "s/^[^ ]+ std(out|err) [FP] //; s/^/${prefix}$slipway_name: /" | tail -n 1`,
  '  done',
  // Ignores the kubelet's errors about a missing file, because it restarts with that error until kubeadm has written its configuration.
  '  journalctl --unit=kubelet --output=cat --no-pager --since="@$slipway_since" 2>/dev/null |',
  `    grep -E '${ending}' | grep -v 'no such file or directory' | sed 's/^/${prefix}kubelet: /' | tail -n 1`,
  '}',
  // In a subshell, $$ is still the main shell's process ID. systemd ends the background process together with the unit.
  `( while sleep ${watchEverySeconds}; do if slipway_words | grep -E '${permanent}' >&2; then kill $$; exit; fi; done ) &`,
  "trap 'slipway_code=$?; [ $slipway_code -eq 0 ] || slipway_words >&2; exit $slipway_code' EXIT",
] as const;

export type LastWords =
  /** The bootstrap failed, and only a change of settings can help. */
  | { readonly action: 'stop'; readonly reasons: readonly string[] }
  /** The bootstrap failed, but another attempt may succeed. */
  | { readonly action: 'repeat'; readonly reasons: readonly string[] };

/** Decides from the output of a failed bootstrap whether to try it again. */
export function judgeLastWords(output: string): LastWords {
  const said = output.split('\n').flatMap((line) => (line.startsWith(prefix) ? [shorten(line.slice(prefix.length))] : []));
  const reasons = [...new Set(said)];
  const lasting = reasons.filter((reason) => new RegExp(permanent).test(reason));
  return lasting.length > 0 ? { action: 'stop', reasons: lasting } : { action: 'repeat', reasons };
}

/** Shortens 'kube-apiserver: E1223 07:00:01.1 1 run.go:72] "command failed" err="…"' to 'kube-apiserver: …'. */
function shorten(line: string): string {
  const [, name = '', text = ''] = /^([\w-]+): (.*)$/.exec(line) ?? [];
  return `${name}: ${reasonIn(text)}`;
}

function reasonIn(line: string): string {
  const reason = /"command failed" err="((?:[^"\\]|\\.)*)"/.exec(line)?.[1]?.replaceAll('\\"', '"') ?? line;
  return reason.replace(/^.*?Error: /, '').trim();
}

/** Returns the fatal error in a program's output, or else its last line. */
export function findLastWords(output: string): string {
  const lines = output.trim().split('\n');
  const fatal = new RegExp(`${ending}|^F\\d{4} |^invalid (boolean )?value `);
  return reasonIn(lines.findLast((line) => fatal.test(line)) ?? lines.at(-1) ?? '').slice(0, 1000);
}
