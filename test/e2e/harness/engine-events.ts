import { finished } from 'node:stream/promises';
import { z } from 'zod';
import { docker } from './docker.ts';

const eventSchema = z.object({
  Type: z.string(),
  Action: z.string(),
  Actor: z.object({ ID: z.string(), Attributes: z.record(z.string(), z.string()).default({}) }),
});

/** Returns the time of the Docker engine, which may run on another host, in seconds since 1970 with a fraction. */
export async function engineTime(): Promise<number> {
  const { SystemTime } = z.object({ SystemTime: z.string() }).parse(await docker.info());
  return Date.parse(SystemTime) / 1000;
}

/**
 * Returns Docker's events for a cluster between `since` and `until`, such as "container create demo-cp-x2f9". They include objects that
 * existed only briefly. Docker stores only its last 256 events.
 */
export async function readEngineEvents(request: {
  readonly since: number;
  readonly until: number;
  readonly cluster: string;
}): Promise<readonly string[]> {
  const { since, until, cluster } = request;
  const stream = await docker.getEvents({ since, until });
  const chunks: Buffer[] = [];
  stream.on('data', (chunk: Buffer) => chunks.push(chunk));
  await finished(stream, { writable: false });
  const lines = Buffer.concat(chunks)
    .toString('utf8')
    .split('\n')
    .filter((line) => line.trim() !== '');
  return lines
    .map((line) => eventSchema.parse(JSON.parse(line)))
    .filter(({ Actor }) => Object.values(Actor.Attributes).some((value) => value.includes(cluster)))
    .map(({ Type, Action, Actor }) => `${Type} ${Action} ${Actor.Attributes['name'] ?? Actor.ID}`);
}
