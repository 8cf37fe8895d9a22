import { runInNewContext } from 'node:vm';
import { compileExpression } from '../../api/cel-expression.ts';
import type { ClusterCheck, ObjectQuery } from '../../api/cluster-check.ts';
import { valueIn } from '../../api/read/manifest-document.ts';
import type { CheckResult } from '../../domain/holds/facts.ts';
import type { ApiAccess, WorkloadCluster } from '../seams/workload-cluster.ts';
import { withinTime } from '../runtime/within-time.ts';
import { statusOf } from './errors.ts';

/** Number of failing objects that a result names. */
const shown = 3;

/** Time limit for evaluating one page of objects. Evaluation blocks the worker, and nested loops or a regular expression can take hours. */
const evaluationMs = 1000;

/** Reads the objects of a ClusterCheck and evaluates its expression for each. Never throws: a check that cannot be read has a problem. */
export async function runCheck(request: {
  readonly workload: Pick<WorkloadCluster, 'readObjects'>;
  readonly access: ApiAccess;
  readonly check: ClusterCheck;
  readonly patienceMs: number;
  readonly signal: AbortSignal;
}): Promise<CheckResult> {
  const { workload, access, check, patienceMs, signal } = request;
  const { name, objects: query } = check;
  const failing: string[] = [];
  let count = 0;
  try {
    const evaluate = compileExpression(check.expression);
    const judge = (page: readonly unknown[]): void => {
      count += page.length;
      for (const object of page) {
        const reason = evaluate(object);
        if (reason !== undefined) failing.push(`${nameOf(query.kind, valueIn(object, ['metadata']))}: ${reason}`);
      }
    };
    // The context isolates nothing. It is used for its timeout, which is the only way to interrupt synchronous code.
    const onPage = (page: readonly unknown[]): void => void runInNewContext('judge(page)', { judge, page }, { timeout: evaluationMs });
    await withinTime(signal, patienceMs, (limited) => workload.readObjects(access, query, { signal: limited, onPage }));
  } catch (error) {
    return { name, problems: [`${query.kind} of ${query.apiVersion} cannot be checked: ${explain(error, query)}`] };
  }
  if (count === 0 && query.name !== undefined) return { name, problems: [`${nameOf(query.kind, query)} does not exist`] };
  if (count === 0) return { name, problems: [], selectsNothing: true };
  return { name, problems: failing.length > shown ? [...failing.slice(0, shown), `and ${failing.length - shown} more`] : failing };
}

function nameOf(kind: string, metadata: unknown): string {
  const parts = [valueIn(metadata, ['namespace']), valueIn(metadata, ['name'])].filter((part) => typeof part === 'string');
  return `${kind} ${parts.join('/')}`;
}

/** Explains a failed read without the error's message, because a conversion webhook or the JSON parser may quote an object there. */
function explain(error: unknown, { kind }: ObjectQuery): string {
  if (valueIn(error, ['code']) === 'ERR_SCRIPT_EXECUTION_TIMEOUT') return `the expression takes more than ${evaluationMs / 1000} s`;
  const name = error instanceof Error ? error.name : 'unknown error';
  switch (name) {
    case 'UnknownKindError':
      return 'the API server does not know this kind';
    case 'NotNamespacedError':
      return `a ${kind} has no namespace; remove spec.objects.namespace`;
    case 'AnswerTooLargeError':
      return 'the objects are too large; select fewer';
    case 'ApiUnreachableError':
      return 'the API server does not answer';
    case 'TimeoutError':
    case 'AbortError':
      return 'the API server did not answer in time';
    default:
      return statusOf(error) === undefined ? `the read failed (${name})` : `the API server answered ${statusOf(error)}`;
  }
}
