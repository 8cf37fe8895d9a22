import { createHash } from 'node:crypto';
import { setTimeout as sleep } from 'node:timers/promises';
import type { DeliveredObject } from '../../api/delivered-objects.ts';
import { isMap, valueIn } from '../../api/read/manifest-document.ts';
import { decideDefinition, hashAnnotation, type Definition, type DefinitionDecision } from '../../domain/helm/decide-definition.ts';
import { describeApiError, statusOf } from '../kubernetes/errors.ts';
import { list, type Reading } from '../kubernetes/read-data.ts';
import type { WorkloadCluster } from '../seams/workload-cluster.ts';

type Release = Parameters<typeof decideDefinition>[2];
type Decided = DefinitionDecision & { readonly wanted: Definition };

const establishedWithinMs = 60_000;

async function readLive(reading: Reading, { kind, metadata: { name } }: Definition): Promise<Definition | undefined> {
  return (await list(reading, { apiVersion: 'apiextensions.k8s.io/v1', kind, name }, (live: Definition) => [live]))[0];
}

function withHash({ status: _status, ...written }: DeliveredObject): Definition {
  const own = valueIn(written, ['metadata', 'annotations']);
  const hash = createHash('sha224').update(JSON.stringify(written)).digest('hex');
  const metadata = { ...written.metadata, annotations: { ...(isMap(own) && own), [hashAnnotation]: hash } };
  return { ...written, metadata };
}

/** Compares a chart's definitions with the cluster's. Without `reading`, the cluster is new. */
export async function compareDefinitions(reading: Reading | undefined, definitions: readonly DeliveredObject[], release: Release) {
  const decided: Decided[] = [];
  for (const wanted of definitions.map(withHash)) {
    decided.push({ wanted, ...decideDefinition(wanted, reading && (await readLive(reading, wanted)), release) });
  }
  return {
    changes: decided.filter(({ action }) => action === 'create' || action === 'update'),
    warnings: decided
      .filter(({ action }) => action === 'leave')
      .map(({ wanted, reasons }) => `CustomResourceDefinition ${wanted.metadata.name} is not updated: ${reasons.join('; ')}`),
  };
}

/** Applies a chart's definitions, which helm does not do in an upgrade, and waits until their kinds are served. Returns warnings. */
export async function applyDefinitions(
  target: Reading & { readonly workload: Pick<WorkloadCluster, 'apply'> },
  definitions: readonly DeliveredObject[],
  release: Release,
): Promise<readonly string[]> {
  const { workload, access, signal } = target;
  const { changes, warnings } = await compareDefinitions(target, definitions, release);
  for (const { wanted } of changes) {
    await workload.apply(access, [wanted], signal).catch((error: unknown) => {
      throw statusOf(error) === undefined ? error : notApplied(wanted, describeApiError(error));
    });
  }
  const timeout = AbortSignal.timeout(establishedWithinMs);
  for (const { wanted } of changes) {
    while (!isEstablished(await readLive(target, wanted))) {
      if (timeout.aborted) throw notApplied(wanted, 'it does not become Established');
      await sleep(200, undefined, { signal });
    }
  }
  return warnings;
}

function isEstablished(live: Definition | undefined): boolean {
  return (live?.status?.conditions ?? []).some(({ type, status }) => type === 'Established' && status === 'True');
}

function notApplied({ metadata }: Definition, why: string): Error {
  return new Error(
    `the chart's CustomResourceDefinition ${metadata.name} cannot be applied: ${why}. The release is unchanged. Choose another version of the chart, or set options.skipCRDs`,
  );
}
