/** slipway-openstack: reads one request of the provisioner protocol, and serves it with OpenStack's command line client. */
import { text } from 'node:stream/consumers';
import { z } from 'zod';
import { OPENSTACK_PROGRAM, openStackParametersSchema } from '../../api/openstack-parameters.ts';
import { PROVISIONER_API_VERSION, provisionerRequestSchema, type ProvisionerRequest } from '../../api/provisioner-protocol.ts';
import { createClient, Refused } from './client.ts';
import { cleanUp, prepare } from './cluster.ts';
import { prepareEnvironment } from './credentials.ts';
import { createMachine, deleteMachine, listMachines } from './machines.ts';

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
      return { kind: 'ListAnswer', machines: await listMachines(client, request) };
    case 'DeleteRequest':
      await deleteMachine(client, request);
      return { kind: 'DeleteAnswer' };
    case 'CleanUpRequest':
      await cleanUp(client, request);
      return { kind: 'CleanUpAnswer' };
  }
}

function check<T>(schema: z.ZodType<T>, value: unknown, problem: string): T {
  const parsed = schema.safeParse(value);
  if (parsed.success) return parsed.data;
  const issues = parsed.error.issues.map(({ path, message }) => (path.length === 0 ? message : `${path.join('.')}: ${message}`));
  throw new Error(`${problem}: ${issues.join('; ')}. Nothing was changed.`);
}

async function readRequest(): Promise<ProvisionerRequest> {
  if (process.argv.length > 2 || process.stdin.isTTY) throw new Error(USAGE);
  let value: unknown;
  try {
    value = JSON.parse(await text(process.stdin));
  } catch {
    // Drops the JSON parser's message, because it would quote the request, which holds a private key.
    throw new Error(`standard input is not JSON. ${USAGE}`);
  }
  const request = check(provisionerRequestSchema, value, 'the request is not valid');
  // Requires Slipway's tags, because without them a request would also match the servers of other installations, pools or clusters.
  const needed = ['installation', 'pool', ...('order' in request ? ['order'] : []), ...('cluster' in request ? ['cluster'] : [])];
  const missing = needed.find((name) => !request.tags[`slipway-${name}`]);
  if (missing !== undefined) throw new Error(`the request lacks the tag slipway-${missing}. Nothing was changed.`);
  return request;
}

const answer = (fields: object): void =>
  void process.stdout.write(`${JSON.stringify({ apiVersion: PROVISIONER_API_VERSION, ...fields })}\n`);

try {
  answer(await serve(await readRequest()));
} catch (error) {
  if (error instanceof Refused) {
    answer({ kind: 'Refusal', reason: error.reason, message: error.message });
  } else {
    process.stderr.write(`${error instanceof Error ? error.message : String(error)}\n`);
    process.exitCode = 1;
  }
}
