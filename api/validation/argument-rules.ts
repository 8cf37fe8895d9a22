import { itemsAt, textAt, type WrittenArgument } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { judgeArguments, splitItems, type ProgramArguments } from '../read/program-arguments.ts';
import type { Resource } from '../read/read-resources.ts';
import { KUBEADM_COMMANDS } from '../read/secret-sources.ts';
import { KUBEADM_MOUNTS, type Component } from './arguments.ts';
import { asFolder } from './paths.ts';
import type { Wrong } from './wrong.ts';

/** A rule for the flags that match `flag`. The pattern and the names may also be "flag=item", for an item of a flag's list. */
type Rule = { readonly flag: RegExp; readonly excludes?: string; readonly needs?: string; readonly excludesKubeadms?: string };

/** Combinations of flags with which a program does not start. */
const RULES: Readonly<Partial<Record<Component, readonly Rule[]>>> = {
  'kube-apiserver': [
    { flag: /^oidc-/, excludes: 'authentication-config' },
    { flag: /^oidc-/, needs: 'oidc-issuer-url' },
    { flag: /^oidc-/, needs: 'oidc-client-id' },
    { flag: /^authorization-(mode$|webhook-)/, excludes: 'authorization-config' },
    { flag: /^authorization-webhook-config-file$/, needs: 'authorization-mode=Webhook' },
    { flag: /^authorization-mode=Webhook$/, needs: 'authorization-webhook-config-file' },
    { flag: /^authorization-policy-file$/, needs: 'authorization-mode=ABAC' },
    { flag: /^authorization-mode=ABAC$/, needs: 'authorization-policy-file' },
    { flag: /^admission-control$/, excludesKubeadms: 'enable-admission-plugins' },
    { flag: /^service-account-signing-endpoint$/, excludesKubeadms: 'service-account-signing-key-file' },
  ],
  'kube-controller-manager': [
    { flag: /^node-cidr-mask-size-ipv[46]$/, excludes: 'node-cidr-mask-size' },
    { flag: /^cluster-signing-[\w-]+-(cert|key)-file$/, excludesKubeadms: 'cluster-signing-cert-file' },
  ],
  kubelet: [{ flag: /^(system|kube)-reserved-cgroup$/, excludes: 'reserved-cpus' }],
};

const namesOf = ({ name, value }: WrittenArgument): readonly string[] =>
  value === '' ? [] : [name, ...splitItems(value).map((item) => `${name}=${item}`)];

/** True if kubeadm patches the static Pods. A patch can add and remove arguments. */
const hasPatches = ({ program, document, config }: ProgramArguments): boolean =>
  program !== 'kubelet' &&
  KUBEADM_COMMANDS.some((command) => (textAt(document, [...config, command, 'patches', 'directory']) ?? '') !== '');

const judgeCombination = (argument: WrittenArgument, all: ProgramArguments): Wrong | undefined => {
  const { program, written } = all;
  const given = new Set(written.flatMap(namesOf));
  const forbid = (other: string, expected: string): Wrong => ({
    reason: 'Forbidden',
    message: `${program} does not start ${other}`,
    expected,
  });
  for (const { flag, excludes, needs, excludesKubeadms } of RULES[program] ?? []) {
    const name = namesOf(argument).find((each) => flag.test(each));
    if (name === undefined) continue;
    if (excludes !== undefined && given.has(excludes)) return forbid(`with both --${name} and --${excludes}`, 'keep one of them');
    if (hasPatches(all)) continue;
    if (needs !== undefined && !given.has(needs)) return forbid(`with --${name} but without --${needs}`, 'add that, or leave this out');
    if (excludesKubeadms !== undefined) return forbid(`with both --${name} and --${excludesKubeadms}, which kubeadm sets`, 'leave it out');
  }
  if (argument.name !== 'disable-admission-plugins') return undefined;
  const lists = written.filter(({ name }) => name === 'enable-admission-plugins');
  const enabled = lists.length === 0 ? ['NodeRestriction'] : lists.flatMap(({ value }) => splitItems(value));
  const both = splitItems(argument.value).find((plugin) => enabled.includes(plugin));
  if (both === undefined) return undefined;
  return forbid(
    `with the plugin ${both} both enabled${lists.length === 0 ? ' by kubeadm' : ''} and disabled`,
    'set enable-admission-plugins to a list without it, or do not disable it',
  );
};

/** Refuses arguments that exclude each other, or lack one that they need. */
export const checkArgumentRules = (resources: readonly Resource[]): readonly ManifestProblem[] =>
  judgeArguments(resources, judgeCombination);

/** Matches the flags whose value is a file or folder. Others can begin with a slash as well, such as etcd-prefix. */
const FILE_FLAG = /(file|config|-path|-dir|-certificate|-authority|-key|-cert|-cacert|-outputs)$/;

/** What every container has, and the mounts of the safeguard auditLog. */
const ALSO_THERE = ['/dev', '/etc/kubernetes/slipway', '/var/log/kubernetes/audit'];

const judgeFile = ({ name, value }: WrittenArgument, { program, document, parent }: ProgramArguments): Wrong | undefined => {
  if (program === 'kubelet' || !FILE_FLAG.test(name) || !value.startsWith('/') || name === 'flex-volume-plugin-dir') return undefined;
  const volumes = [...parent, 'extraVolumes'];
  const mounts = itemsAt(document, volumes).flatMap((_volume, index) => textAt(document, [...volumes, index, 'mountPath']) ?? []);
  const usual = program === 'kube-apiserver' ? ALSO_THERE : ['/dev'];
  if ([...mounts, ...KUBEADM_MOUNTS[program], ...usual].some((mount) => `${asFolder(value)}/`.startsWith(`${asFolder(mount)}/`))) {
    return undefined;
  }
  const isWritten = /^audit-log-path$|-dir$|-outputs$/.test(name);
  return {
    reason: 'Not found',
    message: `no volume mounts this path into the Pod of ${program}, ${isWritten ? 'so what it writes there is lost when it restarts' : 'which does not start without the file'}`,
    expected:
      program === 'etcd'
        ? `use a path below ${KUBEADM_MOUNTS.etcd.join(' or ')}`
        : 'add an entry with this mountPath, or its folder, to extraVolumes',
  };
};

/** Returns warnings for files that a static Pod cannot see. They are not refused, because a kubeadm patch or the image may supply them. */
export const findUnmountedFiles = (resources: readonly Resource[]): readonly ManifestProblem[] => judgeArguments(resources, judgeFile);
