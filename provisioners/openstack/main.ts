/** slipway-openstack: reads one request of the provisioner protocol, and serves it with OpenStack's command line client. */
import { OPENSTACK_PROGRAM, openStackParametersSchema } from '../../api/openstack-parameters.ts';
import { PROVISIONER_API_VERSION, type ProvisionerRequest } from '../../api/provisioner-protocol.ts';
import { exemptThisHost } from '../../config/proxy.mjs';
import { servePower } from '../serve-power.ts';
import { check, serveRequest } from '../serve-request.ts';
import { createClient } from './client.ts';
import { cleanUp, prepare } from './cluster.ts';
import { prepareEnvironment } from './credentials.ts';
import { createMachine, deleteMachine, listMachines } from './machines.ts';
import { readServer } from './power.ts';

const USAGE = `${OPENSTACK_PROGRAM} takes no arguments. It reads one JSON request of ${PROVISIONER_API_VERSION} from standard input.
Name it as the provisioner of an SSHHostPool, or apply a manifest with an OpenStackCluster.`;

async function serve(request: ProvisionerRequest): Promise<object> {
  // Only requests that create resources validate the parameters, so that an invalid parameter never blocks the removal of a machine.
  const isCreating = request.kind === 'PrepareRequest' || request.kind === 'CreateRequest';
  const parameters = isCreating ? check(openStackParametersSchema, request.parameters, 'the parameters are not valid') : {};
  const client = await createClient(prepareEnvironment(process.env));
  switch (request.kind) {
    case 'PrepareRequest':
      return { kind: 'PrepareAnswer', ...(await prepare(client, request, parameters)) };
    case 'CreateRequest':
      return { kind: 'CreateAnswer', ...(await createMachine(client, request, parameters)) };
    case 'ListRequest':
      return { kind: 'ListAnswer', machines: await listMachines(client, request), answersPower: true, keepsPrepared: true };
    case 'DeleteRequest':
      await deleteMachine(client, request);
      return { kind: 'DeleteAnswer' };
    case 'CleanUpRequest':
      return { kind: 'CleanUpAnswer', ...(await cleanUp(client, request)) };
    case 'PowerRequest':
      return servePower(request, () => readServer(client, request));
  }
}

// Python's requests, which `openstack` uses, would send calls for this host to the proxy.
exemptThisHost(process.env);
await serveRequest(USAGE, serve);
