import { findCloudWarnings } from '../validation/cloud-controller-rules.ts';
import { asDeployments } from './as-deployments.ts';
import { checkManifest, listWarnings } from './check-manifest.ts';
import { convertCluster } from '../convert/cluster.ts';
import { defined } from '../defined.ts';
import type { DesiredCluster } from '../desired-cluster.ts';
import { convertHostPools, convertProvisionedPools } from '../convert/host-pools.ts';
import { convertProbes } from '../convert/probes.ts';
import { expandsTooFar } from './expanded-size.ts';
import type { ProvisionedPool, WantedHost } from '../host-pool.ts';
import type { PoolProbes } from '../probe.ts';
import { LIMITS } from '../limits.ts';
import { sortProblems, type ManifestProblem } from './manifest-problem.ts';
import { withoutImageReferences } from './image-references.ts';
import { withoutRepeatedArguments } from './repeated-arguments.ts';
import { findOtherProvider } from './unsupported-kinds.ts';
import { problemOfText } from './text-problem.ts';
import { findEndingAuthorities } from '../validation/provided-rules.ts';
import { findCancelledSafeguards } from '../validation/safeguard-warnings.ts';
import { isolateTenants } from '../validation/tenant-isolation.ts';
import { withoutEmpty } from '../generate/without-empty.ts';
import { readDocuments, type ReadDocuments } from './yaml-documents.ts';
import type { Wrong } from '../validation/wrong.ts';

export type ParsedManifest = {
  readonly cluster: DesiredCluster;
  /** Hosts of the SSHHostPools in the same file. They are not part of the cluster. undefined if there are none. */
  readonly hosts?: readonly WantedHost[];
  /** The SSHHostPools of the file that have a provisioner; undefined if there are none. */
  readonly pools?: readonly ProvisionedPool[];
  /** The liveness probes of each SSHHostPool of the file; undefined if it has no pool. */
  readonly probes?: readonly PoolProbes[];
};

export type ManifestResult =
  | (ParsedManifest & { readonly ok: true; readonly warnings: readonly ManifestProblem[] })
  | { readonly ok: false; readonly problems: readonly ManifestProblem[] };

/**
 * Reads a manifest of one cluster: YAML documents with Cluster API's kinds. Returns all problems at once, in the order
 * of the file, instead of throwing. Does not check whether this installation has an image for the Kubernetes version.
 * @param options.source the file's name, for messages
 */
export const parseManifest = (text: string, { source }: { readonly source?: string } = {}): ManifestResult =>
  parseDocuments(readDocuments(text, source), source);

/** Validates parsed YAML documents and converts them to the cluster that they describe. */
export const parseDocuments = (written: ReadDocuments, source?: string): ManifestResult => {
  const ofProvider = findOtherProvider(written.documents);
  if (ofProvider !== undefined) return { ok: false, problems: [ofProvider] };
  const read = withoutRepeatedArguments(withoutImageReferences(asDeployments(written)));
  const lacking: Wrong = {
    reason: 'Required value',
    message: read.documents.length === 0 ? 'the manifest is empty' : 'the manifest has no Cluster',
    expected: 'add a document of kind Cluster; "slipway generate cluster NAME" prints a whole manifest',
  };
  const checked = checkManifest(read, { kind: 'Cluster', problem: problemOfText({ source, wrong: lacking }) });
  const { resources, problems } = checked;
  if (problems.length > 0) return { ok: false, problems };
  if (expandsTooFar(resources)) return { ok: false, problems: [describeTooLarge(`more than ${LIMITS.clusterBytes}`, source)] };
  const isolated = isolateTenants(resources, convertCluster(resources));
  if (isolated.problems.length > 0) return { ok: false, problems: sortProblems(isolated.problems) };
  const cluster = { ...isolated.cluster, ...defined({ transitionVariables: written.transitionVariables }) };
  const bytes = new TextEncoder().encode(JSON.stringify(cluster)).length;
  if (bytes > LIMITS.clusterBytes) return { ok: false, problems: [describeTooLarge(String(bytes), source)] };
  const warnings = sortProblems([
    ...listWarnings(read, checked),
    ...findEndingAuthorities(resources),
    ...findCancelledSafeguards(resources, cluster),
    ...findCloudWarnings(resources, cluster),
  ]);
  return {
    ok: true,
    cluster,
    ...withoutEmpty({ hosts: convertHostPools(resources), pools: convertProvisionedPools(resources), probes: convertProbes(resources) }),
    warnings,
  };
};

const describeTooLarge = (bytes: string, source: string | undefined): ManifestProblem => {
  const expected = `use at most ${LIMITS.clusterBytes}: shorten files and annotations, or take large add-ons out of ClusterResourceSets and apply them with kubectl`;
  return problemOfText({ source, wrong: { reason: 'Too long', message: `the cluster takes ${bytes} bytes`, expected } });
};
