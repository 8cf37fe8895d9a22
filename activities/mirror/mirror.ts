import { idOf, kubectlActor, type MirrorEvent, type MirrorObject } from '../../domain/mirror/mirror-object.ts';
import { findEvents } from '../../domain/mirror/find-events.ts';
import type { SentCommand } from '../temporal/send-command.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import type { MirrorApi } from '../seams/mirror-api.ts';
import { type MirrorFacts, type RequestDecision, decideRequests } from '../../domain/mirror/decide-requests.ts';
import { canonicalHash } from '../../domain/rollout/canonical-hash.ts';
import { decideWrites } from '../../domain/mirror/decide-writes.ts';
import { inBatches } from '../runtime/until-all-ended.ts';
import { isRecovering } from '../../domain/state/recovery.ts';
import { isStaying } from '../../domain/state/machine.ts';
import { viewMirror } from '../../domain/mirror/view-mirror.ts';

export type MirroredCluster = {
  readonly api: MirrorApi;
  /** Returns the same object as long as the cluster's workflow has done nothing. */
  readonly findState: () => Promise<ClusterState>;
  /** Returns a text that each recovery changes. */
  readonly findEpoch: () => Promise<string>;
  /** Returns the refusal, if there is one. The cluster carries out each `updateId` once. */
  readonly send: (command: SentCommand & { readonly updateId: string }) => Promise<string | undefined>;
};

const writesAtOnce = 8;
/** More writes wait for the next pass, so that a request does not wait for a thousand new Machines. */
const writesInPass = 200;

/** Keeps one cluster's mirror: turns changes of its objects into commands, and then makes the objects show the state (ADR 51). */
export class Mirror {
  readonly #cluster: MirroredCluster;
  #done: { readonly state: ClusterState; readonly stamp: string } | undefined;
  #told = new Set<string>();
  /** Refusals whose object has yet to be put back, by their key. */
  readonly #refusals = new Map<string, MirrorEvent>();

  constructor(cluster: MirroredCluster) {
    this.#cluster = cluster;
  }

  /** Sends the cluster nothing if neither `known` nor its objects have changed since the last pass. */
  async keep(known: ClusterState): Promise<void> {
    const { api, findState, findEpoch } = this.#cluster;
    const [stamp, content] = [api.stamp(), api.read()];
    if (this.#done?.state === known && this.#done.stamp === stamp) return;
    // All else is read after the objects. So a deletion that came with its definition's is seen as such, and no worker writes older news.
    const defined = await api.define();
    if (defined !== undefined && content !== undefined) {
      const epoch = canonicalHash([await findEpoch(), defined]);
      const look = async (): Promise<MirrorFacts> => {
        const state = await findState();
        return { state, epoch, found: content.objects, wanted: viewMirror(state, content.nodes, Date.now()) };
      };
      if (!(await this.#pass(look))) return;
    }
    this.#done = { state: known, stamp };
  }

  /** Returns true if nothing is left to write. */
  async #pass(look: () => Promise<MirrorFacts>): Promise<boolean> {
    const before = await look();
    if (isRecovering(before.state)) return false;
    const requests = decideRequests(before);
    const putBack = new Set<string>();
    for (const request of requests.filter(({ action }) => action !== 'wait')) {
      const refusal = await this.#answer(request, before.state.identity.name);
      if (refusal === undefined) continue;
      putBack.add(idOf(request.object));
      this.#refusals.set(keyOf(request.object), eventOf(request.object, 'Refused', `the change is put back: ${refusal}`));
    }
    const facts = requests.length === 0 ? before : await look();
    const writes = decideWrites(facts, putBack, Date.now());
    await inBatches(writes.slice(0, writesInPass), writesAtOnce, (write) => this.#cluster.api.write(write));
    const waits = requests.flatMap(({ action, object, reasons }) =>
      action === 'wait' ? eventOf(object, 'DeletionWaits', reasons.join('; ')) : [],
    );
    return (await this.#tell(facts, waits, putBack)) && writes.length <= writesInPass;
  }

  /** Returns why the request is refused, if it is. */
  async #answer(request: RequestDecision, cluster: string): Promise<string | undefined> {
    const { send, findState } = this.#cluster;
    const [{ name: machine }, sent] = [request.object.metadata, { cluster, updateId: keyOf(request.object) }];
    const caller = { actor: kubectlActor, reason: `${idOf(request.object)} was changed in the cluster` };
    if (request.action === 'put back') return request.reasons.join('; ');
    if (request.action === 'scale') {
      return send({ ...sent, command: 'scale', request: { ...caller, owner: request.owner, replicas: request.replicas } });
    }
    const refusal = await send({ ...sent, command: 'replace', request: { ...caller, machine } });
    const stays = (await findState()).machines.some((each) => each.name === machine && isStaying(each));
    return refusal ?? (stays ? 'the replacement was called off' : undefined);
  }

  /** An Event waits for its object, because `kubectl describe` finds it by the UID. Returns true if none is left over. */
  async #tell({ state, found }: MirrorFacts, waits: readonly MirrorEvent[], putBack: ReadonlySet<string>): Promise<boolean> {
    const uids = new Map(found.filter((object) => !putBack.has(idOf(object))).map((object) => [idOf(object), object.metadata.uid]));
    const uidOf = ({ kind, name }: MirrorEvent) => uids.get(idOf({ kind, metadata: { name } }));
    const events = [...this.#refusals.values(), ...waits, ...findEvents(state, Date.now())].filter((event) => uidOf(event) !== undefined);
    this.#told = new Set(events.map(nameOf).filter((name) => this.#told.has(name)));
    const news = events.filter((event) => !this.#told.has(nameOf(event)));
    await inBatches(news.slice(0, writesInPass / 4), writesAtOnce, async (event) => {
      await this.#cluster.api.tell(event, uidOf(event));
      this.#told.add(nameOf(event));
      this.#refusals.delete(event.key);
    });
    return news.length <= writesInPass / 4;
  }
}

/** Identifies a request. An object is deleted only once. */
const keyOf = ({ metadata }: MirrorObject): string => `${metadata.uid}/${metadata.deletionTimestamp ?? metadata.resourceVersion}`;

const nameOf = ({ kind, name, reason, key }: MirrorEvent): string => [kind, name, reason, key].join();

function eventOf(object: MirrorObject, reason: 'Refused' | 'DeletionWaits', message: string): MirrorEvent {
  return {
    kind: object.kind,
    name: object.metadata.name,
    key: keyOf(object),
    type: reason === 'Refused' ? 'Warning' : 'Normal',
    reason,
    message,
  };
}
