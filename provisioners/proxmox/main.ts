/** slipway-proxmox: reads one request of the provisioner protocol, and serves it with the API of Proxmox VE. */
import { PROVISIONER_API_VERSION, type ProvisionerRequest } from '../../api/provisioner-protocol.ts';
import { servePower } from '../serve-power.ts';
import { check, requireVariable, serveRequest } from '../serve-request.ts';
import { connect } from './api.ts';
import { createMachine, deleteMachine, listMachines } from './machines.ts';
import { parametersSchema, serverSchema } from './parameters.ts';
import { readMachine } from './power.ts';

const USAGE = `slipway-proxmox takes no arguments. It reads one JSON request of ${PROVISIONER_API_VERSION} from standard input.
Name it as the provisioner of an SSHHostPool.`;
const INVALID = 'the parameters are not valid';

async function serve(request: ProvisionerRequest): Promise<object> {
  // Only a CreateRequest validates the other parameters, so that an invalid one never blocks the removal of a machine.
  const server = check(serverSchema, request.parameters, INVALID);
  const api = connect(server, requireVariable('PROXMOX_TOKEN'));
  switch (request.kind) {
    case 'PrepareRequest':
      // Fails here if the server or the token is wrong, before any order has a machine that must be deleted.
      await listMachines(api, request.tags);
      return { kind: 'PrepareAnswer', shared: { url: server.url } };
    case 'CreateRequest':
      // Lists and deletions get only the pool's parameters, so they would never find a machine on a template's own server.
      if ((request.shared['url'] ?? server.url) !== server.url) {
        throw new Error("the parameter url differs from the pool's. Nothing was changed. Use one pool for each Proxmox cluster.");
      }
      return { kind: 'CreateAnswer', ...(await createMachine(api, request, check(parametersSchema, request.parameters, INVALID))) };
    case 'ListRequest':
      return { kind: 'ListAnswer', machines: await listMachines(api, request.tags), answersPower: true };
    case 'DeleteRequest':
      await deleteMachine(api, request);
      return { kind: 'DeleteAnswer' };
    case 'CleanUpRequest':
      return { kind: 'CleanUpAnswer' };
    case 'PowerRequest':
      return servePower(request, () => readMachine(api, request));
  }
}

await serveRequest(USAGE, serve);
