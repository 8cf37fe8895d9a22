import type { ProvisionerRequest } from '../../api/provisioner-protocol.ts';
import { servePower } from '../serve-power.ts';
import { check, Refused } from '../serve-request.ts';
import { connect, NodeDown, retry } from './api.ts';
import { createMachine, listMachines } from './machines.ts';
import { parametersSchema, serverSchema } from '../../api/proxmox-parameters.ts';
import { readMachine } from './power.ts';
import { prepare } from './prepare.ts';
import { deleteMachine } from './remove.ts';

const INVALID = 'the parameters are not valid';

/** Serves one request of the provisioner protocol. Each request can run twice, so a passing error repeats all of it. */
export async function serve(request: ProvisionerRequest, token: string): Promise<object> {
  // Only requests for new machines validate the other parameters, so that an invalid one never blocks the removal of a machine.
  const server = check(serverSchema, request.parameters, INVALID);
  const api = connect(server, token);
  switch (request.kind) {
    case 'PrepareRequest':
      return { kind: 'PrepareAnswer', shared: { url: server.url }, ...(await prepare(api, request)) };
    case 'CreateRequest': {
      // Lists and deletions get only the pool's parameters, so they would never find a machine on a template's own server.
      if ((request.shared['url'] ?? server.url) !== server.url) {
        throw new Error("the parameter url differs from the pool's. Nothing was changed. Use one pool for each Proxmox cluster.");
      }
      const parameters = check(parametersSchema, request.parameters, INVALID);
      const create = () => retry(() => createMachine(api, request, parameters));
      // If a node fails before the order has a machine there, the second attempt takes another node.
      const made = await create()
        .catch((error: unknown) => (error instanceof NodeDown ? create() : Promise.reject(error)))
        .catch((error: unknown) => {
          // After a refusal, Slipway orders another machine, and keeps trying to delete this one.
          throw error instanceof NodeDown ? new Refused('NoCapacity', error.message) : error;
        });
      return { kind: 'CreateAnswer', ...made };
    }
    case 'ListRequest':
      return { kind: 'ListAnswer', machines: await listMachines(api, request), answersPower: true, keepsPrepared: true };
    case 'DeleteRequest':
      await retry(() => deleteMachine(api, request));
      return { kind: 'DeleteAnswer' };
    case 'CleanUpRequest':
      // Another url may be of another Proxmox cluster, whose list lacks a machine that a killed request has left.
      return { kind: 'CleanUpAnswer', foundNothing: (request.shared['url'] ?? server.url) !== server.url };
    case 'PowerRequest':
      return retry(() => servePower(request, () => readMachine(api, request)));
  }
}
