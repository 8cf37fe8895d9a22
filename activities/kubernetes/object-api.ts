import {
  HttpMethod,
  KubernetesObjectApi,
  PatchStrategy,
  type KubernetesObject,
  type RequestContext,
  type ResponseContext,
  type V1ObjectMeta,
} from '@kubernetes/client-node';
import { z } from 'zod';
import type { ObjectQuery } from '../../api/cluster-check.ts';
import { writeSelector } from '../../api/label-selector.ts';
import { unlessRefused } from './bounded-answers.ts';
import { ifThere } from './errors.ts';
import { PAGE_ITEMS, SECRETS_PER_PAGE } from './list-all.ts';

/** An object, or a patch of one, exactly as it is sent to the API server. */
export type PlainObject = {
  readonly apiVersion: string;
  readonly kind: string;
  readonly metadata: { readonly name: string; readonly namespace?: unknown; readonly [field: string]: unknown };
  readonly [field: string]: unknown;
};

/**
 * How an object is sent to the API server. 'create' fails with 409 if the object exists. 'apply' is a server-side apply that takes over
 * fields of other managers. 'merge' and 'strategicMerge' patch an existing object.
 */
export type Sending = 'create' | 'apply' | 'merge' | 'strategicMerge';

const contentTypes: Readonly<Record<Sending, string>> = {
  create: 'application/json',
  apply: PatchStrategy.ServerSideApply,
  merge: PatchStrategy.MergePatch,
  strategicMerge: PatchStrategy.StrategicMergePatch,
};

export const fieldManager = 'slipway';

/** Response type for which ObjectApi skips the client's models. Even for the type 'any', they drop `continue` from a list's metadata. */
const rawJson = 'raw JSON';

const pageSchema = z.object({
  metadata: z.object({ continue: z.string().default('') }).prefault({}),
  items: z.array(z.looseObject({})).nullable(),
});

/**
 * Sends and reads objects of any kind unchanged. The client library's own methods drop fields that its models do not know or name
 * differently: `from` of a NetworkPolicy, `default` and `x-kubernetes-…` of a CustomResourceDefinition, and every field
 * newer than the library. They also change the names of objects to lower case.
 */
export class ObjectApi extends KubernetesObjectApi {
  readonly #warnings: string[] = [];

  /** Returns the texts of the `Warning` headers that the API server has sent since the last call, also with its refusals. */
  takeWarnings(): readonly string[] {
    return this.#warnings.splice(0);
  }

  async send(object: PlainObject, how: Sending): Promise<void> {
    const request = await this.requestFor(object, how);
    if (how === 'apply') request.setQueryParam('force', 'true');
    await this.requestPromise(request, 'any');
  }

  /**
   * Runs a server-side apply as a dry run, and returns true if it would create the object.
   * @throws with code 409 if another field manager has changed one of the object's fields
   */
  async wouldCreate(object: PlainObject): Promise<boolean> {
    const request = await this.requestFor(object, 'apply');
    request.setQueryParam('dryRun', 'All');
    const { metadata } = await this.requestPromise<KubernetesObject>(request, 'any');
    return metadata?.resourceVersion === undefined;
  }

  /** Lists the objects that a query selects, and calls `onPage` with each page, so that a long list is never in memory at once. */
  async readPages(
    { apiVersion, kind, namespace, name, selector }: ObjectQuery,
    onPage: (objects: readonly unknown[]) => void,
  ): Promise<void> {
    const resource = await ifThere(this.resource(apiVersion, kind));
    if (resource === undefined) throw new UnknownKindError(apiVersion, kind);
    if (namespace !== undefined && !resource.namespaced) throw new NotNamespacedError(`a ${kind} has no namespace`);
    const path = [this.apiVersionPath(apiVersion), ...(namespace === undefined ? [] : ['namespaces', namespace]), resource.name].join('/');
    let next = '';
    do {
      const request = this.configuration.baseServer.makeRequestContext(path, HttpMethod.GET);
      request.setHeaderParam('Accept', 'application/json');
      request.setQueryParam('limit', String(kind === 'Secret' || kind === 'ConfigMap' ? SECRETS_PER_PAGE : PAGE_ITEMS));
      if (name !== undefined) request.setQueryParam('fieldSelector', `metadata.name=${name}`);
      if (selector !== undefined) request.setQueryParam('labelSelector', writeSelector(selector));
      if (next !== '') request.setQueryParam('continue', next);
      const { items, metadata } = pageSchema.parse(await this.requestPromise(request, rawJson));
      // The API server omits apiVersion and kind in the items of built-in kinds.
      onPage((items ?? []).map((item) => ({ apiVersion, kind, ...item })));
      next = metadata.continue;
    } while (next !== '');
  }

  /** Replaces the DOMException of a timeout or an abort, because the library assigns to an error's message, which is read-only there. */
  protected override async requestPromise<T extends KubernetesObject>(request: RequestContext, type?: string): Promise<T> {
    try {
      return await super.requestPromise<T>(request, type);
    } catch (error) {
      throw error instanceof DOMException ? Object.assign(new Error(error.message, { cause: error }), { name: error.name }) : error;
    }
  }

  protected override async processResponse<T extends KubernetesObject>(response: ResponseContext, type?: string): Promise<T> {
    // Several headers arrive as one: 299 - "first", 299 - "second".
    for (const [, text = ''] of (response.headers['warning'] ?? '').matchAll(/299 \S+ "((?:[^"\\]|\\.)*)"/g)) {
      this.#warnings.push(text.replaceAll(/\\(.)/g, '$1'));
    }
    await unlessRefused(response);
    if (type !== rawJson) return super.processResponse(response, type);
    const answer: T = JSON.parse(await response.body.text());
    return answer;
  }

  private async requestFor(object: PlainObject, how: Sending): Promise<RequestContext> {
    const { apiVersion, kind, metadata } = object;
    const resource = await this.resource(apiVersion, kind);
    if (resource === undefined) throw new UnknownKindError(apiVersion, kind);
    const { name, namespace } = metadata;
    const place = resource.namespaced
      ? ['namespaces', typeof namespace === 'string' && namespace !== '' ? namespace : this.defaultNamespace]
      : [];
    const path = [...place, resource.name, ...(how === 'create' ? [] : [name])].map(encodeURIComponent);
    const request = this.configuration.baseServer.makeRequestContext(
      [this.apiVersionPath(apiVersion), ...path].join('/'),
      how === 'create' ? HttpMethod.POST : HttpMethod.PATCH,
    );
    request.setHeaderParam('Accept', 'application/json');
    request.setHeaderParam('Content-Type', contentTypes[how]);
    request.setQueryParam('fieldManager', fieldManager);
    request.setBody(JSON.stringify(object));
    return request;
  }
}

export function nameOf(metadata: V1ObjectMeta | undefined): { readonly name: string; readonly namespace: string } {
  return { name: metadata?.name ?? '', namespace: metadata?.namespace ?? '' };
}

export class UnknownKindError extends Error {
  override readonly name = 'UnknownKindError';

  constructor(apiVersion: string, kind: string) {
    super(`the API server does not know ${kind} of ${apiVersion}`);
  }
}

class NotNamespacedError extends Error {
  override readonly name = 'NotNamespacedError';
}
