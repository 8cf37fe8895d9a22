import { z } from 'zod';
import { autoscalerInput, ledgerEntry } from './schemas/autoscaler.ts';
import { backupManifest, backupSecrets, headerSchema } from './schemas/backup.ts';
import { clusterRecord, clusterRevision } from './schemas/cluster-record.ts';
import { clusterState } from './schemas/cluster-state.ts';
import { fleetState } from './schemas/fleet.ts';
import { host, hostClaim, hostCommands, hostKeys, hostMove, probe, softwareChoice } from './schemas/hosts.ts';
import { journalEntry } from './schemas/journal.ts';
import { backupKeySchema, keyMarkSchema, keyRingSchema, pkiSchema, sshKeySchema } from './schemas/keys.ts';
import { kubeconfigRecordSchema } from './schemas/kubeconfigs.ts';
import * as notes from './schemas/notes.ts';
import * as pools from './schemas/pools.ts';
import { copyMarkSchema, identitySchema } from './schemas/store.ts';

/**
 * `key` matches the store keys that the worker rewrites when it migrates the store. A document without one is never rewritten, and is
 * migrated whenever it is read. `isSecret`: the store has it encrypted.
 */
type Definition<T> = { readonly schema: z.ZodType<T>; readonly key?: RegExp; readonly isSecret?: boolean };

const definitions = {
  cluster: { schema: clusterRecord, key: /^clusters\/[^/]+\/records\/\d+\.json$/ },
  tombstone: { schema: notes.tombstone, key: /^clusters\/[^/]+\/deleted\.json$/ },
  manager: { schema: notes.manager, key: /^clusters\/[^/]+\/manager\.json$/ },
  fleet: { schema: fleetState, key: /^fleets\// },
  fleetWatched: { schema: notes.fleetWatched, key: /^fleets-watched\// },
  host: { schema: host, key: /^hosts\/[^/]+\/host\.json$/ },
  hostClaim: { schema: hostClaim, key: /^hosts\/[^/]+\/claim\.json$/ },
  hostCommands: { schema: hostCommands, key: /^hosts\/[^/]+\/commands$/, isSecret: true },
  hostKeys: { schema: hostKeys, key: /^hosts\/[^/]+\/host-keys$/, isSecret: true },
  hostMove: { schema: hostMove, key: /^moved-hosts\// },
  probes: { schema: z.strictObject({ probes: z.array(probe) }), key: /^probes\//, isSecret: true },
  pool: { schema: pools.savedPool, key: /^pools\/[^/]+\/pool$/, isSecret: true },
  order: { schema: pools.order, key: /^pools\/[^/]+\/orders\// },
  orderKeys: { schema: pools.orderKeys, key: /^pools\/[^/]+\/keys\//, isSecret: true },
  poolUse: { schema: pools.poolUse, key: /^pools\/[^/]+\/uses\// },
  poolWanted: { schema: pools.wanted, key: /^pools\/[^/]+\/wanted\// },
  poolListing: { schema: pools.poolListing, key: /^pools\/[^/]+\/listing\.json$/ },
  poolSeen: { schema: pools.seen, key: /^pools\/[^/]+\/seen\.json$/ },
  poolGone: { schema: pools.gone, key: /^pools\/[^/]+\/gone\.json$/ },
  releasedMachine: { schema: pools.released, key: /^released-machines\// },
  software: { schema: softwareChoice, key: /^software\// },
  addressClaim: { schema: notes.addressClaim, key: /^claims\// },
  providerHost: { schema: notes.providerHost, key: /^provider-hosts\// },
  seed: { schema: notes.seed, key: /^seeds\// },
  drill: { schema: notes.drill, key: /^drills\// },
  backupCopy: { schema: notes.backupCopy, key: /^backup-copies\// },
  backupKeyExport: { schema: notes.backupKeyExport, key: /^backup-keys-exported\// },
  // A state in Temporal's history may be migrated long after the store, and needs the revisions as they were written.
  revision: { schema: clusterRevision },
  state: { schema: clusterState },
  journalEntry: { schema: journalEntry },
  autoscalerInput: { schema: autoscalerInput },
  autoscalerDecision: { schema: ledgerEntry },
  backupManifest: { schema: backupManifest },
  backupSecrets: { schema: backupSecrets },
};

export type Kind = keyof typeof definitions;
type Documents = { readonly [Each in Kind]: z.output<(typeof definitions)[Each]['schema']> };
export type Document<Each extends Kind> = Documents[Each];

/** Every kind of document that has a version. */
export const documents: { readonly [Each in Kind]: Definition<Document<Each>> } = definitions;

/** Formats that are read before any migration, or that also lie in clusters and in users' files. They may only gain optional fields. */
export const fixedFormats: Readonly<Record<string, z.ZodType>> = {
  storeIdentity: identitySchema,
  copyMark: copyMarkSchema,
  keyMark: keyMarkSchema,
  pki: pkiSchema,
  sshKey: sshKeySchema,
  keyRing: keyRingSchema,
  backupKey: backupKeySchema,
  backupHeader: headerSchema,
  kubeconfigRecord: kubeconfigRecordSchema,
};

const isKind = (name: string): name is Kind => name in documents;
const kinds = Object.keys(documents).filter(isKind);

/** Returns the kind of the document under a store key. Undefined: the migration of the store leaves this key alone. */
export function kindAt(key: string): Kind | undefined {
  return kinds.find((kind) => documents[kind].key?.test(key));
}
