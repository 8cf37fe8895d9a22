import { checkManifest, listProblems } from './check-manifest.ts';
import { convertHostPools, convertProvisionedPools } from '../convert/host-pools.ts';
import type { ProvisionedPool, WantedHost } from '../host-pool.ts';
import { sortProblems, type ManifestProblem } from './manifest-problem.ts';
import { warnOfMade, warnOfWritten } from './saved-objects.ts';
import { problemOfText } from './text-problem.ts';
import { findWarnings } from '../validation/warnings.ts';
import { readDocuments } from './yaml-documents.ts';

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
  const { documents, resources, problems, isComplete } = checkManifest(read);
  const missing =
    isComplete && !resources.some(({ kind }) => kind === 'SSHHostPool') ? [describeNoPool(source, documents.length === 0)] : [];
  if (problems.length + missing.length > 0) return { ok: false, problems: listProblems([...problems, ...missing]) };
  const warnings = sortProblems([
    ...listProblems(read.warnings),
    ...findWarnings(resources),
    ...warnOfWritten(documents),
    ...warnOfMade(documents),
  ]);
  return { ok: true, hosts: convertHostPools(resources), pools: convertProvisionedPools(resources), warnings };
};

const describeNoPool = (source: string | undefined, isEmpty: boolean): ManifestProblem =>
  problemOfText({
    source,
    wrong: {
      reason: 'Required value',
      message: isEmpty ? 'the file is empty' : 'the file has no SSHHostPool',
      expected: 'add a document of kind SSHHostPool; examples/hosts.yaml has one',
    },
  });
