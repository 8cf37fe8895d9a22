import { FinalError } from './final-error.ts';
import type { ClusterAllocation } from '../../domain/network/cluster-network.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { providerOf } from '../../api/provider-name.ts';

/** An activity runs on any worker's control queue, unless its own file declares a place with one of these functions (ADR 29). */

/** How one call of an activity reaches provider hosts. */
export type Router<Result> = {
  /** Name of this worker's provider host. */
  readonly own: string;
  readonly hosts: () => Promise<readonly string[]>;
  readonly hasOthers: () => Promise<boolean>;
  /** Returns the provider hosts with their numbers of Docker clusters, lowest first. */
  readonly countClusters: () => Promise<readonly { readonly name: string; readonly clusters: number }[]>;
  /** Returns the provider host of the cluster with this name. Undefined: there is no such cluster. */
  readonly hostOf: (cluster: string) => Promise<string | undefined>;
  readonly hostAt: (cluster: ClusterIdentity, allocation: ClusterAllocation) => Promise<string>;
  /** Runs the call on a host, or here if it is undefined. */
  readonly runOn: (host: string | undefined) => Promise<Result>;
  /** Runs the call on one host after the other until it succeeds. Throws the errors of all hosts if it never does. */
  readonly runOnEmptiest: () => Promise<Result>;
  /** Runs another activity on another host. */
  readonly ask: (host: string, activity: string, input: unknown) => Promise<unknown>;
};

export type Route<Input, Result> = (input: Input, router: Router<Result>) => Promise<Result>;

type Routes<Activities> = {
  readonly [Name in keyof Activities]?: Activities[Name] extends (input: infer Input) => Promise<infer Result>
    ? Route<Input, Result>
    : never;
};

const places = new WeakMap<object, 'host queue' | Route<never, unknown>>();

export function placeOf(activity: object): ReturnType<typeof places.get> {
  return places.get(activity);
}

/** Declares activities that need a provider host's Docker engine or networks. Workflows schedule them on that host's task queue. */
export function onHostQueue<Activities extends Record<string, object>>(
  activities: Activities,
): { readonly [Name in keyof Activities]: Activities[Name] & { readonly onHostQueue?: true } } {
  for (const activity of Object.values(activities)) places.set(activity, 'host queue');
  return activities;
}

/** Declares activities whose callers do not know the provider host. Any worker takes such a call, and its route says where it runs. */
export function withRoutes<Activities extends Record<string, object>>(
  activities: Activities,
  routes: Routes<NoInfer<Activities>>,
): Activities {
  for (const [name, activity] of Object.entries(activities)) {
    const route: Route<never, unknown> | undefined = Reflect.get(routes, name);
    if (route !== undefined) places.set(activity, route);
  }
  return activities;
}

type Located = { readonly cluster: ClusterIdentity; readonly allocation: ClusterAllocation };

/** Routes a call to the provider host of its cluster. */
export async function toCluster<Result>({ cluster, allocation }: Located, { runOn, hostAt }: Router<Result>): Promise<Result> {
  return runOn(await hostAt(cluster, allocation));
}

export function toReferredCluster<Result>(
  {
    cluster: { identity, allocation },
  }: { readonly cluster: { readonly identity: ClusterIdentity; readonly allocation: ClusterAllocation } },
  router: Router<Result>,
): Promise<Result> {
  return toCluster({ cluster: identity, allocation }, router);
}

export async function toNamedCluster<Result>(
  { name }: { readonly name: string },
  { runOn, hasOthers, hostOf }: Router<Result>,
): Promise<Result> {
  return runOn((await hasOthers()) ? await hostOf(name) : undefined);
}

export function isOverSsh(desired: DesiredCluster): boolean {
  return providerOf(desired.controlPlane.infrastructure) === 'ssh';
}

export function ignoreAway(error: unknown): undefined {
  if (!(error instanceof HostAwayError)) throw error;
}

/** No Temporal worker on the provider host started the activity in time. */
export class HostAwayError extends FinalError {
  override readonly name = 'HostAwayError';

  constructor(host: string) {
    super(`provider host ${host} is away: none of its workers answers. Its clusters wait until one is started there: slipway up`);
  }
}
