/**
 * Shell script that prints the kubelet's latest error about starting, getting its certificate or registering its Node. Ignores other
 * errors, which are usually transient, and those of system:anonymous, which only follow from the missing certificate.
 */
export const kubeletProblemScript =
  "journalctl --unit=kubelet --output=cat --no-pager --since=-30s | grep -E '^E[0-9]{4} .*\\] \"(command failed|Failed while requesting a signed certificate|Unable to register node)' | grep -v system:anonymous | tail -n 1";

/** Matches klog's format: severity, date, time, process, place] "message" err="reason" … */
const entry = /^E\d{4} .*?\] ("(?:[^"\\]|\\.)*")(?: err=("(?:[^"\\]|\\.)*"))?/;
/** Prefixes of kubelet errors that name only the failed action. Slipway strips them to show the cause. */
const attempts = /^(?:failed to run Kubelet|cannot create certificate signing request|Internal error occurred): /;

/** Returns the reason in an error line of the kubelet's log, or undefined if the line contains none. */
export function readKubeletProblem(line: string): string | undefined {
  const [, message, reason = message] = entry.exec(line.trim()) ?? [];
  if (reason === undefined) return undefined;
  let text = unquote(reason);
  while (attempts.test(text)) text = text.replace(attempts, '');
  return text;
}

/** Decodes a string quoted by Go, whose format is almost that of JSON. */
function unquote(quoted: string): string {
  try {
    return String(JSON.parse(quoted));
  } catch {
    return quoted.slice(1, -1);
  }
}
