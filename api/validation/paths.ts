import { checkThat, type Check, type Wrong } from './wrong.ts';

// oxlint-disable-next-line no-control-regex -- refusing control characters is the point
export const CONTROL = /[\u0000-\u001f\u007f]/;

/** Checks that a path is absolute and has no "..", "." or empty parts, and no control characters. */
export const checkAbsolutePath: Check<string> = (path) => {
  const expected = 'write an absolute path without "..", such as "/etc/example/config.yaml"';
  if (CONTROL.test(path)) return { message: 'must not contain control characters', expected };
  if (!path.startsWith('/')) return { message: 'must be an absolute path', expected };
  if (path.length > 512) return { reason: 'Too long', message: 'has more than 512 characters', expected };
  const parts = path.replace(/\/$/, '').split('/').slice(1);
  if (parts.includes('..')) return { message: 'must not contain ".."', expected };
  if (parts.includes('.') || parts.includes('')) return { message: 'must not contain "." or empty parts', expected };
  return undefined;
};

/** Checks a path for a mount. Docker's syntax for mounts uses colons as separators, so a path cannot contain them. */
export const checkMountPath: Check<string> = (path) =>
  checkAbsolutePath(path) ?? (path.includes(':') ? { message: 'must not contain ":"', expected: 'use a path without a colon' } : undefined);

/** Folders that every machine needs. A mount from the manifest must not hide their contents. */
const MACHINE_MOUNTS = new Set([
  '/',
  '/dev',
  '/proc',
  '/sys',
  '/run',
  '/var',
  '/etc',
  '/usr',
  '/lib/modules',
  '/dev/kmsg',
  '/sys/fs/cgroup',
]);

export const HIDES_DIRECTORY: Wrong = {
  reason: 'Forbidden',
  message: 'would hide a directory that the machine needs',
  expected: 'mount into a directory below it',
};

export const checkMountPoint: Check<string> = (path) =>
  checkAbsolutePath(path) ?? (MACHINE_MOUNTS.has(path.replace(/(.)\/$/, '$1')) ? HIDES_DIRECTORY : undefined);

/** Returns whether a path is /tmp, where a container has a mount already. */
export const isTmp = (path: string): boolean => /^\/tmp\/?$/.test(path);

export const checkContainerPath: Check<string> = (path) => checkMountPath(path) ?? (isTmp(path) ? HIDES_DIRECTORY : checkMountPoint(path));

/** Files that kubeadm or Slipway writes, with the reason for refusing them and what to do instead. */
const TAKEN_FILES: readonly (readonly [path: RegExp, message: string, expected: string])[] = [
  [/^\/(etc|usr\/lib|var\/lib|run)\/slipway(\/|-|$)/, 'is where Slipway keeps its own files', 'choose another path'],
  [
    /^\/root\/\.ssh\/authorized_keys$/,
    'may hold the key with which Slipway logs in',
    'add your keys as sshAuthorizedKeys of the user root, in users',
  ],
  [
    /^\/etc\/kubernetes\/pki\/((ca|front-proxy-ca|etcd\/ca)\.(crt|key)|sa\.(pub|key))$/,
    'is written by Slipway',
    'choose another path, or give the pair as a Secret called CLUSTER-ca, -etcd, -proxy or -sa',
  ],
  [
    /^\/etc\/kubernetes\/(pki\/(apiserver(-kubelet-client|-etcd-client)?|front-proxy-client|etcd\/(server|peer|healthcheck-client))\.(crt|key)|((super-)?admin|(bootstrap-)?kubelet|controller-manager|scheduler)\.conf|manifests\/(etcd|kube-apiserver|kube-controller-manager|kube-scheduler)\.yaml)$/,
    'is written by kubeadm',
    'choose another path, or set what you need in clusterConfiguration',
  ],
];

/** Checks the path of a user's file. Refuses files that kubeadm or Slipway writes. */
export const checkFilePath: Check<string> = (path) => {
  const wrong = checkAbsolutePath(path);
  if (wrong !== undefined) return wrong;
  if (path.endsWith('/')) return { message: 'must name a file', expected: 'leave out the final "/"' };
  const taken = TAKEN_FILES.find(([pattern]) => pattern.test(path));
  return taken === undefined ? undefined : { reason: 'Forbidden', message: taken[1], expected: taken[2] };
};

export const checkPermissions = checkThat(/^[0-7]{3,4}$/, {
  message: 'must be octal digits',
  expected: 'write them as a string, such as "0640"',
});

export const checkOwner = checkThat(/^[a-z0-9_][a-z0-9_.-]{0,31}(:[a-z0-9_][a-z0-9_.-]{0,31})?$/, {
  message: 'must be a user, or a user and a group',
  expected: 'write "root:root"',
});

/** Returns the path with one slash before each part and none at its end. */
export const asFolder = (path: string): string => `/${path}/`.replaceAll(/\/+/g, '/').slice(0, -1);
