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

/** `etcdctl snapshot save` or the packing of files failed on the Machine. */
export class SnapshotFailedError extends Error {
  override readonly name = 'SnapshotFailedError';
}
