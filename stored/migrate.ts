import { migrations } from './migrations/all.ts';
import type { Json, Migration, SimpleKind, Specification } from './migrations/migration.ts';
import { renewMemberHashes, renewPlanHashes } from './migrations/specification-hashes.ts';

/** Version of all data that 0.4.0 and the releases before it wrote. Their documents say 1, or nothing. */
export const firstVersion = 2;

/** Version of the data that this Slipway writes. */
export const storedVersion = migrations.at(-1)?.version ?? firstVersion;

/** Returns the version that a document names. */
export function versionOf({ schemaVersion }: Json): number {
  return typeof schemaVersion === 'number' ? Math.max(schemaVersion, firstVersion) : firstVersion;
}

/** Returns the version of the data in the histories of a workflow generation. */
export function versionOfGeneration(generation: number): number {
  return migrations.findLast((migration) => migration.generation <= generation)?.version ?? firstVersion;
}

export function isJson(value: unknown): value is Json {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

const after = (version: number): readonly Migration[] => migrations.filter((migration) => migration.version > version);
export const objectsOf = (value: unknown): readonly Json[] => (Array.isArray(value) ? value.filter(isJson) : []);

export function migrateSimple(kind: SimpleKind, value: Json, from: number): Json {
  return after(from).reduce((before, migration) => migration[kind]?.(before) ?? before, value);
}

/** Converts a revision, or any other value whose only stored part is its `desired`. */
export function migrateRevision(revision: Json, from: number): Json {
  return after(from).reduce(withSpecifications, revision);
}

/**
 * Converts a cluster's flat state.
 * @param revisions the cluster's revisions as they were written, each with its own version, oldest first
 */
export function migrateCluster(state: Json, from: number, revisions: readonly Json[]): Json {
  return after(from).reduce((before, migration) => {
    const own = objectsOf([before['desired'], before['previous']]).map((desired) => convert(desired, migration));
    const converted = withSpecifications(before, migration);
    return renewPlanHashes(migration.cluster?.(converted, [...own, ...specificationsIn(revisions, migration)]) ?? converted);
  }, state);
}

/** @param revisions the revisions of the fleet's members by UID, as for `migrateCluster` */
export function migrateFleet(fleet: Json, from: number, revisions: ReadonlyMap<string, readonly Json[]>): Json {
  return after(from).reduce((before, migration) => {
    const specificationsOf = (uid: string): readonly Specification[] => {
      const { change } = membersIn(before).find((member) => uidOf(member) === uid) ?? {};
      const waiting = objectsOf([isJson(change) && change['desired']]).map((desired) => convert(desired, migration));
      return [...waiting, ...specificationsIn(revisions.get(uid) ?? [], migration)];
    };
    const withChange = (member: Json): Json =>
      isJson(member['change']) ? { ...member, change: withSpecifications(member['change'], migration) } : member;
    const waves = objectsOf(before['waves']).map((wave) => ({ ...wave, members: objectsOf(wave['members']).map(withChange) }));
    const converted = Array.isArray(before['waves']) ? { ...before, waves } : before;
    return renewMemberHashes(migration.fleet?.(converted, specificationsOf) ?? converted, specificationsOf);
  }, fleet);
}

export function migrateRequest(request: Json, command: string, from: number): Json {
  return after(from).reduce((before, migration) => {
    const converted = withSpecifications(before, migration);
    return migration.request?.(converted, command) ?? converted;
  }, request);
}

export function migrateWorkflowInput(input: Json, type: string, from: number): Json {
  return after(from).reduce((before, migration) => {
    const converted = withNestedSpecifications(before, migration);
    return migration.workflowInput?.(converted, type) ?? converted;
  }, input);
}

export function membersIn(fleet: Json): readonly Json[] {
  return objectsOf(fleet['waves']).flatMap((wave) => objectsOf(wave['members']));
}

/** Returns the UID of the cluster that a state, a record or a fleet's member belongs to. */
export function uidOf({ identity }: Json): string | undefined {
  return isJson(identity) && typeof identity['uid'] === 'string' ? identity['uid'] : undefined;
}

function convert(before: Json, migration: Migration): Specification {
  return { before, after: migration.specification?.(before) ?? before };
}

function withSpecifications(value: Json, migration: Migration): Json {
  const converted = { ...value };
  for (const field of ['desired', 'previous']) {
    const desired = value[field];
    if (isJson(desired)) converted[field] = convert(desired, migration).after;
  }
  return converted;
}

/** A recovery's input has its specification below `backup`. */
function withNestedSpecifications(value: Json, migration: Migration): Json {
  if (isJson(value['desired'])) return withSpecifications(value, migration);
  const fields = Object.entries(value).map(([key, field]) => [key, isJson(field) ? withNestedSpecifications(field, migration) : field]);
  return Object.fromEntries(fields);
}

/** Leaves out the revisions of the migration's version and later ones, because the data that it converts was written before them. */
function specificationsIn(revisions: readonly Json[], migration: Migration): readonly Specification[] {
  return revisions.toReversed().flatMap((revision) => {
    const written = versionOf(revision);
    if (written >= migration.version) return [];
    const between = after(written).filter(({ version }) => version < migration.version);
    const { desired } = between.reduce(withSpecifications, revision);
    return isJson(desired) ? [convert(desired, migration)] : [];
  });
}
