import { InvalidArgumentError, type Command } from 'commander';
import { ownerHelp, parseOwner, parseRolloutTarget } from '../arguments/owner-argument.ts';
import type { ChangeFlags } from '../change/change-after-plan.ts';
import {
  addChangeFlags,
  countArgument,
  durationArgument,
  outsideWindowFlag,
  ownerClusterFlag,
  reasonFlag,
  type WindowFlags,
} from '../flags.ts';
import { outputOption } from '../output.ts';
import type { HistoryFlags } from '../rollout/show-history.ts';
import type { StatusFlags } from '../rollout/show-status.ts';

const targetHelp = `${ownerHelp}; or cluster/NAME for all of a cluster`;

/** Returns two example commands for a usage error of `slipway rollout`: one for a MachineDeployment and one for `kind`. */
const usage = (verb: string, kind: string) => [`slipway rollout ${verb} machinedeployment/NAME`, `slipway rollout ${verb} ${kind}/NAME`];

/** Loads the code of each subcommand only when it runs, so that other commands start faster. */
export function register(command: Command): void {
  command.description(
    'Shows and controls rollouts. A control plane replaces one Machine at a time; a MachineDeployment follows its strategy.',
  );
  registerStatus(command.command('status'));
  registerPauseAndResume(command);
  registerRestart(command.command('restart'));
  registerHistory(command.command('history'));
  registerUndo(command.command('undo'));
}

function registerStatus(command: Command): void {
  command
    .summary("show a rollout's progress, and what it waits for")
    .description(
      "Shows a rollout's progress and what it waits for, until it is complete.\n" +
        'Exits with 0 when it is complete, and with 1 if it is not and --no-watch was given.',
    )
    .argument('<target>', targetHelp)
    .option('-w, --watch', 'keep watching until the rollout is complete (the default)', true)
    .option('--no-watch', 'show the current status once')
    .option('--timeout <duration>', 'stop following after this long; the rollout continues ("90s", "10m")', durationArgument)
    .option(...ownerClusterFlag)
    .addOption(outputOption())
    .action(async (argument: string, flags: StatusFlags) => {
      const target = parseRolloutTarget(argument, usage('status', 'cluster'));
      return (await import('../rollout/show-status.ts')).showRolloutStatus(target, flags);
    });
}

function registerPauseAndResume(command: Command): void {
  const addVerb = (verb: 'pause' | 'resume', summary: string, description: string): void => {
    command
      .command(verb)
      .summary(summary)
      .description(description)
      .argument('<owner>', ownerHelp)
      .option(...ownerClusterFlag)
      .option(...reasonFlag)
      .action(async (argument: string, flags: { readonly cluster?: string }) => {
        const owner = parseOwner(argument, usage(verb, 'kubeadmcontrolplane'));
        return (await import('../rollout/steer-rollout.ts')).pauseRollout(owner, { ...flags, paused: verb === 'pause' });
      });
  };
  addVerb(
    'pause',
    'pause the rollout of a control plane or MachineDeployment',
    'Pauses the rollout of a control plane or MachineDeployment. Replacements that have begun are completed. Remediation and scaling continue.',
  );
  addVerb('resume', 'resume a paused rollout', 'Resumes a paused rollout.');
}

function registerRestart(command: Command): void {
  addChangeFlags(command)
    .option(...outsideWindowFlag)
    .summary('replace all Machines of a control plane or MachineDeployment')
    .description(
      "Replaces all Machines of a control plane or MachineDeployment although its template is unchanged (Cluster API's rollout.after), and shows the progress.",
    )
    .argument('<owner>', ownerHelp)
    .action(async (argument: string, flags: ChangeFlags & WindowFlags) => {
      const owner = parseOwner(argument, usage('restart', 'kubeadmcontrolplane'));
      return (await import('../rollout/steer-rollout.ts')).restartRollout(owner, flags);
    });
}

function registerHistory(command: Command): void {
  command
    .summary('list revisions: who changed what, when and why')
    .description(
      'Lists the revisions of a cluster, control plane or MachineDeployment: who changed what, when and why. Works for deleted clusters too.',
    )
    .argument('<target>', targetHelp)
    .option('--revision <number>', 'show all changes of this revision', countArgument(1))
    .option(...ownerClusterFlag)
    .addOption(outputOption())
    .action(async (argument: string, flags: HistoryFlags) => {
      const target = parseRolloutTarget(argument, usage('history', 'cluster'));
      return (await import('../rollout/show-history.ts')).showRevisions(target, flags);
    });
}

function registerUndo(command: Command): void {
  addChangeFlags(command)
    .option(...outsideWindowFlag)
    .summary('roll back to an earlier revision')
    .description(
      'Rolls back to the template of an earlier revision, and shows the progress. With cluster/NAME, restores that whole revision.\n' +
        'A control plane can return to an older minor version only while it still has a Machine of that version.',
    )
    .argument('<target>', targetHelp)
    .option(
      '--to-revision <number>',
      'revision to roll back to (default: the newest earlier one with a different template)',
      revisionArgument,
    )
    .action(async (argument: string, flags: ChangeFlags & WindowFlags & { readonly toRevision?: number }) => {
      const target = parseRolloutTarget(argument, usage('undo', 'cluster'));
      return (await import('../rollout/steer-rollout.ts')).undoRollout(target, flags);
    });
}

/** Parses --to-revision. As in kubectl, 0 means the previous revision. */
function revisionArgument(text: string): number {
  if (!/^\d{1,6}$/.test(text)) throw new InvalidArgumentError('use the number of a revision, as slipway rollout history shows them.');
  return Number(text);
}
