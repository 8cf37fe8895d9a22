import type { KubeConfig, V1APIGroupList, V1APIResourceList, V1APIService, V1CustomResourceDefinition } from '@kubernetes/client-node';
import type { ApiResource, StoredObject } from '../../domain/backup/objects/api-resource.ts';
import { ANSWER_BYTES, AnswerTooLargeError, messageOf, readAnswer } from './bounded-answers.ts';
import { type ObjectSelection, narrowList } from '../../domain/backup/objects/select-objects.ts';
import { PAGE_ITEMS } from './list-all.ts';
import { openAnswer } from './open-answer.ts';
import { exactly } from '../../api/exact-json.ts';

/** Reads all objects of an API server, with one page in memory at a time. */

export type Api = { readonly config: KubeConfig; readonly signal: AbortSignal };

const pageBytes = 4 * 1024 * 1024;

/** The API server has answered with an error. */
export class NotReadError extends Error {
  override readonly name = 'NotReadError';
}

export async function readPath({ config, signal }: Api, path: string, limit = ANSWER_BYTES): Promise<string> {
  const url = `${config.getCurrentCluster()?.server}${path}`;
  const answer = await openAnswer(config, url, { headers: { accept: 'application/json' }, signal, timeout: 90_000 });
  const body = await readAnswer(url, answer, limit);
  if (answer.statusCode === 200) return body;
  throw new NotReadError(messageOf(body) || `the API server answers ${answer.statusCode}`);
}

/** Yields the objects at a path in the order of etcd's keys. Pages shrink where objects are large. */
export async function* listPath<Item>(api: Api, path: string, query: Readonly<Record<string, string>> = {}): AsyncGenerator<Item> {
  for (let [limit, next] = [32, '']; ;) {
    const url = `${path}?${new URLSearchParams({ ...query, limit: String(limit), continue: next }).toString()}`;
    let text: string;
    try {
      text = await readPath(api, url, limit === 1 ? ANSWER_BYTES : pageBytes);
    } catch (error) {
      if (limit === 1 || !(error instanceof AnswerTooLargeError)) throw error;
      limit = Math.ceil(limit / 8);
      continue;
    }
    const page: { items: Item[] | null; metadata: { continue?: string } } = JSON.parse(text, exactly(text));
    yield* page.items ?? [];
    next = page.metadata.continue ?? '';
    if (next === '') return;
    if (text.length < pageBytes / 8) limit = Math.min(2 * limit, PAGE_ITEMS);
  }
}

const pathOf = (apiVersion: string): string => (apiVersion === 'v1' ? '/api/v1' : `/apis/${apiVersion}`);

const listOf = ({ apiVersion, plural }: ApiResource, namespace: string | undefined): string =>
  [pathOf(apiVersion), ...(namespace === undefined ? [] : ['namespaces', encodeURIComponent(namespace)]), plural].join('/');

export async function* listObjects(api: Api, resource: ApiResource, selection: ObjectSelection = {}): AsyncGenerator<StoredObject> {
  const { apiVersion, kind } = resource;
  const { namespace, query } = narrowList(resource, selection);
  // The API server omits apiVersion and kind in the items of built-in kinds.
  for await (const item of listPath<Pick<StoredObject, 'metadata'>>(api, listOf(resource, namespace), query)) {
    yield { apiVersion, kind, ...item };
  }
}

export async function readObject(api: Api, resource: ApiResource, { namespace, name }: StoredObject['metadata']): Promise<StoredObject> {
  return JSON.parse(await readPath(api, `${listOf(resource, namespace)}/${encodeURIComponent(name)}`));
}

/** Lists the resources that the server stores in etcd, each in one version. `aggregated` has the groups that other servers keep. */
export async function discover(api: Api): Promise<{ readonly resources: readonly ApiResource[]; readonly aggregated: readonly string[] }> {
  const [found, aggregated] = [new Map<string, ApiResource>(), new Set<string>()];
  for await (const definition of listPath<V1CustomResourceDefinition>(api, '/apis/apiextensions.k8s.io/v1/customresourcedefinitions')) {
    for (const resource of ofDefinition(definition)) found.set(resource.name, resource);
  }
  for await (const { spec } of listPath<V1APIService>(api, '/apis/apiregistration.k8s.io/v1/apiservices')) {
    if (spec?.service) aggregated.add(spec.group ?? '');
  }
  const custom = new Set([...found.values()].map(({ group }) => group));
  const { groups }: V1APIGroupList = JSON.parse(await readPath(api, '/apis'));
  const builtIn = groups.filter(({ name }) => !aggregated.has(name) && (!custom.has(name) || name.endsWith('.k8s.io')));
  // The preferred version of a group comes first.
  for (const apiVersion of ['v1', ...builtIn.flatMap(({ versions }) => versions.map(({ groupVersion }) => groupVersion))]) {
    for (const resource of ofDiscovery(JSON.parse(await readPath(api, pathOf(apiVersion))))) {
      if (!found.has(resource.name)) found.set(resource.name, resource);
    }
  }
  // This is a second view of the core group's Events.
  found.delete('events.events.k8s.io');
  return { resources: [...found.values()], aggregated: [...aggregated] };
}

/** Prefers the version in which objects are stored, because that needs no conversion. */
function ofDefinition({ spec: { group, names, scope, versions, conversion }, status }: V1CustomResourceDefinition): readonly ApiResource[] {
  const served = versions.filter((version) => version.served).toSorted((a, b) => Number(b.storage) - Number(a.storage));
  const isEstablished = status?.conditions?.some((each) => each.type === 'Established' && each.status === 'True') === true;
  return (isEstablished ? served.slice(0, 1) : []).map(({ name: version }) => ({
    name: `${names.plural}.${group}`,
    group,
    apiVersion: `${group}/${version}`,
    otherVersions: served.slice(1).map(({ name }) => `${group}/${name}`),
    kind: names.kind,
    plural: names.plural,
    shortNames: names.shortNames ?? [],
    isNamespaced: scope === 'Namespaced',
    mayNeedWebhook: conversion?.strategy === 'Webhook' && (status?.storedVersions ?? []).some((stored) => stored !== version),
  }));
}

function ofDiscovery({ groupVersion: apiVersion, resources }: V1APIResourceList): readonly ApiResource[] {
  const group = apiVersion.split('/').slice(0, -1).join();
  // ComponentStatuses can be listed but not watched: they are not stored.
  return resources
    .filter(({ verbs }) => verbs.includes('list') && verbs.includes('watch'))
    .map(({ name: plural, kind, shortNames = [], namespaced }) => {
      return { name: group === '' ? plural : `${plural}.${group}`, group, apiVersion, kind, plural, shortNames, isNamespaced: namespaced };
    });
}
