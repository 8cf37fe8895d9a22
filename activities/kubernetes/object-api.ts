import {
  HttpMethod,
  KubernetesObjectApi,
  PatchStrategy,
  type KubernetesObject,
  type RequestContext,
  type V1ObjectMeta,
} from '@kubernetes/client-node';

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

/**
 * Sends objects of any kind unchanged. The client library's own methods drop fields that its models do not know or name
 * differently: `from` of a NetworkPolicy, `default` and `x-kubernetes-…` of a CustomResourceDefinition, and every field
 * newer than the library. They also change the names of objects to lower case.
 */
export class ObjectApi extends KubernetesObjectApi {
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
