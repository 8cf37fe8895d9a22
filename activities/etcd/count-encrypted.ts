import { quote } from '../../domain/kubeadm/quote.ts';
import { etcdctl } from './etcdctl.ts';

/** Number of values in one answer of etcd, which builds each answer in memory. */
const valuesPerPage = 500;

/** Matches the part of a key's name that etcdctl prints without escapes. A value has a colon after the name, so the match ends there. */
const plainName = '[a-z]+:v[0-9]+:[A-Za-z0-9_.-]*';

/**
 * Returns a script that prints a line such as "12 aescbc:v1:one" or "3 identity" for each provider that has stored values in these folders
 * of etcd. The values stay on the Machine. Each folder ends with a slash.
 */
export function countEncryptedScript(folders: readonly string[]): string {
  const get = `${etcdctl} --command-timeout=20s get`;
  return `export LC_ALL=C
for folder in ${folders.map(quote).join(' ')}; do
  keys=$(${get} --prefix --keys-only -- "$folder") || echo failed
  from=$folder
  { printf '%s\\n' "$keys" | awk 'NF && ++count % ${valuesPerPage} == 0'; printf '%s\\n' "\${folder%/}0"; } | while IFS= read -r to; do
    ${get} --write-out=fields -- "$from" "$to" </dev/null || echo failed
    from=$to
  done
done | cut -c 1-400 | awk '
  $0 == "failed" { failed = 1 }
  sub(/^"Value" : "/, "") { found[match($0, /^k8s:enc:${plainName}/) ? substr($0, 9, RLENGTH - 8) : "identity"]++ }
  END { for (prefix in found) print found[prefix], prefix; exit failed }'`;
}

/** Returns the number of values with this prefix in the script's output. */
export function readCount(output: string, prefix: string): number {
  const printed = new RegExp(`^${plainName}`).exec(prefix)?.[0] ?? prefix;
  const [count = 0] =
    output
      .split('\n')
      .map((line) => line.split(' '))
      .find(([, name]) => name === printed) ?? [];
  return Number(count);
}
