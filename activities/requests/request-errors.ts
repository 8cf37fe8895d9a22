/** The request is valid, but this installation cannot carry it out. Nothing was started. */
export class AdmissionRefusedError extends Error {
  override readonly name = 'AdmissionRefusedError';
}

export class ClusterNotFoundError extends Error {
  override readonly name = 'ClusterNotFoundError';
}

/** The cluster exists, but has no earlier revision to return to. */
export class RevisionNotFoundError extends Error {
  override readonly name = 'RevisionNotFoundError';
}

/** The requested user, group or lifetime is not allowed in a certificate. None was issued. */
export class IdentityRefusedError extends Error {
  override readonly name = 'IdentityRefusedError';
}

export class KubeconfigNotFoundError extends Error {
  override readonly name = 'KubeconfigNotFoundError';
}

/** The kubeconfig's rights do not come from Slipway. */
export class NotRevocableError extends Error {
  override readonly name = 'NotRevocableError';
}
