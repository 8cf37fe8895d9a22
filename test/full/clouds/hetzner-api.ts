import { once } from 'node:events';
import { createServer } from 'node:http';
import { get } from 'node:https';
import { connect, createServer as createProxy, type Server } from 'node:net';
import { setTimeout as delay } from 'node:timers/promises';
import ipaddr from 'ipaddr.js';
import { z } from 'zod';
import { actionOf, fieldsOf, locations } from './hetzner-forms.ts';
import { noGuests, Rejected, serve, type Asked, type CloudConsole, type Guests, type Reply } from './stand-in.ts';

export const token = 'canary'.padEnd(64, '0');
/** Further tokens: of an empty project, and of the same project without the right to write. */
export const [otherToken, readingToken] = ['other'.padEnd(64, '0'), 'reading'.padEnd(64, '0')];

const cidr = z.union([z.cidrv4(), z.cidrv6()]).refine((text) => {
  const [address, family] = [ipaddr.parseCIDR(text)[0], text.includes(':') ? ipaddr.IPv6 : ipaddr.IPv4];
  return family.networkAddressFromCIDR(text).toString() === address.toString();
}, 'host bits are set');
const ruleSchema = z
  .strictObject({
    direction: z.enum(['in', 'out']),
    protocol: z.enum(['tcp', 'udp', 'icmp', 'esp', 'gre']),
    port: z.string().optional(),
    source_ips: z.array(cidr).max(100).default([]),
    destination_ips: z.array(cidr).max(100).default([]),
    description: z.string().max(255).optional(),
  })
  .refine(({ protocol, port }) => (port !== undefined) === (protocol === 'tcp' || protocol === 'udp'), 'only TCP and UDP have a port')
  .refine((rule) => (rule.direction === 'in' ? rule.source_ips : rule.destination_ips).length > 0, 'the rule has no network');
const rulesSchema = z.array(ruleSchema).max(50);

const bodySchema = z.looseObject({
  name: z.string(),
  labels: z.record(z.string(), z.string().regex(/^([a-z\d]([\w.-]{0,61}[a-z\d])?)?$/i)).default({}),
  user_data: z.string().max(32_768).default(''),
  rules: rulesSchema.default([]),
  networks: z.array(z.number()).default([]),
  firewalls: z.array(z.object({ firewall: z.number() })).default([]),
  services: z.array(z.looseObject({ listen_port: z.number(), destination_port: z.number() })).default([]),
  targets: z.array(z.looseObject({ label_selector: z.object({ selector: z.string() }) })).default([]),
});
export type Stored = z.output<typeof bodySchema> & {
  readonly collection: string;
  readonly id: number;
  readonly created: string;
  locked?: boolean;
  /** Of a server that was switched. */
  status?: string;
  address?: string;
  privateAddress?: string;
  isReady?: boolean;
  proxy?: Server;
};

const reject = (status: number, code: string, message: string) =>
  new Rejected({ status, value: { error: { code, message, details: {} } } });
const selects = (selector: string, { labels }: Stored): boolean =>
  selector.split(',').every((term) => term === '' || Object.entries(labels).some((label) => label.join('=') === term));

function page(collection: string, items: readonly object[], query: URLSearchParams, perPage: number): Reply {
  const [number, last] = [Number(query.get('page') ?? 1), Math.max(1, Math.ceil(items.length / perPage))];
  const around = { previous_page: number > 1 ? number - 1 : null, next_page: number < last ? number + 1 : null };
  const pagination = { page: number, per_page: perPage, last_page: last, total_entries: items.length, ...around };
  return { status: 200, value: { [collection]: items.slice((number - 1) * perPage, number * perPage), meta: { pagination } } };
}

/** Load balancers are TCP proxies on `balancerAddress`. With `isInstant`, an action has ended when its request is answered. */
type Options = { readonly guests?: Guests; readonly balancerAddress?: string; readonly isInstant?: boolean };

