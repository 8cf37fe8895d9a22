import { S3ServiceException } from '@aws-sdk/client-s3';
import {
  BackupCredentialsError,
  BackupDestinationFullError,
  BackupDestinationMissingError,
  BackupDestinationUnreachableError,
} from './errors.ts';

const CREDENTIALS =
  /^(AccessDenied|InvalidAccessKeyId|SignatureDoesNotMatch|ExpiredToken|InvalidToken|TokenRefreshRequired|CredentialsProviderError|Forbidden|AuthFailure|RequestTimeTooSkewed)$/;
const PATH_REFUSED = /^(SecondLevelDomainForbidden|PathStyleDomainForbidden|VirtualHostDomainRequired|InvalidPathAccess)$/;
const FULL = /^(InsufficientStorage|QuotaExceeded|XMinioStorageFull|ServiceQuotaExceededException|EntityTooLarge)$/;

/** True if S3 reports a missing object. For a HEAD request the bucket may be missing instead, because S3 answers "NotFound" to both. */
export function isMissingObject(error: unknown): boolean {
  return error instanceof S3ServiceException && (error.name === 'NoSuchKey' || error.name === 'NotFound');
}

/** True if the object is empty. S3 answers a range request for it with an error. */
export function isEmptyObject(error: unknown): boolean {
  return error instanceof S3ServiceException && (error.name === 'InvalidRange' || error.$metadata.httpStatusCode === 416);
}

/** Turns S3 errors into errors that say what the user can do. Returns errors of the backup stream itself unchanged. */
export function describeS3Error(location: string, action: string, error: unknown): unknown {
  if (!(error instanceof Error)) return error;
  const status = error instanceof S3ServiceException ? error.$metadata.httpStatusCode : undefined;
  // Answers without a body, such as those to HEAD, contain only a status.
  const said = status !== undefined && error.message === 'UnknownError' ? `HTTP status ${status}` : `${error.name}: ${error.message}`;
  const what = `cannot ${action} in ${location}: ${said}. Existing backups are unharmed.`;
  if (PATH_REFUSED.test(error.name)) {
    return new BackupDestinationUnreachableError(`${what} Set addressing=virtual in SLIPWAY_BACKUPS, and restart the worker.`, {
      cause: error,
    });
  }
  // The header identifies PublicEndpointForbidden of Alibaba's OSS also in an answer without a body.
  if (error instanceof S3ServiceException && error.$response?.headers['x-oss-ec'] === '0048-00000401') {
    return new BackupDestinationUnreachableError(
      `${what} OSS has closed its public endpoints in mainland China for this account. In SLIPWAY_BACKUPS, use the internal endpoint, or map BUCKET.DOMAIN to the bucket and set endpoint=https://DOMAIN&addressing=virtual. Then restart the worker.`,
      { cause: error },
    );
  }
  if (CREDENTIALS.test(error.name) || status === 401 || status === 403) {
    return new BackupCredentialsError(
      `${what} Give the worker credentials with s3:ListBucket, s3:GetObject, s3:PutObject and s3:DeleteObject there (AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY, or a profile), and start it again.`,
      { cause: error },
    );
  }
  if (FULL.test(error.name) || status === 507) {
    return new BackupDestinationFullError(`${what} Free space there, or keep fewer backups.`, { cause: error });
  }
  if (error.name === 'NoSuchBucket') {
    return new BackupDestinationMissingError(`${what} Create the bucket, or set SLIPWAY_BACKUPS to another one.`, { cause: error });
  }
  if (isUntrusted(error)) {
    return new BackupDestinationUnreachableError(
      `${what} If your own certificate authority has signed the server's certificate, set AWS_CA_BUNDLE to that authority's file, and restart the worker.`,
      { cause: error },
    );
  }
  if (error instanceof S3ServiceException || isConnectionError(error)) return new BackupDestinationUnreachableError(what, { cause: error });
  return error;
}

/** True if TLS rejects the server's certificate because its authority is unknown. */
function isUntrusted(error: Error): boolean {
  const code: unknown = 'code' in error ? error.code : undefined;
  return typeof code === 'string' && /^(SELF_SIGNED_CERT|DEPTH_ZERO_SELF_SIGNED|UNABLE_TO_(GET_ISSUER|VERIFY))/.test(code);
}

function isConnectionError(error: Error): boolean {
  const code: unknown = 'code' in error ? error.code : undefined;
  return error.name === 'TimeoutError' || (typeof code === 'string' && /^E(CONN|HOST|NET|PIPE|AI_|NOTFOUND|TIMEDOUT)/.test(code));
}
