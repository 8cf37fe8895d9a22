import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import type { ProvisionerRefusal } from '../../api/provisioner-protocol.ts';
import { sendRequest } from '../../config/http.mjs';
import { check, Refused } from '../serve-request.ts';

export type Labels = Readonly<Record<string, string>>;
export type Collection = 'servers' | 'networks' | 'firewalls' | 'placement_groups' | 'load_balancers' | 'ssh_keys';

const ruleSchema = z.object({
  direction: z.string(),
  protocol: z.string(),
  port: z.string().nullish(),
  source_ips: z.array(z.string()).optional(),
  destination_ips: z.array(z.string()).optional(),
  description: z.string().nullish(),
});
export type Rule = z.output<typeof ruleSchema>;

const resourceSchema = z.object({
  id: z.number(),
  created: z.string(),
  status: z.string().optional(),
  labels: z.record(z.string(), z.string()),
  rules: z.array(ruleSchema).optional(),
  public_net: z.object({ ipv4: z.object({ ip: z.string().nullish() }).nullish() }).optional(),
});
export type Resource = z.output<typeof resourceSchema>;

const errorSchema = z.object({ code: z.string(), message: z.string() });
const actionSchema = z.object({ id: z.number(), status: z.string(), error: errorSchema.nullish() });
const answerSchema = z.looseObject({
  error: errorSchema.optional(),
  action: actionSchema.nullish(),
  actions: z.array(actionSchema).default([]),
  next_actions: z.array(actionSchema).default([]),
  meta: z.object({ pagination: z.object({ next_page: z.number().nullable() }) }).optional(),
});

/** A project has one request a second, which it shares with its clusters' controllers. */
const POLL_MS = 3_000;
const SILENCE_MS = 120_000;
const PASSING = ['rate_limit_exceeded', 'locked', 'conflict'];
const REFUSALS: Readonly<Record<string, ProvisionerRefusal['reason']>> = {
  resource_limit_exceeded: 'QuotaExceeded',
  resource_unavailable: 'NoCapacity',
  placement_error: 'NoCapacity',
};

function toError(what: string, { code, message }: z.output<typeof errorSchema>): Error {
  const [reason, text] = [REFUSALS[code], `${what}: ${message} (${code})`];
  return reason === undefined ? new Error(text) : new Refused(reason, text);
}

export type Api = ReturnType<typeof connect>;

export function connect(endpoint: string, token: string) {
  /** Sends a request, and repeats it while the project is out of requests or the resource is locked. */
  async function send(method: string, path: string, body?: object, mayLack = method === 'DELETE') {
    const what = `${method} ${path.split('?')[0]}`;
    const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' };
    for (let pause = POLL_MS; ; pause = Math.min(2 * pause, 30_000)) {
      const response = await sendRequest(new URL(`${endpoint}${path}`), {
        method,
        headers,
        silenceMs: SILENCE_MS,
        ...(body && { body: JSON.stringify(body) }),
      }).catch((error: unknown) => Promise.reject(new Error(`${what}: ${endpoint} does not answer: ${String(error)}`)));
      const value: unknown = response.statusCode === 204 ? {} : await response.body.json().catch(() => undefined);
      const answer = check(answerSchema, value, `${what}: the answer with status ${response.statusCode} is not Hetzner's`);
      if (answer.error === undefined || (mayLack && answer.error.code === 'not_found')) return answer;
      if (!PASSING.includes(answer.error.code)) throw toError(what, answer.error);
      // Slipway shows this line if the request exceeds its timeout.
      process.stderr.write(`${what}: ${answer.error.message}\n`);
      await delay(pause);
    }
  }

  /** Sends a request, and waits for the actions that it starts. */
  async function change(method: string, path: string, body?: object): Promise<void> {
    const { action: first, actions, next_actions: next } = await send(method, path, body);
    for (let action of [first, ...actions, ...next]) {
      while (action?.status === 'running') {
        await delay(POLL_MS);
        ({ action } = await send('GET', `/actions/${action.id}`));
      }
      if (action?.error) throw toError(`${method} ${path}`, action.error);
    }
  }

  async function list(collection: Collection, labels: Labels): Promise<readonly Resource[]> {
    const found: Resource[] = [];
    for (let page: number | null | undefined = 1; page;) {
      const query = new URLSearchParams({ label_selector: toSelector(labels), page: String(page), per_page: '50' });
      const answer = await send('GET', `/${collection}?${query.toString()}`);
      found.push(...check(z.array(resourceSchema), answer[collection], `the list of ${collection} is not valid`));
      page = answer.meta?.pagination.next_page;
    }
    return found;
  }

  return {
    list,
    change,
    /** Returns undefined if the token's project has no resource with this ID. */
    async find(collection: 'servers' | 'networks', id: string): Promise<Resource | undefined> {
      const answer = await send('GET', `/${collection}/${encodeURIComponent(id)}`, undefined, true);
      return answer.error === undefined
        ? check(resourceSchema, answer[collection.slice(0, -1)], `${collection}/${id} is not valid`)
        : undefined;
    },
    /** Returns the resource with these labels, and makes it if there is none. Names are unique, so a repeated request makes no second one. */
    async ensure(collection: Collection, labels: Labels, fields: { readonly name: string } & Record<string, unknown>): Promise<Resource> {
      if ((await list(collection, labels)).length === 0) await change('POST', `/${collection}`, { labels, ...fields });
      // A killed request may have left its action running.
      for (; ; await delay(POLL_MS)) {
        const [made] = await list(collection, labels);
        if (made === undefined) throw new Error(`${fields.name} was deleted from the ${collection} while it was being made`);
        if (made.status !== 'initializing') return made;
      }
    },
    async remove(collection: Collection, labels: Labels): Promise<void> {
      for (const { id } of await list(collection, labels)) await change('DELETE', `/${collection}/${id}`);
    },
    async findNetworkZone(location: string): Promise<string> {
      const { locations } = await send('GET', '/locations');
      const all = check(z.array(z.object({ name: z.string(), network_zone: z.string() })), locations, 'the list of locations is not valid');
      const zone = all.find(({ name }) => name === location)?.network_zone;
      if (zone !== undefined) return zone;
      throw new Error(`there is no location ${location}. Nothing was changed. Use one of ${all.map(({ name }) => name).join(', ')}.`);
    },
  };
}

export function toSelector(labels: Labels): string {
  return Object.entries(labels)
    .map(([name, value]) => `${name}=${value}`)
    .join(',');
}
