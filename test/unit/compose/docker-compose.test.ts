import { readFileSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { z } from 'zod';
import { readWorkerConfig } from '../../../workers/config.ts';
import { waitingTaskQueue } from '../../../workflows/contracts/contracts.ts';
import { allocatorSettings } from '../../../cli/local/worker.ts';
import { searchAttributes } from '../../../client/temporal/search-attributes.ts';

const text = readFileSync(new URL('../../../docker-compose.yml', import.meta.url), 'utf8');

/** Schema of a service in Slipway's Docker Compose file. It is strict, so that a misspelt key is an error. */
const service = z.strictObject({
  image: z.string().default(''),
  build: z.strictObject({ context: z.literal('.'), dockerfile_inline: z.string() }).optional(),
  restart: z.string(),
  hostname: z.string().optional(),
  mem_limit: z.string(),
  networks: z.array(z.string()).optional(),
  network_mode: z.literal('host').optional(),
  ports: z.array(z.string()).default([]),
  user: z.string().optional(),
  environment: z.record(z.string(), z.string()).default({}),
  entrypoint: z.array(z.string()).optional(),
  command: z.array(z.string()).optional(),
  depends_on: z
    .record(z.string(), z.strictObject({ condition: z.enum(['service_healthy', 'service_completed_successfully']) }))
    .default({}),
  env_file: z.array(z.object({ path: z.string() })).optional(),
  volumes: z
    .array(z.union([z.string(), z.object({ target: z.string(), read_only: z.literal(true) }).transform(({ target }) => target)]))
    .default([]),
  configs: z.array(z.strictObject({ source: z.string(), target: z.string() })).optional(),
  read_only: z.boolean().optional(),
  init: z.boolean().optional(),
  shm_size: z.string().optional(),
  stop_grace_period: z.string().optional(),
  security_opt: z.array(z.string()),
  logging: z.strictObject({ driver: z.string(), options: z.record(z.string(), z.string()) }),
  healthcheck: z
    .strictObject({ test: z.array(z.string()), interval: z.string(), timeout: z.string(), retries: z.int(), start_period: z.string() })
    .optional(),
});
const schema = z.object({
  name: z.literal('slipway'),
  services: z.record(z.string(), service),
  volumes: z.record(z.string(), z.null()),
  networks: z.record(z.string(), z.null()),
});

const compose = schema.parse(parse(text, { merge: true }));
const services = Object.entries(compose.services).map(([name, value]) => ({ name, ...value }));

function serviceNamed(name: string) {
  const found = services.find((candidate) => candidate.name === name);
  if (found === undefined) throw new Error(`docker-compose.yml has no service ${name}`);
  return found;
}

/** Replaces each variable with its default, as Compose does if it is not set. */
const fillIn = (value: string): string => value.replaceAll(/\$\{[A-Z_]+:-([^}]*)\}/g, '$1');

describe.each(services)('the Docker Compose service $name', (each) => {
  test('each Compose service publishes ports only on the loopback address', () => {
    for (const port of each.ports) expect(port).toMatch(/^127\.0\.0\.1:/);
  });

  test('each Compose service uses an image with a full version, unless it is built from this checkout', () => {
    expect(each.build === undefined ? fillIn(each.image) : 'built:0.0').toMatch(/:\d+\.\d+/);
  });

  test('each Compose service reads passwords from required environment variables', () => {
    const secrets = Object.entries(each.environment).filter(([name]) => /PASSWORD|PWD|SECRET|TOKEN|KEY/.test(name));
    for (const [, value] of secrets) expect(value).toMatch(/^\$\{SLIPWAY_[A-Z_]+:\?.+\}$/);
  });

  test('each Compose service waits only for services that have a health check', () => {
    const wrong = Object.entries(each.depends_on).filter(
      ([name, { condition }]) => condition === 'service_healthy' && serviceNamed(name).healthcheck === undefined,
    );
    expect(wrong).toEqual([]);
  });

  test('each Compose service stores data only in declared volumes', () => {
    const sources = each.volumes.map((volume) => fillIn(volume).split(':')[0] ?? '');
    for (const source of sources) expect(source.startsWith('/') || source in compose.volumes).toBe(true);
  });

  test('each Compose service either ends by itself or has a health check', () => {
    const ends = services.some(({ depends_on }) => depends_on[each.name]?.condition === 'service_completed_successfully');
    expect(ends ? /^(on-failure:|no$)/.test(each.restart) : each.healthcheck !== undefined && each.restart === 'unless-stopped').toBe(true);
  });
});

