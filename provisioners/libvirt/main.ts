/** slipway-libvirt: reads one request of the provisioner protocol, and serves it with virsh. */
import { PROVISIONER_API_VERSION, type ProvisionerRequest } from '../../api/provisioner-protocol.ts';
import { servePower } from '../serve-power.ts';
import { check, serveRequest } from '../serve-request.ts';
import { createMachine, deleteMachine, listMachines } from './machines.ts';
import { parametersSchema } from '../../api/libvirt-parameters.ts';
import { connect } from './virsh.ts';
import { readMachine } from './power.ts';

const USAGE = `slipway-libvirt takes no arguments. It reads one JSON request of ${PROVISIONER_API_VERSION} from standard input.
Name it as the provisioner of an SSHHostPool.`;
const INVALID = 'the parameters are not valid';

async function serve(request: ProvisionerRequest): Promise<object> {
  // Only a CreateRequest validates the other parameters, so that an invalid one never blocks the removal of a machine.
  const { uri } = check(parametersSchema.pick({ uri: true }).loose(), request.parameters, INVALID);
  const virsh = connect(uri);
  switch (request.kind) {
    case 'PrepareRequest':
      return { kind: 'PrepareAnswer', shared: { uri } };
    case 'CreateRequest':
      // Lists and deletions get only the pool's parameters, so they would never find a machine on a template's own hypervisor.
      if ((request.shared['uri'] ?? uri) !== uri) {
        throw new Error("the parameter uri differs from the pool's. Nothing was changed. Use one pool for each hypervisor.");
      }
      return { kind: 'CreateAnswer', ...(await createMachine(virsh, request, check(parametersSchema, request.parameters, INVALID))) };
    case 'ListRequest':
      return { kind: 'ListAnswer', machines: await listMachines(virsh, request), answersPower: true };
    case 'DeleteRequest':
      await deleteMachine(virsh, request);
      return { kind: 'DeleteAnswer' };
    case 'CleanUpRequest':
      // Another uri may be of another hypervisor, whose list lacks a machine that a killed request has left.
      return { kind: 'CleanUpAnswer', foundNothing: (request.shared['uri'] ?? uri) !== uri };
    case 'PowerRequest':
      return servePower(request, () => readMachine(virsh, request));
  }
}

await serveRequest(USAGE, serve);
