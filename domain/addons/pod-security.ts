export const ENFORCE_LABEL = 'pod-security.kubernetes.io/enforce';

/** Levels of the Pod Security Standards, from the most permissive. */
const levels = ['privileged', 'baseline', 'restricted'];

/** Violations of `restricted` that `baseline` forbids too, in the words of k8s.io/pod-security-admission. */
const beyondBaseline =
  /host namespaces|hostPort|hostProcess|privileged \(|forbidden (sysctls|AppArmor)|seLinuxOptions|procMount|lifecycle host|"hostPath"|"Unconfined"/;

const baselineCapabilities: ReadonlySet<string> = new Set(
  'AUDIT_WRITE CHOWN DAC_OVERRIDE FOWNER FSETID KILL MKNOD NET_BIND_SERVICE SETFCAP SETGID SETPCAP SETUID SYS_CHROOT'.split(' '),
);

export type PodSecurityRefusal = {
  /** The level that refused the Pod. */
  readonly level: string;
  /** For example "host namespaces (hostNetwork=true)". */
  readonly violations: string;
  /** The strictest level that allows the Pod. */
  readonly needed: string;
};

/** Parses the API server's message for a Pod that Pod Security refused. Undefined for other messages. */
export function readRefusal(message: string): PodSecurityRefusal | undefined {
  const [, level, violations = ''] = /violates PodSecurity "(\w+):[^"]*": (.*)/s.exec(message) ?? [];
  if (level === undefined) return undefined;
  const added = /must not include (.*?) in securityContext\.capabilities\.add/.exec(violations)?.[1]?.match(/\w+/g) ?? [];
  const meetsBaseline = level === 'restricted' && !beyondBaseline.test(violations) && added.every((name) => baselineCapabilities.has(name));
  return { level, violations, needed: meetsBaseline ? 'baseline' : 'privileged' };
}

/** True if a Namespace whose ENFORCE_LABEL has this value accepts the refused Pod. */
export function allows(label: string | undefined, { needed }: PodSecurityRefusal): boolean {
  return label !== undefined && levels.slice(0, levels.indexOf(needed) + 1).includes(label);
}
