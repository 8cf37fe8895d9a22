import type { Command } from 'commander';
import { APPROVAL_GATES } from '../../../../api/approval-gates.ts';
import { selectWaits } from '../../../../cli/describe/find-waits.ts';
import type { Progress } from '../../../../client/follow/progress.ts';
import { parseOwner } from '../../../../cli/arguments/owner-argument.ts';
import { buildProgram } from '../../../../cli/program.ts';
import { parseNameOf, parseOneResource, clusterOfOperation } from '../../../../cli/arguments/resources.ts';
import { breakfixEnds } from '../../../../domain/commands/breakfix.ts';
import { resultOf, type Decision } from '../../../../domain/commands/command.ts';
import { decide, type CommandName, type Requests } from '../../../../domain/commands/commands.ts';
import type { ClusterState } from '../../../../domain/state/cluster-state.ts';
import { surveyOf } from '../recovery/recoveries.ts';

type Parsed = { readonly words: string; readonly args: readonly string[]; readonly flags: Readonly<Record<string, unknown>> };

/** Cache of parsed command lines, because setting up the CLI's parser is the slowest part of these tests. */
const parsedBefore = new Map<string, Parsed>();

/**
 * Simulates running a command that Slipway has suggested to the user, to test that the suggestion works.
 * @param steps progress of the running steps, which `--skip` needs
 * @returns the result and the command's name, such as "started replace"; "refused: …" or "unchanged: …" if the command does not help
 */
export async function tryCommand(state: ClusterState, line: string, now: number, steps: Progress['steps'] = {}): Promise<string> {
  const [command = ''] = line.split('   (');
  const parsed = parsedBefore.get(command) ?? (await parse(command.split(' ').slice(1)));
  parsedBefore.set(command, parsed);
  return ask({ state, steps }, parsed, now);
}

async function parse(words: readonly string[]): Promise<Parsed> {
  const program = await buildProgram(words);
  let parsed: Parsed | undefined;
  const record = (command: Command, names: readonly string[]): void => {
    command.exitOverride();
    for (const child of command.commands) record(child, [...names, child.name()]);
    if (command.commands.length === 0) {
      command.action(() => {
        parsed = { words: names.join(' '), args: command.args, flags: command.opts() };
      });
    }
  };
  record(program, []);
  await program.parseAsync(words, { from: 'user' });
  if (parsed === undefined) throw new Error(`no command took ${words.join(' ')}`);
  return parsed;
}

function ask({ state, steps }: Pick<Progress, 'state' | 'steps'>, { words, args, flags }: Parsed, now: number): string {
  const cluster = state.identity.name;
  const named = (kind: 'cluster' | 'machine'): string => {
    const name = words === 'remediate' ? parseNameOf(kind, args) : parseOneResource(args, [kind]).name;
    const known = kind === 'cluster' ? [cluster] : state.machines.map((machine) => machine.name);
    if (!known.includes(name)) throw new Error(`there is no ${kind} ${name}`);
    return name;
  };
  const tell = <Name extends CommandName>(name: Name, request: Requests[Name]): string => describe(name, decide(name, state, request, now));
  switch (words) {
    case 'resume': {
      const { kind, name } = parseOneResource(args, ['cluster', 'operation']);
      if ((kind === 'cluster' ? name : clusterOfOperation(name)) !== cluster) throw new Error(`${name} is another cluster's`);
      const how = (['retry', 'skip', 'abort'] as const).find((flag) => flags[flag] === true);
      if (how === undefined) return tell('pause', { paused: false, actor });
      const machine = typeof flags['machine'] === 'string' ? flags['machine'] : undefined;
      const running = how === 'skip' ? selectWaits({ state, steps }, { cluster, machine }) : [];
      return tell('resume', { how, actor, running, ...(kind === 'operation' ? { operationId: name } : {}) });
    }
    case 'scale':
      return tell('scale', { owner: parseOwner(args[0] ?? '', []), replicas: Number(flags['replicas']), actor });
    case 'delete': {
      const { kind, name } = parseOneResource(args, ['cluster', 'machine']);
      return kind === 'machine'
        ? tell('replace', { machine: name, actor })
        : tell('delete', { actor, reason: named('cluster'), prepared: [] });
    }
    case 'remediate':
      return tell('remediate', { machine: named('machine'), actor });
    case 'breakfix': {
      const [how, machine = ''] = args;
      return tell('breakfix', { machine, how: oneOf(breakfixEnds, how), actor });
    }
    case 'approve':
      return tell('approve', { gate: oneOf(APPROVAL_GATES, flags['gate']), reason: String(flags['reason']), actor });
    case 'certs renew':
      return tell('renewCertificates', { actor });
    case 'etcd defrag':
      return tell('defragmentEtcd', { actor });
    case 'rollout resume':
      return tell('pauseRollout', { owner: parseOwner(args[0] ?? '', []), paused: false, actor });
    case 'recover': {
      named('cluster');
      const { identity, desired } = state;
      const backup = { id: 'newest', createdAt: now, kubernetesVersion: desired.controlPlane.version, desired, cluster: identity };
      return tell('recover', { backup, survey: surveyOf(state.machines), actor });
    }
    case 'apply':
      return tell('apply', { desired: state.desired, placement: { ...state.identity, host: state.host }, actor, onFailure: 'block' });
    case 'backup create':
    case 'describe':
      named(args.includes('machine') ? 'machine' : 'cluster');
      return 'show';
    case 'logs':
    case 'ssh':
      if (!state.machines.some(({ name }) => name === args[0])) throw new Error(`there is no Machine ${args[0]}`);
      return 'show';
    case 'get':
      if (flags['cluster'] !== cluster) throw new Error(`${String(flags['cluster'])} is another cluster`);
      return 'show';
    case 'status':
    case 'host list':
      return 'show';
    default:
      throw new Error(`nobody has said how to try: slipway ${words}`);
  }
}

const actor = 'ada';

function describe(name: CommandName, decision: Decision): string {
  const result = resultOf(decision);
  return result === 'refused' || result === 'unchanged' ? `${result}: ${decision.reasons.join('; ')}` : `${result} ${name}`;
}

function oneOf<T extends string>(known: readonly T[], word: unknown): T {
  const found = known.find((each) => each === word);
  if (found === undefined) throw new Error(`${String(word)} is none of ${known.join(', ')}`);
  return found;
}