/** Starts a stand-in of Hetzner Cloud's API. */
export async function startHetzner({ guests = noGuests, balancerAddress, isInstant = false }: Options = {}) {
  let acting = Promise.resolve();
  const all = new Set<Stored>();
  const actions: ReturnType<typeof actionOf>[] = [];
  /** `requests` is the number that is left; one comes back each second. `failure` ends the next action of a server or firewall. */
  const limits = { requests: 3600, servers: 10, perPage: 2, failure: '' };
  const list = (collection: string, selector = '') => [...all].filter((each) => each.collection === collection && selects(selector, each));

  /** Locks a resource until the work has ended. */
  function act(command: string, stored: Stored, work: () => Promise<unknown>) {
    const action = actionOf(actions.length + 1, command, stored.id);
    actions.push(action);
    stored.locked = true;
    const end = (error: { code: string; message: string } | null): void => {
      Object.assign(action, { status: error === null ? 'success' : 'error', error, progress: 100, finished: new Date().toISOString() });
      stored.locked = false;
    };
    acting = delay(isInstant ? 0 : 1000)
      .then(work)
      .then(
        () => end(null),
        (error: unknown) => end({ code: String(Object(error).message), message: 'the action failed' }),
      );
    return isInstant ? action : { ...action };
  }

  async function boot(server: Stored): Promise<void> {
    const { failure } = limits;
    limits.failure = '';
    if (failure !== '' && all.delete(server)) throw new Error(failure);
    Object.assign(server, await guests.start(server.name, server.user_data));
  }

  async function balance(balancer: Stored): Promise<void> {
    balancer.address = balancerAddress ?? '127.0.0.8';
    const [[service], [target]] = [balancer.services, balancer.targets];
    if (balancerAddress === undefined || service === undefined) return;
    let turn = 0;
    balancer.proxy = createProxy((client) => {
      const ready = list('servers', target?.label_selector.selector).filter(({ isReady }) => isReady);
      const host = ready[turn++ % ready.length]?.privateAddress;
      if (host === undefined) return void client.destroy();
      const backend = connect(service.destination_port, host).on('error', () => client.destroy());
      client
        .on('error', () => backend.destroy())
        .pipe(backend)
        .pipe(client);
    });
    await once(balancer.proxy.listen(service.listen_port, balancerAddress), 'listening');
  }

  const everySecond = setInterval(() => {
    limits.requests++;
    for (const server of list('servers').filter(({ privateAddress }) => privateAddress !== undefined)) {
      const options = { rejectUnauthorized: false, agent: false, signal: AbortSignal.timeout(2000) };
      get(`https://${server.privateAddress}:6443/readyz`, options, (readyz) => (server.isReady = readyz.resume().statusCode === 200)).on(
        'error',
        () => (server.isReady = false),
      );
    }
  }, 1000);

  function create(collection: string, body: Buffer): Reply {
    const { data, error } = bodySchema.safeParse(JSON.parse(String(body)));
    if (data === undefined) throw reject(422, 'invalid_input', z.prettifyError(error));
    if (list(collection).some(({ name }) => name === data.name)) throw reject(409, 'uniqueness_error', 'the name is already used');
    if (collection === 'servers' && list(collection).length >= limits.servers) {
      throw reject(403, 'resource_limit_exceeded', 'too many servers');
    }
    const stored: Stored = { ...data, collection, id: 100 + api.exchanges.length, created: new Date().toISOString() };
    all.add(stored);
    const value = { [collection.slice(0, -1)]: fieldsOf(stored) };
    if (collection === 'load_balancers') Object.assign(value, { action: act('create_load_balancer', stored, () => balance(stored)) });
    if (collection !== 'servers') return { status: 201, value };
    return {
      status: 201,
      value: { ...value, action: act('create_server', stored, () => boot(stored)), next_actions: [], root_password: null },
    };
  }

  function setRules(firewall: Stored | undefined, body: Buffer): Reply {
    if (firewall === undefined) throw reject(404, 'not_found', 'not found');
    if (firewall.locked === true) throw reject(423, 'locked', 'an action is running');
    const { data, error } = z.strictObject({ rules: rulesSchema }).safeParse(JSON.parse(String(body)));
    if (data === undefined) throw reject(422, 'invalid_input', z.prettifyError(error));
    const { failure } = limits;
    limits.failure = '';
    const set = async () => (failure === '' ? Object.assign(firewall, data) : Promise.reject(new Error(failure)));
    return { status: 201, value: { actions: [act('set_firewall_rules', firewall, set)] } };
  }

  async function setPower(server: Stored, to: 'off' | 'running'): Promise<void> {
    await (to === 'off' ? guests.kill : guests.startAgain)?.(server.name);
    Object.assign(server, { status: to, isReady: false });
  }

  function switchServer(server: Stored, action: string | undefined): Reply {
    if (action !== 'poweroff' && action !== 'poweron') throw reject(404, 'not_found', 'not found');
    if (server.locked === true) throw reject(423, 'locked', 'an action is running');
    const [command, during, to] =
      action === 'poweroff' ? (['stop_server', 'stopping', 'off'] as const) : (['start_server', 'starting', 'running'] as const);
    server.status = during;
    return { status: 201, value: { action: act(command, server, () => setPower(server, to)) } };
  }

  function findServer(name: string): Stored {
    const server = list('servers').find((each) => each.name === name);
    if (server === undefined) throw new Error(`the stand-in has no server ${name}`);
    return server;
  }

  const byHand: CloudConsole = {
    cutPower: (name) => setPower(findServer(name), 'off'),
    deleteServer: (name) => guests.remove(name).then(() => void all.delete(findServer(name))),
  };

  function remove(stored: Stored): Reply {
    if (stored.locked === true) throw reject(423, 'locked', 'an action is running');
    const isUsed = ({ networks, network, firewalls }: Stored) =>
      [...networks, network, ...firewalls.map((each) => each.firewall)].includes(stored.id);
    if ([...all].some(isUsed)) throw reject(422, 'resource_in_use', 'it is still in use');
    if (stored.collection === 'servers') {
      return {
        status: 200,
        value: { action: act('delete_server', stored, () => guests.remove(stored.name).then(() => all.delete(stored))) },
      };
    }
    stored.proxy?.close();
    all.delete(stored);
    return { status: 204 };
  }

  function answer({ method, url: { pathname, searchParams: query }, headers, body }: Asked): Reply {
    const given = [token, otherToken, readingToken].find((each) => headers.authorization === `Bearer ${each}`);
    if (given === undefined) throw reject(401, 'unauthorized', 'unable to authenticate');
    if (given !== token && method !== 'GET') throw reject(403, 'forbidden', 'insufficient permissions');
    if (limits.requests < 1) throw reject(429, 'rate_limit_exceeded', 'limit of 3600 requests per hour reached');
    limits.requests--;
    const [, , collection = '', id, , verb] = pathname.split('/');
    if (collection === 'locations') return page(collection, locations, query, 25);
    if (collection === 'actions' && id === undefined) {
      return page(
        collection,
        actions.filter((action) => query.getAll('id').includes(String(action.id))),
        query,
        25,
      );
    }
    if (collection === 'actions') return { status: 200, value: { action: { ...actions[Number(id) - 1] } } };
    if (method === 'POST' && pathname === `/v1/firewalls/${id}/actions/set_rules`) {
      return setRules(
        list(collection).find((each) => String(each.id) === id),
        body,
      );
    }
    if (method === 'POST' && id === undefined) return create(collection, body);
    const found = (given === otherToken ? [] : list(collection, query.get('label_selector') ?? '')).filter(
      ({ name }) => name === (query.get('name') ?? name),
    );
    if (id === undefined) return page(collection, found.map(fieldsOf), query, limits.perPage);
    const stored = found.find((each) => String(each.id) === id);
    if (stored === undefined) throw reject(404, 'not_found', 'not found');
    if (method === 'POST') return switchServer(stored, collection === 'servers' ? verb : undefined);
    return method === 'DELETE' ? remove(stored) : { status: 200, value: { [collection.slice(0, -1)]: fieldsOf(stored) } };
  }

  const api = await serve(createServer(), async (asked) => {
    const reply = answer(asked);
    if (isInstant) await acting;
    return reply;
  });
  return {
    ...api,
    ...byHand,
    limits,
    list,
    env: { HCLOUD_ENDPOINT: `http://127.0.0.1:${api.port}/v1`, HCLOUD_TOKEN: token },
    listEverything: (): readonly string[] => [...all].map(({ collection, name }) => `${collection}/${name}`),
    close(): void {
      clearInterval(everySecond);
      for (const { proxy } of all) proxy?.close();
      api.close();
    },
  };
}
