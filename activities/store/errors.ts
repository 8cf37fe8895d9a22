import { FinalError } from '../runtime/final-error.ts';

/** A store key is invalid: it is not a slash-separated path of [a-z0-9.-], or it names a folder of other keys. Nothing was changed. */
export class StoreKeyError extends FinalError {
  override readonly name = 'StoreKeyError';
}

/** The store could not be opened, read or written; `cause` has the reason. Existing values are unharmed. */
export class StoreUnavailableError extends Error {
  override readonly name = 'StoreUnavailableError';
}

/** A value in the store is unreadable, because it is damaged or a newer Slipway version wrote it. Nothing was changed. */
export class StoreVersionError extends FinalError {
  override readonly name = 'StoreVersionError';
}

/** A value was not stored, because it does not match its schema and could not be read again. */
export class DocumentError extends FinalError {
  override readonly name = 'DocumentError';
}

/** True if the error concerns one value of the store, which cannot be parsed or decrypted. */
export function isDamage(error: unknown): error is StoreVersionError | SecretBoxError {
  return error instanceof StoreVersionError || error instanceof SecretBoxError;
}

/** Returns a handler for `catch` that answers `fallback` for a damaged value, so that a walk of the store goes on with the others. */
export function ifDamaged<T>(fallback: T): (error: unknown) => T {
  return (error) => {
    if (isDamage(error)) return fallback;
    throw error;
  };
}

/** The store's encryption key is missing, malformed, readable for other users, or the key of another store. */
export class StoreKeyFileError extends Error {
  override readonly name = 'StoreKeyFileError';
}

/** A store was not copied: the source is no store, the destination is not empty, or the source changed meanwhile. */
export class StoreCopyError extends Error {
  override readonly name = 'StoreCopyError';
}

/**
 * An encrypted value cannot be decrypted: it needs another key, was copied from another store key, or was altered. The
 * message contains no secret.
 */
export class SecretBoxError extends FinalError {
  override readonly name = 'SecretBoxError';
}

/** The store has no secret for this reference. */
export class SecretNotFoundError extends FinalError {
  override readonly name = 'SecretNotFoundError';
}

/** The cluster with this UID has been deleted, so nothing may be created for it. */
export class ClusterDeletedError extends FinalError {
  override readonly name = 'ClusterDeletedError';
}

/** The operation is only allowed for deleted clusters, but this cluster exists. */
export class ClusterNotDeletedError extends Error {
  override readonly name = 'ClusterNotDeletedError';
}

/** The store has conflicting data, such as the same record version with other content, or two live clusters of one name. */
export class RecordConflictError extends FinalError {
  override readonly name = 'RecordConflictError';
}

/** A record was not stored because it contains a secret where only a reference is allowed. */
export class PlainSecretError extends FinalError {
  override readonly name = 'PlainSecretError';
}

/** A cluster workflow and the store disagree about its last save, because an older copy of one of them was put back. */
export class StaleWorkflowError extends Error {
  override readonly name = 'StaleWorkflowError';
}
