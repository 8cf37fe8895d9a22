import { z } from 'zod';
import type { OpenStackSelector } from '../../api/openstack-parameters.ts';
import { runProgram } from '../../config/run-program.mjs';
import { Refused } from '../serve-request.ts';

/** Returns the error for a message of OpenStack: Refused if it reports a quota or a lack of hypervisors or addresses. */
export function toError(message: string): Error {
  if (/quota exceeded|OverQuota|exceeds allowed .*quota|LimitExceeded/i.test(message)) return new Refused('QuotaExceeded', message);
  if (/No valid host|No more IP addresses|Exhausted all hosts/i.test(message)) return new Refused('NoCapacity', message);
  return new Error(message);
}

/**
 * Flags for the `openstack` program, without their dashes. `true` is a flag without a value, a list repeats the flag, and `false` and
 * undefined leave it out.
 */
export type Flags = Readonly<Record<string, string | number | boolean | readonly string[] | undefined>>;

export type Client = {
  /** Version of the `openstack` program, such as "6.6.0". */
  readonly version: string;
  /** Runs a command that prints nothing, such as `port delete`. */
  readonly run: (command: string, flags: Flags, ...names: readonly string[]) => Promise<void>;
  /** Runs an `openstack` command and returns its JSON output. */
  readonly read: <T>(schema: z.ZodType<T>, command: string, flags: Flags, ...names: readonly string[]) => Promise<T>;
};

/** Microversion of Nova's API (OpenStack Pike): the first that accepts tags when a server is created. */
const COMPUTE_API = '2.52';

/** Lowest major version of python-openstackclient that has all the flags and columns that the provisioner uses. */
const OLDEST_CLIENT = 6;

/** Returns a client that runs the `openstack` program with the environment variables `env`. @throws if the program is too old */
export async function createClient(env: NodeJS.ProcessEnv): Promise<Client> {
  const execute = async (command: string, args: readonly string[]): Promise<string> => {
    const { stdout, stderr, problem, isMissing } = await runProgram('openstack', [...command.split(' '), ...args], { env });
    if (isMissing) throw new Error('the program "openstack" is not on PATH: install python-openstackclient');
    if (problem !== undefined) throw toError(`openstack ${command}: ${stderr.trim() || problem}`);
    return stdout.toString();
  };
  const call = (command: string, flags: Flags, names: readonly string[]): Promise<string> =>
    execute(command, [`--os-compute-api-version=${COMPUTE_API}`, ...toArguments(flags), ...names]);

  const [version = 'unknown'] = /\d+\.\d+\S*/.exec(await execute('--version', [])) ?? [];
  if (Number.parseInt(version, 10) < OLDEST_CLIENT) {
    throw new Error(
      `the program "openstack" has version ${version}, and Slipway needs ${OLDEST_CLIENT} or later. Nothing was changed. Install a newer one (pip install python-openstackclient), and put it first on the worker's PATH.`,
    );
  }
  return {
    version,
    run: async (command, flags, ...names) => void (await call(command, flags, names)),
    async read(schema, command, flags, ...names) {
      const parsed = schema.safeParse(JSON.parse(await call(command, { ...flags, format: 'json' }, names)));
      if (parsed.success) return parsed.data;
      throw new Error(`openstack ${command} (version ${version}) printed unexpected JSON: ${z.prettifyError(parsed.error)}`);
    },
  };
}

const toArguments = (flags: Flags): readonly string[] =>
  Object.entries(flags).flatMap(([name, value]) => {
    if (value === undefined || value === false) return [];
    return value === true ? [`--${name}`] : [value].flat().map((one) => `--${name}=${one}`);
  });

/** Milliseconds between two polls of a resource that OpenStack is still creating or deleting. */
export const POLL_MS = 3_000;

export const withID = z.object({ id: z.string() });
const rows = z.array(z.object({ ID: z.string(), Name: z.string().nullable(), Subnet: z.string().optional() }));

export type ResourceKind = 'network' | 'subnet' | 'router' | 'port' | 'security group' | 'server group' | 'image';

/** OpenStack resource kinds whose `list` command has no --name flag. */
const LISTED_WHOLE: ReadonlySet<ResourceKind> = new Set(['security group', 'server group']);

/** Returns the IDs of the resources that match a filter. */
export async function findAll(
  client: Client,
  kind: ResourceKind,
  { name, cidr, projectID, tags, tagsAny, notTags, notTagsAny }: Exclude<OpenStackSelector, string>,
  flags: Flags = {},
): Promise<readonly string[]> {
  const found = await client.read(rows, `${kind} list`, {
    ...flags,
    name: LISTED_WHOLE.has(kind) ? undefined : name,
    project: projectID,
    ...(kind === 'image' ? { tag: tags } : { tags: tags?.join(',') }),
    'any-tags': tagsAny?.join(','),
    'not-tags': notTags?.join(','),
    'not-any-tags': notTagsAny?.join(','),
  });
  return found.filter((row) => (name ?? row.Name) === row.Name && (cidr ?? row.Subnet) === row.Subnet).map(({ ID }) => ID);
}

/** Resolves a selector to the name or ID of an OpenStack resource. @throws if a filter does not match exactly one resource */
export async function select(client: Client, kind: ResourceKind, selector: OpenStackSelector, flags: Flags = {}): Promise<string> {
  if (typeof selector === 'string') return selector;
  const [id, ...others] = await findAll(client, kind, selector, flags);
  if (id !== undefined && others.length === 0) return id;
  throw new Error(`${id === undefined ? 'no' : 'more than one'} ${kind} matches ${JSON.stringify(selector)}; name one by its ID`);
}

/** Returns the ID of the resource with this name. Creates the resource if it does not exist. */
export async function ensure(client: Client, kind: ResourceKind, name: string, flags: Flags): Promise<string> {
  const [found] = await findAll(client, kind, { name });
  return found ?? (await client.read(withID, `${kind} create`, flags, name)).id;
}

/** Deletes each ID once. A list of several pages can repeat an ID if another request deletes resources meanwhile. */
export async function remove(
  client: Client,
  kind: ResourceKind | 'floating ip' | 'security group rule',
  ids: readonly string[],
): Promise<void> {
  if (ids.length > 0) await client.run(`${kind} delete`, {}, ...new Set(ids));
}
