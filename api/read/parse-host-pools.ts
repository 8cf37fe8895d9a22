import { checkManifest, listProblems, listWarnings } from './check-manifest.ts';
import { convertHostPools, convertProvisionedPools } from '../convert/host-pools.ts';
import { convertProbes } from '../convert/probes.ts';
import type { ProvisionedPool, WantedHost } from '../host-pool.ts';
import type { PoolProbes } from '../probe.ts';
import { fillReferences, readNoReference, type ReadReference } from './fill-references.ts';
import type { ManifestProblem } from './manifest-problem.ts';
import { problemOfText } from './text-problem.ts';
import type { ReadDocuments } from './yaml-documents.ts';
import type { Wrong } from '../validation/wrong.ts';

export type HostPoolsResult =
  | {
      readonly ok: true;
      readonly hosts: readonly WantedHost[];
      readonly pools: readonly ProvisionedPool[];
      readonly probes: readonly PoolProbes[];
      readonly warnings: readonly ManifestProblem[];
    }
  | { readonly ok: false; readonly problems: readonly ManifestProblem[] };

/**
 * Reads SSHHostPools and the Secrets with their SSH keys. The file may also describe a cluster; an error anywhere in
 * the file refuses all of it. Returns problems instead of throwing.
 * @param documents the file's documents after `expandTopologies`, because the checks refuse a Cluster that has only a topology
 * @param options.source the file's name, for messages
 */
export const parseHostPools = (
  documents: ReadDocuments,
  { source, readReference = readNoReference }: { readonly source?: string; readonly readReference?: ReadReference } = {},
): HostPoolsResult => {
  const read = fillReferences(documents, readReference);
  if (read.unresolved.length > 0) return { ok: false, problems: listProblems([...read.problems, ...read.unresolved]) };
  const lacking: Wrong = {
    reason: 'Required value',
    message: read.documents.length === 0 ? 'the file is empty' : 'the file has no SSHHostPool',
    expected: 'add a document of kind SSHHostPool; examples/hosts.yaml has one',
  };
  const checked = checkManifest(read, { kind: 'SSHHostPool', problem: problemOfText({ source, wrong: lacking }) });
  const { resources, problems } = checked;
  if (problems.length > 0) return { ok: false, problems };
  const warnings = listWarnings(read, checked);
  return {
    ok: true,
    hosts: convertHostPools(resources),
    pools: convertProvisionedPools(resources),
    probes: convertProbes(resources),
    warnings,
  };
};