describe('the Temporal workers in Docker Compose', () => {
  const workers = services.filter(({ network_mode }) => network_mode === 'host');
  const worker = serviceNamed('worker');
  const environments = workers.map(({ environment }) =>
    Object.fromEntries(Object.entries(environment).map(([name, value]) => [name, fillIn(value)])),
  );

  test('the workers in Docker Compose share the PostgreSQL store and its key, but neither port nor name', () => {
    const shared = {
      host: 'local',
      store: { kind: 'postgres', shown: 'postgres://slipway@127.0.0.1:5433/slipway' },
      storeKey: { path: '/var/lib/slipway/keys/store.json' },
    };
    expect(environments.map((env) => readWorkerConfig(env))).toMatchObject([
      { ...shared, metricsAddress: '127.0.0.1:9464' },
      { ...shared, metricsAddress: '127.0.0.1:9465' },
    ]);
    expect(environments).toMatchObject([allocatorSettings, allocatorSettings]);
    expect(serviceNamed('postgresql').ports.map(fillIn)).toEqual(['127.0.0.1:5433:5432']);
    expect(new Set(workers.map(({ hostname }) => hostname)).size).toBe(2);
  });

  test('the workers in Docker Compose have a volume for every folder that they write', () => {
    const { SLIPWAY_HOME, SLIPWAY_CACHE } = worker.environment;
    for (const { volumes } of workers) {
      expect(volumes).toEqual(expect.arrayContaining([`slipway-home:${SLIPWAY_HOME}`, SLIPWAY_CACHE, '/tmp']));
    }
  });

  test('the workers in Docker Compose are healthy when they poll the task queue of their host', () => {
    const script = worker.healthcheck?.test.at(-1)?.replaceAll('$$', '$') ?? '';
    expect(script).toContain(waitingTaskQueue('${process.env.SLIPWAY_HOST}'));
  });

  test("the Docker build context has every folder that the package's programs import, but not .env", () => {
    const root = new URL('../../../', import.meta.url).href;
    const rules = readFileSync(new URL('.dockerignore', root), 'utf8').split('\n');
    const programs = ['workers/main.ts', 'workflows/all.ts', 'cli/main.ts', 'client/client.ts', 'provisioners/libvirt/main.ts'];
    const modules = new Set(programs.map((path) => `${root}${path}`));
    for (const module of modules) {
      for (const [, path = ''] of readFileSync(new URL(module), 'utf8').matchAll(/ from '(\.[^']+\.(?:ts|mjs))'/g)) {
        modules.add(new URL(path, module).href);
      }
    }
    const folders = new Set([...modules].map((module) => `!${module.slice(root.length).split('/')[0]}`));
    expect(rules).toEqual(expect.arrayContaining(['*', ...folders]));
    expect(rules).not.toContain('!.env');
  });
});

describe('the Temporal services in Docker Compose', () => {
  test('the Temporal services in Docker Compose define the search attributes that the workflows write', () => {
    const script = serviceNamed('temporal-namespace').command?.join('\n') ?? '';
    const named = [...script.matchAll(/\b([A-Z][A-Za-z]+):(Keyword|Bool)\b/g)].map(([, name, type]) => [name, type]);
    expect(Object.fromEntries(named)).toEqual(searchAttributes);
  });

  test('the Temporal services in Docker Compose use the same version of server and tools', () => {
    expect(serviceNamed('temporal-schema').image).toBe(serviceNamed('temporal-namespace').image);
    expect(serviceNamed('temporal-schema').image).toBe(serviceNamed('temporal').image.replace('/server:', '/admin-tools:'));
  });
});

test('the header comment of the Docker Compose file explains exactly the variables that the file uses', () => {
  const used = new Set([...text.matchAll(/\$\{([A-Z_]+)[:}]/g)].map(([, name]) => name));
  const explained = new Set([...text.matchAll(/^# {3}([A-Z_]{4,}) {2}/gm)].map(([, name]) => name));
  expect(explained).toEqual(used);
});
