import { scrub } from '../../domain/secrets/scrub.ts';
import { FinalError } from '../runtime/final-error.ts';

const shown = 5;

/** The API server did not answer. Whether it carried out the request is unknown. */
export class ApiUnreachableError extends Error {
  override readonly name = 'ApiUnreachableError';

  constructor(asked: string, { reason, cause }: { readonly reason: string; readonly cause: unknown }) {
    const { origin, pathname } = new URL(asked);
    super(
      `the API server at ${origin} did not answer ${pathname}: ${reason}. Slipway retries; if the error persists, slipway describe cluster shows which Machines run.`,
      { cause },
    );
  }
}

/** The API server answered that it cannot serve the request now: it is starting, has no etcd leader, or is overloaded. */
export class ApiBusyError extends Error {
  override readonly name = 'ApiBusyError';
  /** HTTP status of the API server's answer. Named `code`, as in the errors of the Kubernetes client library. */
  readonly code: number;

  constructor(asked: string, { code, answer }: { readonly code: number; readonly answer: string }) {
    const { origin, pathname } = new URL(asked);
    super(`the API server at ${origin} answered ${pathname} with ${code}${answer === '' ? '' : `: ${answer}`}`);
    this.code = code;
  }
}

/** The API server rejects some objects of a ClusterResourceSet. The others were created. */
export class DeliveryError extends Error {
  override readonly name = 'DeliveryError';

  constructor(failed: readonly string[]) {
    super(describeFailed(failed));
  }
}

/**
 * The API server does not accept some objects of a ClusterResourceSet yet, because they need something that is still
 * starting, such as an admission webhook. The others were created.
 */
export class ObjectsNotAcceptedError extends Error {
  override readonly name = 'ObjectsNotAcceptedError';

  constructor(failed: readonly string[]) {
    super(describeFailed(failed));
  }
}

function describeFailed(failed: readonly string[]): string {
  const more = failed.length > shown ? ` and ${failed.length - shown} more` : '';
  return `${failed.length === 1 ? 'an object' : `${failed.length} objects`} could not be applied: ${failed.slice(0, shown).join('; ')}${more}`;
}

/** PodDisruptionBudgets or other rules prevent a Node's drain, and a retry would not help. No further Pod was evicted. */
export class DrainImpossibleError extends FinalError {
  override readonly name = 'DrainImpossibleError';

  constructor(node: string, reasons: readonly string[]) {
    const why = reasons.slice(0, shown).map((reason) => reason.replace(/\.$/, ''));
    super(
      `Node ${node} cannot be drained: ${why.join('; ')}. It is cordoned, and its other Pods are unchanged. Change the PodDisruptionBudgets and retry, or skip the drain.`,
    );
  }
}

/** The add-ons were upgraded, but their new Pods do not become ready. Waiting longer would not help. */
export class AddonsNotReadyError extends FinalError {
  override readonly name = 'AddonsNotReadyError';

  constructor(cluster: string, { toCome, seconds }: { readonly toCome: readonly string[]; readonly seconds: number }) {
    super(
      `the add-ons of cluster ${cluster} are upgraded, but their Pods are not rolled out: ${toCome.slice(0, shown).join('; ')}, unchanged for ${seconds} s. Control planes have the new version, workers are unchanged. Check the Pods: kubectl -n kube-system get pods -o wide -l "k8s-app in (kube-proxy, kube-dns)", and flannel's in the namespace kube-flannel. Then retry, or skip the wait.`,
    );
  }
}

/** Some Machines did not get flannel's new images, so a rolling update would stop flannel on their Nodes. */
export class FlannelImagesMissingError extends Error {
  override readonly name = 'FlannelImagesMissingError';

  constructor(cluster: string, lacking: readonly string[]) {
    super(
      `flannel of cluster ${cluster} cannot be upgraded: ${lacking.slice(0, shown).join('; ')}. flannel is unchanged and keeps running. Start or delete these Machines and retry, or skip this phase to keep flannel's version until the next upgrade.`,
    );
  }
}

/** Returns the HTTP status with which the API server refused a request, or undefined for other errors. */
export function statusOf(error: unknown): number | undefined {
  return typeof error === 'object' && error !== null && 'code' in error && typeof error.code === 'number' ? error.code : undefined;
}

/** Returns the error's message with secrets removed, cut to 500 characters. */
export function describeApiError(error: unknown): string {
  return scrub(error instanceof Error ? error.message : String(error)).slice(0, 500);
}

/** Statuses for an object that does not exist (404), or that another writer has changed or replaced (409). */
export const goneOrChanged = [404, 409];

/** Returns the result of a request, or undefined if the API server refuses it with one of these statuses. */
export async function ifThere<T>(request: Promise<T>, statuses: readonly number[] = [404]): Promise<T | undefined> {
  try {
    return await request;
  } catch (error) {
    if (statuses.includes(statusOf(error) ?? 0)) return undefined;
    throw error;
  }
}
