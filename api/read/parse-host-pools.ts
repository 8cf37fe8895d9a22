import { checkManifest, listProblems, listWarnings } from './check-manifest.ts';
import { convertHostPools, convertProvisionedPools } from '../convert/host-pools.ts';
import type { ProvisionedPool, WantedHost } from '../host-pool.ts';
import type { ManifestProblem } from './manifest-problem.ts';
import { problemOfText } from './text-problem.ts';
import { readDocuments, type ReadDocuments } from './yaml-documents.ts';
import { findResource } from './read-resources.ts';

export type HostPoolsResult =
  | {
      readonly ok: true;
      readonly hosts: readonly WantedHost[];
      readonly pools: readonly ProvisionedPool[];
      readonly warnings: readonly ManifestProblem[];
    }
  | { readonly ok: false; readonly problems: readonly ManifestProblem[] };

/**
 * Reads SSHHostPools and the Secrets with their SSH keys. The file may also describe a cluster; an error anywhere in
 * the file refuses all of it. Returns problems instead of throwing.
 * @param options.source the file's name, for messages
 */
export const parseHostPools = (text: string, { source }: { readonly source?: string } = {}): HostPoolsResult => {
  const read = readDocuments(text, source);
  const { resources, problems, isComplete } = checkManifest(read);
  const lacking = isComplete && findResource(resources, 'SSHHostPool') === undefined ? [describeNoPool(source, read)] : [];
  if (problems.length + lacking.length > 0) return { ok: false, problems: listProblems([...problems, ...lacking]) };
  const warnings = listWarnings(read, resources);
  return { ok: true, hosts: convertHostPools(resources), pools: convertProvisionedPools(resources), warnings };
};

const describeNoPool = (source: string | undefined, { documents }: ReadDocuments): ManifestProblem =>
  problemOfText({
    source,
    wrong: {
      reason: 'Required value',
      message: documents.length === 0 ? 'the file is empty' : 'the file has no SSHHostPool',
      expected: 'add a document of kind SSHHostPool; examples/hosts.yaml has one',
    },
  });
