import { isDeepStrictEqual } from 'node:util';
import { mirrorDefinitions } from '../../domain/mirror/definitions.ts';
import { mirrorApiVersion, mirrorKinds, pluralOf, type MirrorEvent, type MirrorObject } from '../../domain/mirror/mirror-object.ts';
import { followObjects } from '../kubernetes/follow-objects.ts';
import { messageOf, readAnswer, SILENCE_MS } from '../kubernetes/bounded-answers.ts';
import type { ApiClients } from '../kubernetes/api-client.ts';
import type { MirrorApi } from '../seams/mirror-api.ts';
import { canonicalHash } from '../../domain/rollout/canonical-hash.ts';
import { fieldManager } from '../kubernetes/object-api.ts';
import { ifThere } from '../kubernetes/errors.ts';
import { listPath } from '../kubernetes/read-api.ts';
import { mirrorDefinitionLabel } from '../../api/cluster-mirror.ts';
import { observeNode } from '../kubernetes/node-status.ts';
import { openAnswer } from '../kubernetes/open-answer.ts';

type Definition = Pick<MirrorObject, 'metadata'>;

const definitionPaths = [
  '/apis/apiextensions.k8s.io/v1/customresourcedefinitions',
  '/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicies',
  '/apis/admissionregistration.k8s.io/v1/validatingadmissionpolicybindings',
] as const;
const labelled = { labelSelector: mirrorDefinitionLabel };

const pathOf = (kind: MirrorObject['kind']): string => `/apis/${mirrorApiVersion}/${pluralOf(kind)}`;

/** Watches a cluster's mirror from the first call of `stamp` until the signal aborts. */
export function createMirrorApi(connect: () => Promise<ApiClients>, signal: AbortSignal): MirrorApi {
  const api = async () => ({ config: (await connect()).config, signal });
  let watches: ReturnType<typeof watchAll> | undefined;
  const watched = () => (watches ??= watchAll(async () => (await connect()).config, signal));
  /** The definitions that the watches had seen when they were last applied. */
  let applied: string | undefined;

  /** A missing or newer object is no error, because its watch brings another pass. */
  const send = async (method: string, path: string, body: object): Promise<void> => {
    const { config } = await connect();
    const url = `${config.getCurrentCluster()?.server}${path}?fieldManager=${fieldManager}`;
    const text = JSON.stringify(body);
    const headers = {
      'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json',
      'content-length': Buffer.byteLength(text),
    };
    const answer = await openAnswer(config, url, { method, headers, signal, timeout: SILENCE_MS }, text);
    const [said, { statusCode = 0 }] = [await readAnswer(url, answer), answer];
    if (statusCode < 300 || statusCode === 409 || (statusCode === 404 && method !== 'POST')) return;
    throw new Error(`the API server answered ${method} ${path} with ${statusCode}: ${messageOf(said)}`);
  };

  const listDefinitions = async (): Promise<readonly Definition['metadata'][]> => {
    const found = [];
    for await (const { metadata } of listPath<Definition>(await api(), definitionPaths[0], labelled)) found.push(metadata);
    return found;
  };

  /** A definition that is being deleted waits for the finalizers of its objects. */
  const letMachinesGo = async (): Promise<void> => {
    for await (const { metadata } of listPath<MirrorObject>(await api(), pathOf('Machine'))) {
      await send('PATCH', `${pathOf('Machine')}/${metadata.name}`, { metadata: { finalizers: null } });
    }
  };

  return {
    stamp: () => String(watched().changes()),
    read: () => watched().read(),

    async define() {
      const [found, seen] = [await listDefinitions(), watched().definitions()];
      const machines = found.find(({ name }) => name.startsWith('machines.'));
      if (machines?.deletionTimestamp !== undefined) await letMachinesGo();
      if (found.some(({ deletionTimestamp }) => deletionTimestamp !== undefined)) return undefined;
      if (applied === seen && found.length === mirrorKinds.length) return machines?.uid;
      const objects = (await connect()).objects(signal);
      for (const definition of mirrorDefinitions) await objects.send(definition, 'apply');
      applied = seen;
      return machines?.uid;
    },

    async write({ action, object }) {
      const { name, uid, resourceVersion, finalizers = [] } = object.metadata;
      const path = `${pathOf(object.kind)}/${name}`;
      if (action === 'create') return send('POST', pathOf(object.kind), object);
      if (action === 'update') return send('PUT', path, object);
      if (finalizers.length > 0) await send('PATCH', path, { metadata: { resourceVersion, finalizers: null } });
      return send('DELETE', path, { preconditions: { uid } });
    },

    async tell(event, uid) {
      const { kind, name } = event;
      // kubectl finds the Events of a Node by its name in place of its UID.
      const targets = [
        { apiVersion: mirrorApiVersion, kind, name, uid },
        ...(kind === 'Machine' ? [{ apiVersion: 'v1', kind: 'Node', name, uid: name }] : []),
      ];
      for (const target of targets) await send('POST', '/api/v1/namespaces/default/events', toKubernetesEvent(event, target));
    },

    async remove() {
      if ((await listDefinitions()).some(({ name }) => name.startsWith('machines.'))) await letMachinesGo();
      const objects = (await connect()).objects(signal);
      for (const definition of mirrorDefinitions) await ifThere(objects.delete(definition));
    },
  };
}

function toKubernetesEvent({ name, key, type, reason, message }: MirrorEvent, involvedObject: { readonly kind: string }) {
  const at = new Date().toISOString();
  const metadata = { name: `${name}.${canonicalHash([involvedObject.kind, reason, key])}` };
  return {
    metadata,
    involvedObject,
    type,
    reason,
    message: message.slice(0, 1000),
    source: { component: 'slipway' },
    count: 1,
    firstTimestamp: at,
    lastTimestamp: at,
  };
}

function watchAll(connect: Parameters<typeof followObjects>[0], signal: AbortSignal) {
  const broken = new Set<string>();
  let changes = 0;
  // oxlint-disable-next-line typescript/no-unnecessary-type-parameters -- the path decides what is found, and `keep` names it
  const watch = <Found, Kept>(path: string, keep: (object: Found) => Kept, query = {}): ReadonlyMap<string, Kept> => {
    const kept = new Map<string, Kept>();
    const set = (object: Found, uid: string): void => {
      changes += Number(!isDeepStrictEqual(kept.get(uid), keep(object)));
      kept.set(uid, keep(object));
    };
    const keeper = { add: set, set, delete: (uid: string) => void (changes += Number(kept.delete(uid))), uids: () => kept.keys() };
    const listed = (): void => void (changes += Number(broken.delete(path)));
    broken.add(path);
    void followObjects<Found>(connect, { path, query, signal, keeper, listed, failed: () => broken.add(path), pauseMs: 1000 });
    return kept;
  };
  const objects = mirrorKinds.map((kind) => watch(pathOf(kind), (object: MirrorObject) => object));
  const nodes = watch('/api/v1/nodes', observeNode);
  const definitions = definitionPaths.map((path) =>
    watch(path, ({ metadata }: Definition) => [metadata.generation, metadata.deletionTimestamp], labelled),
  );
  return {
    changes: () => changes,
    definitions: () => JSON.stringify(definitions.map((each) => [...each])),
    read: () => (broken.size > 0 ? undefined : { objects: objects.flatMap((each) => [...each.values()]), nodes: [...nodes.values()] }),
  };
}
