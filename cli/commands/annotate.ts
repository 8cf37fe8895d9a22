import type { Command } from 'commander';
import { currentCaller } from '../../client/actor.ts';
import { UsageError } from '../../client/errors.ts';
import type { AnnotationChange } from '../../domain/commands/annotate.ts';
import { parseOneResource } from '../arguments/resources.ts';
import { carryOut } from '../change/carry-out.ts';
import { reasonFlag } from '../flags.ts';
import { findMachineCluster } from '../machine/machine-reference.ts';
import { withTemporal } from '../with-temporal.ts';

export function register(command: Command): void {
  command
    .description(
      'Sets or removes an annotation that Slipway reads on a machine or a cluster:\n' +
        '  slipway annotate machine/NAME cluster.x-k8s.io/delete-machine=yes    a scale-down removes it first\n' +
        '  slipway annotate machine/NAME cluster.x-k8s.io/delete-machine-       removes the annotation\n' +
        '  slipway annotate machine/NAME pre-drain.delete.hook.machine.cluster.x-k8s.io/db=me    holds its removal\n' +
        '  slipway annotate cluster/NAME slipway.dev/deletion-protection=true   refuses slipway delete cluster',
    )
    .argument('<machine...>', 'machine/NAME or cluster/NAME, then KEY=VALUE, or KEY- to remove it')
    .option('--cluster <name>', 'the cluster of the machine')
    .option(...reasonFlag)
    .action(async (args: readonly string[], flags: { readonly cluster?: string }) => {
      const { cluster: named, ...change } = parseAnnotate(args);
      await withTemporal(async (session) => {
        const cluster =
          named ?? (await findMachineCluster(session, { machine: change.machine ?? '', cluster: flags.cluster })).identity.name;
        await carryOut(session, { cluster, command: 'annotate', request: { ...change, ...currentCaller() } }, { detach: true });
      });
    });
}

/**
 * Parses the arguments of `slipway annotate`.
 * @throws UsageError
 */
export function parseAnnotate(args: readonly string[]): AnnotationChange & { readonly cluster?: string } {
  const count = (args[0] ?? '').includes('/') ? 1 : 2;
  const { kind, name } = parseOneResource(args.slice(0, count), ['machine', 'cluster']);
  const changes = args.slice(count).map(parseChange);
  if (changes.length === 0) {
    throw new UsageError({
      what: 'no annotation was given',
      next: [`slipway annotate ${kind}/${name} KEY=VALUE, or KEY- to remove it`],
    });
  }
  const keys = changes.map(({ key }) => key);
  const repeated = keys.find((key, index) => keys.indexOf(key) !== index);
  if (repeated !== undefined) throw new UsageError({ what: `annotation "${repeated}" is given twice` });
  return {
    ...(kind === 'machine' ? { machine: name } : { cluster: name }),
    set: Object.fromEntries(changes.flatMap(({ key, value }) => (value === undefined ? [] : [[key, value]]))),
    remove: changes.flatMap(({ key, value }) => (value === undefined ? [key] : [])),
  };
}

/** Parses one argument of `slipway annotate`: KEY=VALUE sets an annotation, and KEY- removes it. */
function parseChange(text: string): { readonly key: string; readonly value?: string } {
  const equals = text.indexOf('=');
  if (equals > 0) return { key: text.slice(0, equals), value: text.slice(equals + 1) };
  if (equals < 0 && text.length > 1 && text.endsWith('-')) return { key: text.slice(0, -1) };
  throw new UsageError({ what: `"${text}" is not an annotation: use KEY=VALUE, or KEY- to remove it` });
}
