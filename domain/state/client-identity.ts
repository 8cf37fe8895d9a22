/**
 * User and groups of a client certificate. Kubernetes reads the user from the common name and the groups from the
 * organizations.
 */
export type ClientIdentity = { readonly user: string; readonly groups: readonly string[] };

/** Returns the name that only one kubeconfig's certificate has: as its user, or as a group if `--user` names the person. */
export const subjectName = (id: string): string => `slipway:kubeconfig:${id}`;

const MINUTE_MS = 60 * 1000;
const DAY_MS = 24 * 60 * MINUTE_MS;

/**
 * Lifetimes of client certificates in milliseconds. Kubernetes cannot revoke a certificate, so a user's lasts one day.
 * The administrator's lasts a year, like those that kubeadm makes.
 */
export const clientLifetimes = { minimum: 10 * MINUTE_MS, maximum: 365 * DAY_MS, user: DAY_MS, admin: 365 * DAY_MS } as const;

/** Maximum lengths that X.520 allows for a common name and an organization. */
const LONGEST_NAME = 64;
const MOST_GROUPS = 20;

/**
 * Returns why Slipway refuses a certificate for this identity, or undefined if it allows one. Names that begin with
 * "system:" belong to Kubernetes: its components, service accounts, and the group system:masters, which bypasses RBAC
 * and could never be revoked.
 */
export function findIdentityProblem({ user, groups }: ClientIdentity): string | undefined {
  if (groups.length > MOST_GROUPS) return `${groups.length} groups are too many: at most ${MOST_GROUPS}`;
  return nameProblem('user', user) ?? groups.map((group) => nameProblem('group', group)).find((problem) => problem !== undefined);
}

/** Returns why Slipway refuses a certificate with this lifetime, or undefined if it allows it. */
export function findLifetimeProblem(ttlMs: number): string | undefined {
  if (ttlMs >= clientLifetimes.minimum && ttlMs <= clientLifetimes.maximum) return undefined;
  return 'the lifetime must be from 10m to 8760h (a year): a longer one is unsafe, because certificates cannot be revoked, and a shorter one may fail if clocks differ';
}

function nameProblem(what: 'user' | 'group', name: string): string | undefined {
  if (name === '' || name.length > LONGEST_NAME) return `the name of a ${what} must have 1 to ${LONGEST_NAME} characters`;
  if (/^\s|\s$|[\p{Cc}\p{Cf}]/u.test(name)) return `the name of a ${what} must have no control characters, and no spaces at its ends`;
  // A certificate with such a name would share the rights of another kubeconfig.
  if (name.startsWith(subjectName(''))) return `"${name}" is a ${what} reserved by Slipway for the kubeconfig with that ID`;
  if (!/^system:/i.test(name)) return undefined;
  return `"${name}" is a ${what} reserved by Kubernetes: names must not begin with "system:"`;
}
