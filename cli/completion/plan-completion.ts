import type { Argument, Command, Option } from 'commander';
import { defined } from '../../api/defined.ts';
import { kindNamed } from '../arguments/resources.ts';

export type Candidate = { readonly value: string; readonly description?: string };

export type NameKind =
  | 'cluster'
  | 'machine'
  | 'operation'
  | 'owner'
  | 'target'
  | 'host'
  | 'backup'
  | 'fleet'
  | 'machinedeployment'
  | 'kubeadmcontrolplane';

/** The candidates that shell completion offers for the word at the cursor. */
export type Completion = {
  /** Completion candidates that the CLI knows without Temporal, such as commands and flags. */
  readonly candidates: readonly Candidate[];
  /** Kind of object whose names are fetched from Temporal for completion. `prefix` is put before each name, for example "cluster/". */
  readonly names?: { readonly kind: NameKind; readonly prefix: string; readonly cluster?: string };
  readonly files: boolean;
};

const nothing: Completion = { candidates: [], files: false };

const oneOf = (values: readonly string[]): Completion => ({ ...nothing, candidates: values.map((value) => ({ value })) });
const namesOf = (kind: NameKind, prefix = '', cluster?: string): Completion => ({
  ...nothing,
  names: { kind, prefix, ...defined({ cluster }) },
});

/**
 * Decides what can be completed. `words` are the words after the program's name. The last one is at the cursor and may
 * be empty or incomplete.
 */
export function planCompletion(program: Command, words: readonly string[]): Completion {
  const { before, current } = joinValues(words);
  const place = walk(program, before);
  if (place.flag !== undefined) return completeValue(place.flag, place);
  if (current.startsWith('-') && !place.afterDashes) return completeFlag(place, current);
  const { command, operands } = place;
  const argument = argumentAt(command, operands.length);
  const own = argument === undefined ? nothing : completeArgument(argument, place, current);
  if (command.commands.length === 0) return own;
  if (operands[0] === 'help' && operands.length === 1) {
    return { ...nothing, candidates: [...subcommands(command), { value: 'exit-codes' }] };
  }
  if (operands.length > 0) return own;
  const help = command === program ? [{ value: 'help', description: "show a command's arguments and flags" }] : [];
  return { ...own, candidates: [...subcommands(command), ...own.candidates, ...help] };
}

/** Joins flags and their values, because bash splits "--output=json" at the "=". */
function joinValues(words: readonly string[]): { readonly before: readonly string[]; readonly current: string } {
  const tokens = [...words];
  const last = tokens.pop() ?? '';
  const before = tokens.filter((word, index) => word !== '=' || !(tokens[index - 1] ?? '').startsWith('--'));
  return { before, current: last === '=' ? '' : last };
}

type Place = {
  readonly command: Command;
  readonly program: Command;
  readonly operands: readonly string[];
  /** Value of --cluster in the command line being completed, if given. */
  readonly cluster?: string;
  readonly afterDashes: boolean;
  /** The flag before the cursor, if the word being completed is its value. */
  readonly flag?: Option;
};

function walk(program: Command, before: readonly string[]): Place {
  let command = program;
  let flag: Option | undefined;
  let cluster: string | undefined;
  let afterDashes = false;
  const operands: string[] = [];
  for (const word of before) {
    if (flag !== undefined) {
      if (flag.long === '--cluster') cluster = word;
      flag = undefined;
    } else if (word === '--' && !afterDashes) {
      afterDashes = true;
    } else if (word.startsWith('-') && !afterDashes) {
      const [name = '', value] = word.split('=', 2);
      const found = findFlag([command, program], name);
      if (found?.long === '--cluster' && value !== undefined) cluster = value;
      if (found !== undefined && value === undefined && found.required) flag = found;
    } else {
      const sub = operands.length === 0 ? command.commands.find((each) => each.name() === word) : undefined;
      if (sub === undefined) operands.push(word);
      else command = sub;
    }
  }
  return { command, program, operands, afterDashes, ...defined({ cluster, flag }) };
}

function completeFlag(place: Place, current: string): Completion {
  const equals = current.indexOf('=');
  if (equals < 0) return { ...nothing, candidates: flagCandidates(place.command, place.program) };
  const flag = findFlag([place.command, place.program], current.slice(0, equals));
  if (flag === undefined) return nothing;
  const { candidates, names } = completeValue(flag, place);
  const prefix = current.slice(0, equals + 1);
  return {
    ...nothing,
    candidates: candidates.map((candidate) => ({ ...candidate, value: prefix + candidate.value })),
    ...(names === undefined ? {} : { names: { ...names, prefix: prefix + names.prefix } }),
  };
}

