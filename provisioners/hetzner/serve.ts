import type { ProvisionerRequest } from '../../api/provisioner-protocol.ts';
import { servePower } from '../serve-power.ts';
import { refuse, type Api } from './api.ts';
import { cleanUpCluster, prepareCluster, readParameters } from './cluster.ts';
import { readServer } from './power.ts';
import { createServer, deleteServers, findServers } from './servers.ts';

export async function serve(api: Api, request: ProvisionerRequest): Promise<object> {
  switch (request.kind) {
    case 'PrepareRequest':
      return { kind: 'PrepareAnswer', ...(await prepareCluster(api, request).catch(refuse)) };
    case 'CreateRequest':
      return { kind: 'CreateAnswer', ...(await createServer(api, request, readParameters(request.parameters)).catch(refuse)) };
    case 'ListRequest': {
      const servers = await findServers(api, request.tags, request.known);
      const machines = servers.map(({ order, id, created }) => ({ order, id: String(id), createdAt: created }));
      return { kind: 'ListAnswer', machines, answersPower: true, keepsPrepared: true };
    }
    case 'DeleteRequest':
      await deleteServers(api, request);
      return { kind: 'DeleteAnswer' };
    case 'CleanUpRequest':
      return { kind: 'CleanUpAnswer', ...(await cleanUpCluster(api, request)) };
    case 'PowerRequest':
      return servePower(request, () => readServer(api, request));
  }
}
