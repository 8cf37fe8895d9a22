import { check } from '../serve-request.ts';
import { hasTags, notOfOrder, notProvenGone, type PowerReading, type PowerRequest } from '../serve-power.ts';
import type { Api } from './api.ts';
import { sharedSchema } from './cluster.ts';

export async function readServer(api: Api, request: PowerRequest): Promise<PowerReading> {
  const server = await api.find('servers', request.id);
  if (server === undefined) {
    // A token of another project gets the same 404 for the server, but also for the cluster's network.
    const { network } = check(sharedSchema, request.shared, 'the cluster was not prepared by slipway-hetzner');
    if ((await api.find('networks', String(network))) !== undefined) return { state: 'gone' };
    throw notProvenGone(request, "the token does not find the cluster's network either, so it may be of another project");
  }
  if (!hasTags(server.labels, request.tags)) throw notOfOrder(request);
  const { id, status = 'unknown' } = server;
  const send = (action: string) => () => api.change('POST', `/servers/${id}/actions/${action}`);
  if (status === 'off') return { state: 'off', on: send('poweron') };
  return { state: status === 'running' ? 'on' : 'unknown', status, off: send('poweroff') };
}
