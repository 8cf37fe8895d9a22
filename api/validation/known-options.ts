import { kubernetesMinors } from '../kubernetes-releases.mjs';
import { PROGRAM_OPTIONS, type OptionKind } from '../program-options.ts';
import { mapAt, problemAt, textAt, type Path, type WrittenArgument } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { judgeArguments, parseBoolean, splitItems, type ProgramArguments } from '../read/program-arguments.ts';
import { ofKind, type Resource } from '../read/read-resources.ts';
import { CLUSTER_CONFIGURATION } from '../read/secret-sources.ts';
import { checkArgument, checkArgumentName } from './arguments.ts';
import { findNearest } from './suggestions.ts';
import { compareVersions, parseVersion } from './versions.ts';
import { notUsed } from './warning.ts';
import type { Wrong } from './wrong.ts';

const MINORS = Object.keys(kubernetesMinors);

/** Returns the entries of api/program-options.ts for a minor version such as "v1.37". */
export const listOptions = (kind: OptionKind, minor: string): readonly string[] =>
  Object.entries<string>(PROGRAM_OPTIONS[kind]).flatMap(([minors, names]) =>
    minors.split(' ').includes(minor) ? names.trim().split(/\s+/) : [],
  );

const parsed = new Map<string, ReadonlyMap<string, string>>();

/** Returns the options of a minor version by name, each with the text after its "=", if any. */
const readOptions = (kind: OptionKind, minor: string): ReadonlyMap<string, string> => {
  const options =
    parsed.get(kind + minor) ??
    new Map(
      listOptions(kind, minor)
        .map((entry) => entry.split('='))
        .map(([name = '', detail = '']) => [name, detail]),
    );
  parsed.set(kind + minor, options);
  return options;
};

/** The recorded release by which a program's arguments are judged. */
type Recorded = {
  readonly minor: string;
  /** True if the recorded release is older than the program, which may then have options that Slipway does not know. */
  readonly isOlder: boolean;
  /** Minor version of the release's etcd. */
  readonly etcd: string;
};

/**
 * Returns the newest recorded release whose minor version is not newer than `version`; undefined if there is none.
 * @param of whether `version` is a release of Kubernetes or of etcd
 */
const findRecorded = (version: string, of: 'release' | 'etcd' = 'release'): Recorded | undefined => {
  const wanted = parseVersion(version);
  return Object.entries(kubernetesMinors)
    .flatMap(([minor, row]) => {
      const known = parseVersion(row[of]);
      if (wanted === undefined || known === undefined || known.minor > wanted.minor) return [];
      return [{ minor, etcd: row.etcd.replace(/\.\d+$/, ''), isOlder: compareVersions(known, wanted) < 0 }];
    })
    .at(-1);
};

type Finding = { readonly wrong: Wrong; readonly isRefused: boolean };

const refuse = (message: string, expected: string): readonly Finding[] => [
  { isRefused: true, wrong: { reason: 'Unsupported value', message, expected } },
];

/** Judges the name of a flag, gate or plugin. `owner` and `what` name the program and the option in messages. */
const judgeName = (
  kind: OptionKind,
  name: string,
  { minor, isOlder, etcd }: Recorded,
  [owner, what]: readonly [string, string],
): readonly Finding[] => {
  const known = readOptions(kind, minor);
  if (known.has(name)) return [];
  const others = MINORS.flatMap((other, index) => (readOptions(kind, other).has(name) ? [index] : []));
  const last = others.findLast((index) => index < MINORS.indexOf(minor));
  const shown = kind === 'etcd' ? etcd : minor;
  if (last !== undefined) {
    const message = kind === 'etcd' ? `etcd ${etcd} no longer has the ${what}` : `${owner} ${MINORS[last + 1]} dropped the ${what}`;
    return refuse(message, 'leave it out, or stay at an older version');
  }
  const nearest = findNearest(name, [...known.keys()]);
  const expected =
    others.length > 0
      ? 'leave it out, or use a newer version'
      : nearest === undefined
        ? 'leave it out'
        : `write "${nearest}", or leave it out`;
  if (!isOlder) return refuse(`${owner} ${shown} has no ${what}, and would not start`, expected);
  return [
    {
      isRefused: false,
      wrong: { reason: 'Not found', message: `the releases of ${owner} up to ${shown} that Slipway knows have no ${what}`, expected },
    },
  ];
};

