import { z } from 'zod';
import { hasTags, notOfOrder, notProvenGone, type PowerReading, type PowerRequest } from '../serve-power.ts';
import type { Client } from './client.ts';
import { ofOrder } from './ownership.ts';

const serverSchema = z.object({
  status: z.string(),
  'OS-EXT-STS:task_state': z.string().nullable(),
  properties: z.record(z.string(), z.string()).nullable(),
});

/** Returns undefined for the client's messages "No server with a name or ID of …" and "No Port found for …", and throws other errors. */
function ifNotFound(error: unknown): undefined {
  if (!/\bNo \w+ (?:with a name or ID of|found for) /.test(String(error))) throw error;
  return undefined;
}

export async function readServer(client: Client, request: PowerRequest): Promise<PowerReading> {
  const { id } = request;
  const server = await client.read(serverSchema, 'server show', {}, id).catch(ifNotFound);
  if (server === undefined) {
    // The client also finds nothing if Nova refuses or fails. The order's port is proof: Nova detaches it when it deletes the server.
    const port = await client
      .read(z.object({ device_id: z.string().nullable() }), 'port show', {}, ofOrder(request).name)
      .catch(ifNotFound);
    if (port === undefined) throw notProvenGone(request, 'the credential does not find its port either, so it may be of another project');
    if (port.device_id === id) throw notProvenGone(request, 'its port is still attached to it');
    return { state: 'gone' };
  }
  if (!hasTags(server.properties, request.tags)) throw notOfOrder(request);
  const { status, 'OS-EXT-STS:task_state': task } = server;
  if (task !== null) return { state: 'unknown', status: `${status} (${task})` };
  if (status === 'SHUTOFF') return { state: 'off', on: () => client.run('server start', {}, id) };
  const off = async (): Promise<void> => {
    // Nova does not stop a frozen server. A hard reboot drops its memory, so that its programs never continue.
    if (status === 'PAUSED' || status === 'SUSPENDED') await client.run('server reboot', { hard: true, wait: true }, id);
    await client.run('server stop', {}, id);
  };
  return { state: status === 'ACTIVE' || status === 'PAUSED' ? 'on' : 'unknown', status, off };
}
