import type { z } from 'zod';
import { documents, type Document, type Kind } from './documents.ts';
import {
  isJson,
  membersIn,
  migrateCluster,
  migrateFleet,
  migrateRevision,
  migrateSimple,
  objectsOf,
  storedVersion,
  uidOf,
  versionOf,
} from './migrate.ts';
import type { Json, SimpleKind } from './migrations/migration.ts';
import { places } from './schemas/cluster-record.ts';

/** `dropped` has the paths of fields that the schema does not know. `problem` names paths and types, but no values, which may be secret. */
export type Converted<T> =
  | { readonly value: T; readonly dropped: readonly string[]; readonly problem?: never }
  | { readonly value?: never; readonly dropped?: never; readonly problem: string };

/** The revisions of clusters as they were written, by UID, oldest first. */
export type Revisions = ReadonlyMap<string, readonly Json[]>;

/** Returns the UIDs of the clusters whose revisions `fromStored` needs for this document. */
export function needsRevisions(kind: Kind, written: unknown): readonly string[] {
  if (!isJson(written) || versionOf(written) >= storedVersion) return [];
  const owners = kind === 'fleet' ? membersIn(written) : kind === 'cluster' || kind === 'state' ? [written] : [];
  return owners.flatMap((owner) => uidOf(owner) ?? []);
}

/** Returns a document of any version in today's shape. Only a document of an older version may have fields that the schema lacks. */
export function fromStored<Each extends Kind>(kind: Each, written: unknown, revisions: Revisions = new Map()): Converted<Document<Each>> {
  if (!isJson(written)) return { problem: 'it is no JSON object' };
  const { schemaVersion: _version, ...value } = written;
  const from = versionOf(written);
  if (from > storedVersion) return { problem: `it has version ${from}, and this Slipway knows ${storedVersion}` };
  if (from === storedVersion) return check(documents[kind].schema, value);
  try {
    return conform(kind, migrate(kind, value, from, revisions));
  } catch (error) {
    // Migrations trust the shapes of their version, which a damaged document may not have.
    if (error instanceof TypeError) return { problem: `it does not have the fields of version ${from}` };
    throw error;
  }
}

/**
 * Returns a copy of a value that passes its schema. Refusing a value would stop its cluster, so this drops what no code can rely on:
 * fields that no type has, and optional ones that are null, as NaN and Infinity are in JSON.
 */
export function conform<Each extends Kind>(kind: Each, value: unknown): Converted<Document<Each>> {
  const { schema } = documents[kind];
  const copy: unknown = JSON.parse(JSON.stringify(value));
  const { issues } = schema.safeParse(copy).error ?? {};
  if (issues === undefined) return { value: checked<Document<Each>>(copy), dropped: [] };
  const dropped = issues.flatMap((issue) => dropFields(copy, issue));
  const second = check(schema, copy);
  return second.problem === undefined ? { value: second.value, dropped } : second;
}

function check<T>(schema: z.ZodType<T>, value: unknown): Converted<T> {
  const [issue] = schema.safeParse(value).error?.issues ?? [];
  return issue === undefined
    ? { value: checked<T>(value), dropped: [] }
    : { problem: `${issue.path.join('.') || 'top'}: ${issue.message}` };
}

/** Types a value that has passed its schema. zod's own result would have its keys in another order. */
function checked<T>(value: unknown): NoInfer<T>;
function checked(value: unknown): unknown {
  return value;
}

function dropFields(root: unknown, issue: z.core.$ZodIssue): readonly string[] {
  const valueAt = (path: readonly PropertyKey[]) => path.reduce((parent: unknown, key) => Reflect.get(Object(parent), key), root);
  const nulls = valueAt(issue.path) === null ? [issue.path] : [];
  const paths = issue.code === 'unrecognized_keys' ? issue.keys.map((key) => [...issue.path, key]) : nulls;
  for (const path of paths) Reflect.deleteProperty(Object(valueAt(path.slice(0, -1))), path.at(-1) ?? '');
  return paths.map((path) => path.join('.'));
}

function migrate(kind: Kind, value: Json, from: number, revisions: Revisions): Json {
  const revisionsOf = (uid: string | undefined): readonly Json[] => revisions.get(uid ?? '') ?? [];
  if (kind === 'state') return migrateCluster(value, from, revisionsOf(uidOf(value)));
  if (kind === 'cluster') return migrateRecord(value, from, revisionsOf(uidOf(value)));
  if (kind === 'backupManifest') return migrateManifest(value, from, revisionsOf(uidOf({ identity: value['cluster'] })));
  if (kind === 'backupSecrets') return migrateSecrets(value, from);
  if (kind === 'fleet') return migrateFleet(value, from, revisions);
  if (kind === 'revision') return migrateRevision(value, from);
  return migrateSimple(kind, value, from);
}

const fieldsOf = (value: unknown): Json => (isJson(value) ? value : {});
const pick = (value: Json, isWanted: (key: string) => boolean): Json =>
  Object.fromEntries(Object.entries(value).filter(([key]) => isWanted(key)));
const unlessEmpty = (value: Json): Json | undefined => (Object.keys(value).length === 0 ? undefined : value);
const isOwn = (key: string): boolean => places.record.includes(key);
const isStanding = (key: string): boolean => places.standing.includes(key);
const list = (value: unknown, convert: (each: Json) => Json) => (Array.isArray(value) ? objectsOf(value).map(convert) : value);

function migrateRecord({ standing, work, ...own }: Json, from: number, revisions: readonly Json[]): Json {
  const state = migrateCluster({ ...own, ...fieldsOf(standing), ...fieldsOf(work) }, from, revisions);
  return {
    ...pick(state, isOwn),
    standing: unlessEmpty(pick(state, isStanding)),
    work: work === undefined ? undefined : pick(state, (key) => !isOwn(key) && !isStanding(key)),
  };
}

function migrateManifest({ sayings, ...manifest }: Json, from: number, revisions: readonly Json[]): Json {
  const { cluster: identity, desired, machines, allocation } = manifest;
  const state = migrateCluster({ identity, desired, machines, allocation, ...fieldsOf(sayings) }, from, revisions);
  return {
    ...manifest,
    ...pick(state, (key) => ['desired', 'machines', 'allocation'].includes(key)),
    sayings: unlessEmpty(pick(state, (key) => places.settings.includes(key))),
  };
}

/** Migrates the hosts and pools in a backup's secrets like the documents that they were taken from. */
function migrateSecrets(secrets: Json, from: number): Json {
  const whole = (kind: SimpleKind, value: unknown) => (isJson(value) ? migrateSimple(kind, value, from) : value);
  const field = (kind: SimpleKind, name: string, owner: Json) =>
    owner[name] === undefined ? {} : { [name]: migrateSimple(kind, { [name]: owner[name] }, from)[name] };
  const entry = (each: Json): Json => ({
    ...each,
    host: whole('host', each['host']),
    claim: whole('hostClaim', each['claim']),
    ...field('probes', 'probes', each),
  });
  const order = (each: Json): Json => ({
    order: whole('order', each['order']),
    entry: isJson(each['entry']) ? entry(each['entry']) : each['entry'],
  });
  const pool = (each: Json): Json => ({
    ...each,
    ...field('pool', 'pool', each),
    ...field('poolUse', 'prepared', each),
    ...field('probes', 'probes', each),
    orders: list(each['orders'], order),
  });
  return { ...secrets, hosts: list(secrets['hosts'], entry), pools: list(secrets['pools'], pool) };
}
