import type { Command } from 'commander';
import { localHome } from '../../client/local/home.ts';
import { parseOneResource } from '../arguments/resources.ts';
import { exitCodeOf } from '../exit-codes.ts';
import { observeStatus, type LocalStatus } from '../local/status.ts';
import type { ComponentStatus } from '../local/component-status.ts';
import { outputOption, writeValue, type OutputFormat } from '../output.ts';
import { formatAge } from '../render/age.ts';
import { asTyped, renderNext } from '../render/next.ts';
import { renderColumns } from '../render/table.ts';
import { colorsFor, writeData, writeStory, type Colors } from '../terminal.ts';
import { warnIfOpen } from '../local/closing.ts';
import { describeEntrances } from '../local/web-ui.ts';

export function register(command: Command): void {
  command
    .description(
      'Shows whether Temporal and the worker run and answer, and whether as a service: addresses, process ids, versions.\n' +
        'Exits with 1 if one of them does not answer, if a cluster does not serve, if a stored cluster or fleet is not managed, or if a\n' +
        'cluster on hosts or in a cloud has no usable backup, or its key was never exported.\n' +
        'Or shows the waves and clusters of a fleet. Exits with 1 while it has waves left.',
    )
    .argument('[fleet...]', 'fleet NAME or fleet/NAME')
    .addOption(outputOption())
    .action(async (args: readonly string[], flags: { readonly output: OutputFormat }) => {
      if (args.length > 0) return (await import('../fleet/steer-fleet.ts')).showFleet(parseOneResource(args, ['fleet']).name, flags.output);
      const status = await observeStatus(localHome());
      const answers = (component: string): boolean => status.components.some(({ name, healthy }) => name === component && healthy);
      if (answers('temporal')) warnIfOpen(localHome());
      if (flags.output === 'json' || flags.output === 'yaml') await writeValue(status, flags.output);
      else {
        writeData(renderStatus(status.components, Date.now(), colorsFor(process.stdout)));
        const entrances = describeEntrances(localHome(), answers('web ui'), status.closed === undefined ? status.webUi : undefined);
        if (status.movedTo !== undefined) writeStory(asTyped(`Slipway has moved to ${status.movedTo}. Its Web UI: slipway ui`));
        else if (entrances !== undefined) writeStory(entrances);
        if (status.service === 'none' && status.components.some(({ pid }) => pid !== undefined)) {
          writeStory(
            'Slipway is not a service, so it stays down and takes no backups after a reboot or a crash. To change that: slipway up --service',
          );
        }
        if (!status.healthy) writeStory(renderNext([nextStep(status)]));
      }
      if (!status.healthy) process.exitCode = exitCodeOf('differs');
    });
}

/**
 * Returns the advice that `slipway status` prints when a component is unhealthy. If only Docker is down, it does not suggest `slipway up`,
 * because that command does not start Docker.
 */
function nextStep({ components }: LocalStatus): string {
  const disk = components.find(({ name }) => name === 'disk');
  if (disk !== undefined) return 'free space on that disk; Slipway then continues by itself';
  const failing = components.filter(({ healthy, next }) => !healthy && next === undefined).map(({ name }) => name);
  const own = components.find(({ next }) => next !== undefined)?.next;
  if (failing.length === 0 && own !== undefined) return own;
  const cluster = failing.find((name) => name.startsWith('cluster/'));
  if (cluster !== undefined) return `slipway adopt ${cluster}`;
  if (failing.every((name) => name === 'docker')) {
    const chosen = process.env['DOCKER_HOST'];
    return chosen === undefined || chosen === '' ? 'slipway setup' : `start the Docker engine at ${chosen}   (the address in DOCKER_HOST)`;
  }
  if (failing.includes('service') && !failing.includes('worker')) return 'slipway up --service';
  if (failing.every((name) => name.startsWith('host/'))) return `slipway up   (on ${failing.join(', ')})`;
  return failing.includes('simulator') ? 'slipway up --simulator' : 'slipway up';
}

export function renderStatus(components: readonly ComponentStatus[], now: number, colors: Colors): string {
  return renderColumns(components, {
    COMPONENT: ({ name }) => name,
    HEALTHY: ({ healthy }) => (healthy ? { text: 'yes', paint: colors.green } : { text: 'no', paint: colors.red }),
    STATE: ({ state }) => state,
    PID: ({ pid }) => pid,
    ADDRESS: ({ address }) => address,
    VERSION: ({ version }) => version,
    AGE: ({ startedAt }) => startedAt && formatAge(now - Date.parse(startedAt)),
  });
}