/** What Go's flags accept, by the type that a program's --help names. */
const TYPES: Readonly<Record<string, readonly [accepts: (value: string) => boolean, what: string]>> = {
  bool: [(value) => parseBoolean(value) !== undefined, '"true" or "false"'],
  int: [(value) => /^[+-]?(\d[\d_]*|0[xob][\da-f_]+)$/i.test(value), 'a whole number'],
  duration: [(value) => /^[+-]?(0|((\d+\.?\d*|\.\d+)(ns|us|µs|μs|ms|s|m|h))+)$/.test(value), 'a duration in h, m, s or ms, such as "24h"'],
};

const judgeValue = (argument: WrittenArgument, { program, written }: ProgramArguments, { minor }: Recorded): readonly Finding[] => {
  const { name, value } = argument;
  const type = readOptions(program, minor).get(name) ?? '';
  const [accepts, what] = TYPES[type] ?? [];
  // The kubelet replaces $(NAME) in the arguments of a static Pod by the variable of extraEnvs.
  if (accepts?.(value.trim()) === false && !value.includes('$(')) {
    return refuse(`${program} cannot read this value, and would not start`, `write ${what}`);
  }
  const isOverridden = type !== '' && written.findLast((other) => other.name === name) !== argument;
  return isOverridden ? [{ isRefused: false, wrong: notUsed(`${program} takes only one value of --${name}`, 'keep one of them') }] : [];
};

const judgeGate = (item: string, recorded: Recorded): readonly Finding[] => {
  const [name = '', value = ''] = item
    .replace(/^kube:/, '')
    .split('=')
    .map((part) => part.trim());
  const isOn = parseBoolean(value);
  if (isOn === undefined) return refuse(`the feature gate ${name} is neither true nor false`, `write ${name}=true or ${name}=false`);
  const locked = readOptions('lockedGates', recorded.minor).get(name);
  if (locked === String(!isOn)) {
    return refuse(`Kubernetes ${recorded.minor} has locked the feature gate ${name} to ${locked}`, 'leave it out');
  }
  return judgeName('featureGates', name, recorded, ['Kubernetes', `feature gate ${name}`]);
};

const judgeArgument = (argument: WrittenArgument, all: ProgramArguments): readonly Finding[] => {
  const { name, value } = argument;
  const { program, version, document, parent, written } = all;
  const etcd = /^v?(\d+\.\d+\.\d+)/.exec(textAt(document, [...parent, 'imageTag']) ?? '')?.[1];
  const recorded = etcd === undefined ? findRecorded(version) : findRecorded(`v${etcd}`, 'etcd');
  if (recorded === undefined) return [];
  // The schema has refused these already.
  if ((checkArgumentName(name) ?? checkArgument(program)(name)(value)) !== undefined) return [];
  // A program that emulates an older version has that version's feature gates.
  const hasGates = name === 'feature-gates' && program !== 'etcd' && !written.some((other) => other.name === 'emulated-version');
  const plugins = /^(en|dis)able-admission-plugins$/.test(name) ? splitItems(value) : [];
  return [
    ...judgeName(program, name, recorded, [program, `flag --${name}`]),
    ...judgeValue(argument, all, recorded),
    ...(hasGates ? splitItems(value) : []).flatMap((gate) => judgeGate(gate, recorded)),
    ...plugins.flatMap((plugin) => judgeName('admissionPlugins', plugin, recorded, [program, `admission plugin ${plugin}`])),
  ];
};

const listFindings = (resources: readonly Resource[], refused: boolean): readonly ManifestProblem[] => {
  const select = (findings: readonly Finding[]) => findings.flatMap(({ isRefused, wrong }) => (isRefused === refused ? wrong : []));
  const gates: Path = [...CLUSTER_CONFIGURATION, 'featureGates'];
  return [
    ...judgeArguments(resources, (argument, all) => select(judgeArgument(argument, all))),
    ...ofKind(resources, 'KubeadmControlPlane').flatMap(({ document, manifest }) => {
      const recorded = findRecorded(manifest?.spec.version ?? '');
      if (recorded === undefined) return [];
      return Object.keys(mapAt(document, gates)).flatMap((gate) =>
        select(judgeName('kubeadmGates', gate, recorded, ['kubeadm', `feature gate ${gate}`])).map((wrong) =>
          problemAt(document, [...gates, gate], wrong),
        ),
      );
    }),
  ];
};

/**
 * Refuses flags, values, feature gates and admission plugins that the programs of the requested version do not accept. The programs would
 * not start, and a rollout would show that only when its first new Machine joins.
 */
export const checkOptions = (resources: readonly Resource[]): readonly ManifestProblem[] => listFindings(resources, true);

/** Returns warnings for options that only a release newer than the recorded ones can have, and for repeated flags that take one value. */
export const findDoubtfulOptions = (resources: readonly Resource[]): readonly ManifestProblem[] => listFindings(resources, false);
