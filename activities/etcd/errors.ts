import { type EtcdSpace, describeSpace } from '../../domain/state/etcd-space.ts';
import { FinalError } from '../runtime/final-error.ts';

/** The members of etcd report different member lists. No Machine joins until a user has checked them. */
export class MemberListsDifferError extends Error {
  override readonly name = 'MemberListsDifferError';

  constructor(differences: readonly string[]) {
    super(`etcd's members disagree about the member list: ${differences.slice(0, 5).join('; ')}. Nothing was changed.`);
  }
}

/** No etcd member was removed, because the member list differs from the planned one or too few members would remain. */
export class MembershipRefusedError extends Error {
  override readonly name = 'MembershipRefusedError';

  constructor(which: string, reasons: readonly string[]) {
    super(`etcd's member ${which} was not removed: ${reasons.join('; ')}. Its membership is unchanged.`);
  }
}

/** etcd's alarm NOSPACE stays, because the database is as large as its quota even after a defragmentation. */
export class EtcdFullError extends FinalError {
  override readonly name = 'EtcdFullError';

  constructor(space: EtcdSpace) {
    super(
      `after the defragmentation ${describeSpace(space)}: the objects themselves need the space. Delete some, often Events or objects that a controller creates endlessly, then retry.`,
    );
  }
}

/** `etcdctl snapshot save` or the packing of files failed on the Machine. */
export class SnapshotFailedError extends Error {
  override readonly name = 'SnapshotFailedError';
}