function completeValue(flag: Option, { cluster, operands }: Place): Completion {
  if (flag.argChoices !== undefined) return oneOf(flag.argChoices);
  if (/<file(\.\.\.)?>/.test(flag.flags)) return { ...nothing, files: true };
  if (flag.long === '--cluster') return namesOf('cluster');
  if (flag.long === '--machine') return namesOf('machine', '', cluster);
  if (flag.long === '--backup') return backupsOf(operands);
  if (flag.long === '--host') return namesOf('host');
  return flag.long === '--operation' ? namesOf('operation', '', cluster) : nothing;
}

function backupsOf(operands: readonly string[]): Completion {
  const cluster = operands.at(-1)?.split('/').at(-1);
  return cluster === undefined ? nothing : namesOf('backup', '', cluster);
}

function subcommands(command: Command): Completion['candidates'] {
  return command.commands.map((each) => ({ value: each.name(), description: each.summary() }));
}

function argumentAt(command: Command, position: number): Argument | undefined {
  const declared = command.registeredArguments;
  const last = declared.at(-1);
  return declared[position] ?? (last?.variadic === true ? last : undefined);
}

/** Returns shell completions for a positional argument, based on the argument's name in the command's definition. */
function completeArgument(argument: Argument, { operands, cluster }: Place, current: string): Completion {
  if (argument.argChoices !== undefined) return oneOf(argument.argChoices);
  const prefix = current.slice(0, current.indexOf('/') + 1);
  const [first = ''] = operands;
  const name = argument.name();
  switch (name) {
    case 'kind': {
      if (prefix === '') {
        return oneOf(['clusters', 'machinedeployments', 'machines', 'operations', 'hosts', 'backups', 'kubeconfig', 'manifest']);
      }
      const kind = kindOf(prefix.slice(0, -1));
      return kind === undefined ? nothing : namesOf(kind, prefix, cluster);
    }
    case 'names': {
      const kind = kindOf(first.split('/', 1)[0] ?? '');
      return kind === undefined ? nothing : namesOf(kind, first.includes('/') ? prefix : '', cluster);
    }
    case 'id':
      return backupsOf(operands);
    case 'fleet':
      return prefix === '' && operands.length === 0 ? oneOf(['fleet']) : namesOf('fleet', prefix);
    case 'cluster':
      if (operands.length > 0) return operands.length === 1 && kindOf(first) === 'cluster' ? namesOf('cluster') : nothing;
      return prefix === '' ? oneOf(['cluster']) : namesOf('cluster', prefix);
    case 'machine':
    case 'operation':
      return operands.length > 0 && kindOf(first) !== name ? nothing : namesOf(name, prefix, cluster);
    case 'host':
      return namesOf('host');
    case 'target':
    case 'owner': {
      const kind = kindOf(prefix.slice(0, -1));
      return kind === undefined ? namesOf(name, '', cluster) : namesOf(kind, prefix, cluster);
    }
    default:
      return nothing;
  }
}

/** Returns the kind of object whose names the shell completes after a word such as "machines", "ma" or "kubeconfig". */
function kindOf(text: string): NameKind | undefined {
  if (kindNamed(text, ['kubeconfig', 'manifest']) !== undefined) return 'cluster';
  return kindNamed(text, ['cluster', 'machine', 'operation', 'machinedeployment', 'kubeadmcontrolplane']);
}

/** Looks up a flag by its long or short name, such as "--output" or "-o", in `commands`. The first match wins. */
function findFlag(commands: readonly Command[], name: string): Option | undefined {
  return commands.flatMap(({ options }) => options).find(({ long, short }) => long === name || short === name);
}

/** Returns the long names of flags with descriptions: the command's own, and the global ones. */
function flagCandidates(command: Command, program: Command): readonly Candidate[] {
  const global = command === program ? [] : program.options.filter(({ long }) => long !== '--version');
  const found = new Map<string, Candidate>();
  for (const { long, description, hidden } of [...command.options, ...global]) {
    if (long !== undefined && long !== null && !hidden && !found.has(long)) {
      found.set(long, { value: long, description: inShort(description) });
    }
  }
  return [...found.values(), { value: '--help', description: 'show help' }];
}

/** Shortens the description of a completion candidate, because shells have only half a line for it. */
function inShort(description: string): string {
  return description.split(/;| \(/, 1)[0] ?? '';
}
