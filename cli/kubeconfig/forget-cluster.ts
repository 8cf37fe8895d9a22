import { CliError } from '../../client/errors.ts';
import { apiAddress, describeAddress } from '../../domain/network/reach.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { writeStory } from '../terminal.ts';
import { kubeconfigFiles } from './files.ts';
import { entryName, removeClusterEntries } from './remove.ts';

/** Removes the entries that `get kubeconfig --merge` added to the user's files. If that fails, only prints a message. */
export async function forgetCluster({ identity, allocation }: ClusterState): Promise<void> {
  const { name, uid } = identity;
  if (allocation === undefined) return;
  const server = `https://${describeAddress(apiAddress(allocation))}`;
  try {
    const removed = await removeClusterEntries({ name, uid, server }, kubeconfigFiles());
    if (removed.kind === 'removed') {
      writeStory(
        `removed ${entryName(name)} from ${removed.files.join(', ')}${removed.wasCurrent ? '; current-context is now unset' : ''}`,
      );
    }
    if (removed.kind === 'another') writeStory(`${entryName(name)} in ${removed.file} points to another cluster, so it was not removed`);
  } catch (error) {
    if (!(error instanceof CliError)) throw error;
    writeStory(`kubeconfig entries ${entryName(name)} could not be removed: ${error.facts.what}`);
  }
}
