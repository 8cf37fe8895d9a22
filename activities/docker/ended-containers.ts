import type Dockerode from 'dockerode';
import { z } from 'zod';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { label } from './labels.ts';

type EndedIn = Pick<ClusterIdentity, 'name' | 'uid'>;

/** The part of an event of the Docker engine that has the container's labels. */
const event = z.object({ Actor: z.object({ Attributes: z.record(z.string(), z.string()) }) });

/**
 * Watches Docker's events, and yields a Machine's cluster whenever that Machine's container exits or is removed. Ends when Docker closes
 * the event stream.
 */
export async function* endedContainers(docker: Dockerode, signal: AbortSignal): AsyncGenerator<EndedIn> {
  // Does not use callEngine, whose timeout would end the stream.
  const stream = await docker.getEvents({
    filters: { type: ['container'], event: ['die', 'destroy'], label: [label.machineUid] },
    abortSignal: signal,
  });
  let line = '';
  for await (const chunk of stream) {
    const [first = '', ...others] = String(chunk).split('\n');
    line += first;
    for (const next of others) {
      const cluster = readCluster(line);
      if (cluster !== undefined) yield cluster;
      line = next;
    }
  }
}

/** Returns the cluster that a line of the engine's event stream names; undefined if the line is empty or lacks Slipway's labels. */
function readCluster(line: string): EndedIn | undefined {
  if (line.trim() === '') return undefined;
  const parsed = event.safeParse(JSON.parse(line));
  const { [label.cluster]: name, [label.clusterUid]: uid } = parsed.data?.Actor.Attributes ?? {};
  return name === undefined || uid === undefined ? undefined : { name, uid };
}
