import { FinalError } from './final-error.ts';

/** The request is valid, but this installation cannot carry it out. Nothing was started. */
export class AdmissionRefusedError extends FinalError {
  override readonly name = 'AdmissionRefusedError';
}

export class ClusterNotFoundError extends FinalError {
  override readonly name = 'ClusterNotFoundError';
}

/** The cluster exists, but has no earlier revision to return to. */
export class RevisionNotFoundError extends FinalError {
  override readonly name = 'RevisionNotFoundError';
}

/** The requested user, group or lifetime is not allowed in a certificate. None was issued. */
export class IdentityRefusedError extends FinalError {
  override readonly name = 'IdentityRefusedError';
}

export class KubeconfigNotFoundError extends FinalError {
  override readonly name = 'KubeconfigNotFoundError';
}

/** The kubeconfig's rights do not come from Slipway. */
export class NotRevocableError extends FinalError {
  override readonly name = 'NotRevocableError';
}
