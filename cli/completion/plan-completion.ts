import type { Argument, Command, Option } from 'commander';
import { defined } from '../../api/defined.ts';
import type { Completion, Candidate } from './completion.ts';

const nothing: Completion = { candidates: [], files: false };
const kinds = ['clusters', 'machines', 'operations', 'kubeconfig'] as const;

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
  if (command.commands.length > 0) {
    if (operands[0] === 'help' && operands.length === 1) {
      return { ...nothing, candidates: [...subcommands(command), { value: 'exit-codes' }] };
    }
    if (operands.length > 0) return own;
    return {
      ...own,
      candidates: [
        ...subcommands(command),
        ...own.candidates,
        ...(command === program ? [{ value: 'help', description: "show a command's arguments and flags" }] : []),
      ],
    };
  }
  return own;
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
      if (found !== undefined && value === undefined && takesValue(found)) flag = found;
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

function completeValue(flag: Option, { cluster }: Place): Completion {
  if (flag.argChoices !== undefined) return { ...nothing, candidates: flag.argChoices.map((value) => ({ value })) };
  if (/<file(\.\.\.)?>/.test(flag.flags)) return { ...nothing, files: true };
  const within = cluster === undefined ? {} : { cluster };
  if (flag.long === '--cluster') return { ...nothing, names: { kind: 'cluster', prefix: '' } };
  if (flag.long === '--host') return { ...nothing, names: { kind: 'host', prefix: '' } };
  if (flag.long === '--operation') return { ...nothing, names: { kind: 'operation', prefix: '', ...within } };
  return nothing;
}

function subcommands(command: Command): Completion['candidates'] {
  return command.commands.map((each) => ({ value: each.name(), description: each.summary() }));
}

function argumentAt(command: Command, position: number): Argument | undefined {
  const declared = command.registeredArguments;
  const last = declared.at(-1);
  return declared[position] ?? (last?.variadic === true ? last : undefined);
}

/** Returns the completions of an argument, which is recognised by its name in the command's definition. */
function completeArgument(argument: Argument, place: Place, current: string): Completion {
  const { operands, cluster } = place;
  if (argument.argChoices !== undefined) return { ...nothing, candidates: argument.argChoices.map((value) => ({ value })) };
  const within = cluster === undefined ? {} : { cluster };
  const slash = current.indexOf('/');
  const prefix = slash < 0 ? '' : current.slice(0, slash + 1);
  switch (argument.name()) {
    case 'kind': {
      const kind = kindOf(prefix.slice(0, -1));
      if (prefix !== '') return kind === undefined ? nothing : { ...nothing, names: { kind, prefix, ...within } };
      return { ...nothing, candidates: kinds.map((value) => ({ value })) };
    }
    case 'names': {
      const [first = ''] = operands;
      const kind = kindOf(first.split('/', 1)[0] ?? '');
      return kind === undefined ? nothing : { ...nothing, names: { kind, prefix: first.includes('/') ? prefix : '', ...within } };
    }
    case 'cluster':
      if (operands.length > 0) {
        return operands.length === 1 && kindOf(operands[0] ?? '') === 'cluster'
          ? { ...nothing, names: { kind: 'cluster', prefix: '' } }
          : nothing;
      }
      return prefix === '' ? { ...nothing, candidates: [{ value: 'cluster' }] } : { ...nothing, names: { kind: 'cluster', prefix } };
    case 'machine':
    case 'operation':
      return operands.length > 0 && kindOf(operands[0] ?? '') !== argument.name()
        ? nothing
        : { ...nothing, names: { kind: argument.name() === 'machine' ? 'machine' : 'operation', prefix, ...within } };
    case 'host':
      return { ...nothing, names: { kind: 'host', prefix: '' } };
    case 'target':
      return { ...nothing, names: { kind: 'target', prefix: '', ...within } };
    case 'owner':
      return { ...nothing, names: { kind: 'owner', prefix: '', ...within } };
    default:
      return nothing;
  }
}

/** Converts a word such as "machines", "ma" or "machine" to the kind of names that follow it. */
function kindOf(text: string): 'cluster' | 'machine' | 'operation' | undefined {
  if (/^(cl|clusters?|kubeconfig)$/.test(text)) return 'cluster';
  if (/^(ma|machines?)$/.test(text)) return 'machine';
  return /^(op|operations?)$/.test(text) ? 'operation' : undefined;
}

/** Returns the flag with a name such as "--output" or "-o" from the first command that has it. */
function findFlag(commands: readonly Command[], name: string): Option | undefined {
  return commands.flatMap(({ options }) => options).find(({ long, short }) => long === name || short === name);
}

function takesValue(flag: Option): boolean {
  return flag.required;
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
