import type { DeliveredObject } from '../../api/delivered-objects.ts';
import { annotationOf, keptAnnotation } from './release-data.ts';

/** The fields of a CustomResourceDefinition that Slipway reads. */
export type Definition = DeliveredObject & {
  readonly spec?: {
    readonly group?: string;
    readonly names?: { readonly kind?: string };
    readonly versions?: readonly { readonly name: string; readonly served?: boolean }[];
  };
  readonly status?: {
    readonly storedVersions?: readonly string[] | null;
    readonly conditions?: readonly { readonly type: string; readonly status: string }[] | null;
  };
};

/** Annotation with the hash of a definition as its chart has it. The definitions themselves differ by the API server's defaults. */
export const hashAnnotation = 'slipway.dev/fingerprint';

export type DefinitionDecision = { readonly action: 'create' | 'update' | 'none' | 'leave'; readonly reasons: readonly string[] };

/** Decides about a definition of a chart's folder `crds`. `live` is the one in the cluster. */
export function decideDefinition(
  wanted: Definition,
  live: Definition | undefined,
  { releaseName, isUpgrade }: { readonly releaseName: string; readonly isUpgrade: boolean },
): DefinitionDecision {
  if (live === undefined) return { action: 'create', reasons: [] };
  const hash = annotationOf(live, hashAnnotation);
  if (hash === annotationOf(wanted, hashAnnotation)) return { action: 'none', reasons: [] };
  const owner = annotationOf(live, 'meta.helm.sh/release-name');
  if (typeof owner === 'string' && owner !== releaseName && annotationOf(live, keptAnnotation) === undefined) {
    return { action: 'leave', reasons: [`it belongs to the Helm release ${owner}`] };
  }
  // Charts bundle definitions of other projects, such as the Gateway API, of which the cluster may have a newer version.
  if (!isUpgrade) return { action: 'leave', reasons: ['it exists already, and only an upgrade of the release replaces it'] };
  // The API server refuses a definition that lacks a stored version. Applying one would block the return to an older chart.
  const lacking = (live.status?.storedVersions ?? []).filter(
    (stored) => !(wanted.spec?.versions ?? []).some(({ name }) => name === stored),
  );
  if (lacking.length === 0) return { action: 'update', reasons: [] };
  return {
    action: 'leave',
    reasons: [`the chart's lacks ${lacking.join(', ')} of its status.storedVersions, in which objects may be stored`],
  };
}
