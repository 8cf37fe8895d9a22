import { Context } from '@temporalio/activity';
import { anyHost, servingHost } from '../../domain/state/serving-host.ts';
import { cancellationSignal } from '../runtime/progress.ts';
import type { Services } from '../services/services.ts';
import { type RunOnHost } from '../temporal/run-on-host.ts';
import { HostAwayError, type Router, placeOf } from '../runtime/placement.ts';
import { reworded } from '../runtime/final-error.ts';

export type RouteDeps = {
  readonly listHosts: () => Promise<readonly string[]>;
  /** Returns the number of Docker clusters on a host. */
  readonly countClusters: (host: string) => Promise<number>;
  readonly runOn: RunOnHost;
};

type Deps = RouteDeps & Pick<Services, 'host' | 'records' | 'clusters'>;

type Activity = (input: never) => unknown;

/** Sorts activities into those of the control queue and those of this host's queue, as each has declared it (ADR 29). */
export function placeActivities<All extends Record<string, Activity>>(all: All, deps: Deps) {
  const placed = Object.entries(all).map(([name, run]) => ({ name, run, place: placeOf(run) }));
  const control = placed.flatMap(({ name, run, place }) => {
    if (place === 'host queue') return [];
    return [[name, place === undefined ? run : (input: never) => place(input, routerOf(deps, { name, input, run }))] as const];
  });
  // A host's queue also runs the calls that workers on other hosts forward to it.
  const host = placed.flatMap(({ name, run, place }) => (place === undefined ? [] : [[name, run] as const]));
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- a routed activity takes and returns what the activity itself does
  return { control: Object.fromEntries(control) as Omit<All, keyof OfHostQueue<All>>, host: Object.fromEntries(host) as OfHostQueue<All> };
}

export type OfHostQueue<All> = { [Name in keyof All as 'onHostQueue' extends keyof All[Name] ? Name : never]: All[Name] };

function routerOf(deps: Deps, call: { readonly name: string; readonly input: never; readonly run: Activity }): Router<unknown> {
  const { host: own, listHosts: hosts, records } = deps;
  const ask: Router<unknown>['ask'] = (host, activity, input) =>
    deps.runOn({ host, activity, input }, { signal: cancellationSignal(), timeoutMs: Context.current().info.startToCloseTimeoutMs });
  const runOn = async (host: string = own) => (host === own || host === anyHost ? call.run(call.input) : ask(host, call.name, call.input));
  const countClusters = async () => {
    const counted = await Promise.all((await hosts()).map(async (name) => ({ name, clusters: await deps.countClusters(name) })));
    return counted.toSorted((a, b) => a.clusters - b.clusters);
  };
  return {
    own,
    hosts,
    ask,
    runOn,
    countClusters,
    hasOthers: async () => (await hosts()).some((host) => host !== own),
    async hostAt({ uid }, { host }) {
      const record = host === own ? undefined : await records.load(uid);
      return record === undefined ? host : servingHost({ host, desired: record.desired });
    },
    async hostOf(name) {
      const record = await records.findByName(name);
      if (record === undefined) return undefined;
      const host = record.allocation?.host ?? (await deps.clusters.find(name))?.host;
      return host === undefined ? undefined : servingHost({ host, desired: record.desired });
    },
    async runOnEmptiest() {
      const errors: Error[] = [];
      for (const { name: host } of await countClusters()) {
        try {
          return await runOn(host);
        } catch (error) {
          if (!(error instanceof Error) || cancellationSignal().aborted) throw error;
          errors.push(host === own ? reworded(error, `on provider host ${own}: ${error.message}`) : error);
        }
      }
      throw reworded(
        errors.find((error) => !(error instanceof HostAwayError)) ?? new Error(),
        errors.map(({ message }) => message).join('\n'),
      );
    },
  };
}
