import type { DeliveredObject } from '../../api/delivered-objects.ts';
import type { ApiWarning } from '../../domain/addons/api-warnings.ts';
import type { ChangedObject } from '../../domain/health/find-drift.ts';
import { AnswerTooLargeError } from './bounded-answers.ts';
import { ApiUnreachableError, DeliveryError, ObjectsNotAcceptedError, statusOf } from './errors.ts';
import { UnknownKindError, type ObjectApi } from './object-api.ts';

/**
 * Kinds that a ClusterResourceSet creates first, in Cluster API's order, because other objects depend on them. Objects of all other kinds
 * keep their order.
 */
const FIRST = [
  'Namespace',
  'CustomResourceDefinition',
  'StorageClass',
  'PersistentVolume',
  'PersistentVolumeClaim',
  'Secret',
  'ConfigMap',
  'ServiceAccount',
  'LimitRange',
];

function rank({ kind }: DeliveredObject): number {
  const index = FIRST.indexOf(kind);
  return index === -1 ? FIRST.length : index;
}

/**
 * Creates the missing objects of a ClusterResourceSet; also updates those in `changed`, and with the strategy 'Reconcile' all.
 * Continues after an object fails, because it may depend on a later object and succeed on a retry.
 * @returns the API server's warnings, also for objects that exist, because an earlier attempt may have created them
 * @throws ApiUnreachableError
 * @throws ObjectsNotAcceptedError if a retry may create all failed objects
 * @throws DeliveryError with the names of all failed objects, but not their contents
 */
export async function deliverObjects(request: {
  readonly api: Pick<ObjectApi, 'send' | 'takeWarnings'>;
  readonly objects: readonly DeliveredObject[];
  readonly strategy: 'ApplyOnce' | 'Reconcile';
  readonly changed?: readonly DeliveredObject[];
  readonly signal: AbortSignal;
}): Promise<readonly ApiWarning[]> {
  const { api, strategy, signal } = request;
  const failed: string[] = [];
  const warnings: ApiWarning[] = [];
  const changed = new Set(request.changed);
  let mayPass = true;
  for (const object of request.objects.toSorted((a, b) => rank(a) - rank(b))) {
    signal.throwIfAborted();
    const how = strategy === 'Reconcile' || changed.has(object) ? 'apply' : 'create';
    try {
      await api.send(object, how);
    } catch (error) {
      signal.throwIfAborted();
      if (how === 'create' && statusOf(error) === 409) continue;
      // Stops at an unreachable API server, because the other objects would fail too. The step retries later.
      if (error instanceof ApiUnreachableError) throw error;
      failed.push(`${object.kind} ${object.metadata.name}: ${describe(error)}`);
      mayPass &&= isForNow(error);
    } finally {
      warnings.push(...api.takeWarnings().map((text) => ({ kind: object.kind, name: object.metadata.name, text })));
    }
  }
  if (failed.length > 0) throw mayPass ? new ObjectsNotAcceptedError(failed) : new DeliveryError(failed);
  return warnings;
}

/**
 * Returns the ClusterResourceSet objects that were deleted or changed since Slipway applied them. Omits objects that cannot be restored
 * now, for example because their Namespace is being deleted.
 */
export async function findChanged(api: Pick<ObjectApi, 'wouldCreate'>, objects: readonly DeliveredObject[]): Promise<ChangedObject[]> {
  const changed: ChangedObject[] = [];
  for (const each of objects) {
    const { name, namespace } = each.metadata;
    const object = `${each.kind} ${typeof namespace === 'string' ? `${namespace}/` : ''}${name}`;
    try {
      if (await api.wouldCreate(each)) changed.push({ object, how: 'deleted' });
    } catch (error) {
      if (statusOf(error) === 409) changed.push({ object, how: 'changed' });
      else if (statusOf(error) === undefined && !(error instanceof UnknownKindError)) throw error;
    }
  }
  return changed;
}

/**
 * True if the API server may accept the object on a retry: it or an admission webhook is still starting, or the object's namespace or
 * CustomResourceDefinition does not exist yet.
 */
function isForNow(error: unknown): boolean {
  const status = statusOf(error);
  return error instanceof UnknownKindError || status === 404 || status === 429 || (status !== undefined && status >= 500);
}

/** Says why an object could not be applied. Omits the API server's and the client's messages, because both quote the object's content. */
function describe(error: unknown): string {
  const status = statusOf(error);
  if (status !== undefined) return `the API server answered ${status}${MEANINGS[status] ?? ''}`;
  if (error instanceof AnswerTooLargeError) return error.message;
  return error instanceof UnknownKindError ? 'the API server does not know this kind (yet)' : 'the API server did not answer';
}

const MEANINGS: Readonly<Record<number, string>> = {
  400: ' (not a valid object)',
  403: ' (forbidden)',
  404: ' (its namespace or kind does not exist)',
  409: ' (conflict)',
  422: ' (a field is not valid)',
  500: ' (an internal error, or an admission webhook that does not answer)',
};
