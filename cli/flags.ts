import { InvalidArgumentError, Option, type Command } from 'commander';
import { checkDuration, parseDuration } from '../api/validation/durations.ts';
import { defined } from '../api/defined.ts';
import { UsageError } from '../client/errors.ts';
import type { OnFailure } from '../domain/state/operation.ts';
import { parseNameOf } from './arguments/resources.ts';
import { planOutputOption, type PlanOutputFlags } from './output.ts';

/** The --reason flag, shared by all commands that change something or issue a credential. */
export const reasonFlag = ['--reason <text>', 'reason to record in the history'] as const;

/** The flag with which a user agrees to lose data. --yes does not imply it. */
export const dataLossFlag = ['--allow-data-loss', 'also delete the data that the plan names, on Machines and in Helm releases'] as const;

export type DataLossFlags = { readonly allowDataLoss?: true };

/** The flag with which one operation overrides the cluster's maintenance windows. */
export const outsideWindowFlag = [
  '--outside-window <reason>',
  'do not wait for a maintenance window; the history records the reason',
  (text: string): string => {
    if (text.trim() === '' || text.startsWith('-')) throw new InvalidArgumentError('give a reason, such as "fixes CVE-2026-1234".');
    return text;
  },
] as const;

export type WindowFlags = { readonly outsideWindow?: string };

export const ownerClusterFlag = [
  '--cluster <name>',
  'the cluster, if several have a control plane or MachineDeployment of that name',
] as const;

/** Definition of the argument <cluster>, which accepts "cluster/NAME" or "NAME". The command's handler gets only the name. */
export const clusterArgument = ['<cluster>', 'cluster/NAME or NAME', (text: string) => parseNameOf('cluster', [text])] as const;

export const onlyClusterFlag = ['--cluster <name>', 'take only this cluster of a fleet, as if it were alone'] as const;

/** Flags that say which manifests to read. */
export type FileFlags = { readonly filename: readonly string[]; readonly recursive?: true; readonly cluster?: string };

export type FollowFlags = { readonly detach?: true; readonly timeout?: number };
export type ApplyFlags = FollowFlags & PlanOutputFlags & { readonly onFailure?: OnFailure; readonly host?: string };

export type ConfirmedApplyFlags = ApplyFlags &
  DataLossFlags &
  WindowFlags & { readonly yes?: true; readonly force?: true; readonly plan?: string };

export function addFollowFlags(command: Command): Command {
  return command
    .option('--detach', 'return as soon as the operation has been accepted')
    .option('--timeout <duration>', 'stop following after this long; the operation continues ("90s", "10m", "1h30m")', durationArgument);
}

/** Adds the flags of commands that change a control plane or MachineDeployment after showing a plan. */
export function addChangeFlags(command: Command): Command {
  return addFollowFlags(command)
    .option(...ownerClusterFlag)
    .option('--dry-run', 'show the steps, and do nothing')
    .addOption(planOutputOption())
    .option('-y, --yes', 'do not ask before Machines are removed')
    .option(...dataLossFlag)
    .option(...reasonFlag);
}

export function addApplyFlags(command: Command): Command {
  return addFollowFlags(command)
    .addOption(
      new Option(
        '--on-failure <what>',
        'when all retries have failed: block (the default) waits for your decision, undo deletes a new cluster without data, retain ends the operation',
      ).choices(['block', 'undo', 'retain']),
    )
    .addOption(planOutputOption())
    .option('--host <name>', 'provider host for a new cluster (default: the suitable host with the fewest clusters)')
    .option(...reasonFlag);
}

/** Parses a --reason that must not be empty. */
export function reasonArgument(text: string): string {
  if (text.trim() !== '') return text;
  throw new UsageError({ what: '--reason is empty: the history needs a reason', unchanged: 'nothing was sent' });
}

/** Parses a duration as manifests write it, to whole milliseconds. No flag has a use for zero. */
export function durationArgument(text: string): number {
  const duration = Math.round(parseDuration(text) ?? 0);
  if (duration === 0 || checkDuration(text) !== undefined) throw new InvalidArgumentError('use for example 90s, 10m or 1h30m.');
  return duration;
}

/** Returns a parser for flags whose value is an integer of at least `minimum`. */
export function countArgument(minimum: number): (text: string) => number {
  return (text) => {
    const count = /^\d{1,6}$/.test(text) ? Number(text) : Number.NaN;
    if (!(count >= minimum)) throw new InvalidArgumentError(`use a whole number, ${minimum} or more.`);
    return count;
  };
}

/** Parses an endpoint such as "api.example.com:6443" or "192.0.2.10". */
export function endpointArgument(text: string): { readonly host: string; readonly port?: number } {
  const [, host, port] = /^([^:/]+)(?::(\d{1,5}))?$/.exec(text) ?? [];
  if (host === undefined) throw new InvalidArgumentError('use for example 192.0.2.10 or api.example.com:6443.');
  return { host, ...defined({ port: port === undefined ? undefined : Number(port) }) };
}

/** Collects the values of a flag that can be repeated. */
export function collectArgument(text: string, before: readonly string[] = []): readonly string[] {
  return [...before, text];
}

/** Refuses the first of these flags that was given. `why` completes the sentence that begins with its name. */
export function refuseFlags<Flags extends object>(flags: Flags, refused: readonly (keyof Flags & string)[], why: string): void {
  const given = refused.find((flag) => flags[flag] !== undefined);
  if (given !== undefined) throw new UsageError({ what: `--${given.replaceAll(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)} ${why}` });
}

export const atFlag = [
  '--at <time>',
  'go back to this moment: "10m ago", "12:00" or "2027-01-09 12:00:05 UTC"; without a zone it is local time',
] as const;
