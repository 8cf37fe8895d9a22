import {
  AbortMultipartUploadCommand,
  DeleteObjectCommand,
  GetObjectCommand,
  HeadObjectCommand,
  ListMultipartUploadsCommand,
  ListObjectsV2Command,
  S3Client,
  type S3ClientConfig,
} from '@aws-sdk/client-s3';
import { Upload } from '@aws-sdk/lib-storage';
import { readFileSync } from 'node:fs';
import { Readable } from 'node:stream';
import { getCACertificates } from 'node:tls';
import { decodeText } from '../../api/decode-text.mjs';
import { defined } from '../../api/defined.ts';
import { readFirst, readUpTo } from '../../api/read/read-up-to.ts';
import type { BackupDestination, StoredObject } from '../seams/backup-destination.ts';
import type { DestinationConfig } from './destination-config.ts';
import { BackupDestinationUnreachableError } from './errors.ts';
import { describeS3Error, isEmptyObject, isMissingObject } from './s3-errors.ts';
import { createRequestHandler } from './s3-requests.ts';
import { bucketRegion } from './s3-region.ts';
import { withinPatience } from './within-patience.ts';

/** Maximum bytes of an S3 list or error response. Twice the size of a list of 1000 objects with the longest possible names. */
const longestAnswer = 16 * 1024 * 1024;

/** The system's certificate authorities and the user's, if there are any. `problem` is set if those cannot be read. */
type OwnAuthorities = { readonly ca?: string[]; readonly problem?: BackupDestinationUnreachableError };

/** Size of each part of an S3 multipart upload. Two are in memory at a time. S3 allows 10,000 parts, so a backup may have 160 GiB. */
const PART_BYTES = 16 * 1024 * 1024;

type Patience = {
  /** Milliseconds within which S3 must answer a request. Short, because a user may be waiting for a list of backups. */
  readonly answerMs: number;
  /** Milliseconds without a sent or received byte after which a transfer fails. */
  readonly silenceMs: number;
};
const usualPatience: Patience = { answerMs: 15_000, silenceMs: 60_000 };

/**
 * Stores backups in an S3 bucket or on an S3-compatible server. Large objects are uploaded in parts and become visible
 * when the last request completes them. Looks for credentials in the same places as AWS's own tools.
 */
export function createS3Destination(
  config: Extract<DestinationConfig, { kind: 's3' }>,
  patience: Patience = usualPatience,
): BackupDestination {
  const { bucket: Bucket, endpoint, addressing = endpoint === undefined ? 'virtual' : 'path' } = config;
  const authorities = readOwnAuthorities(process.env['AWS_CA_BUNDLE']);
  const common: S3ClientConfig = {
    maxAttempts: 3,
    streamCollector: collectAnswer,
    requestHandler: createRequestHandler({ silenceMs: patience.silenceMs, ca: authorities.ca }),
    forcePathStyle: addressing === 'path',
    // Many S3-compatible servers do not support AWS's newer checksums.
    ...(endpoint === undefined
      ? {}
      : { endpoint, requestChecksumCalculation: 'WHEN_REQUIRED', responseChecksumValidation: 'WHEN_REQUIRED' }),
  };
  const client = new S3Client({
    ...common,
    region: bucketRegion({ bucket: Bucket, configured: config.region, client: common, patienceMs: patience.answerMs }),
  });
  const location = `s3://${Bucket}${config.prefix === '' ? '' : `/${config.prefix}`}`;
  const start = config.prefix === '' ? '' : `${config.prefix}/`;
  const guard = <T>(action: string, work: () => Promise<T>): Promise<T> =>
    work().catch((error: unknown) => Promise.reject(describeS3Error(location, action, error)));
  const ask = async <T>(signal: AbortSignal, work: (signal: AbortSignal) => Promise<T>): Promise<T> => {
    if (authorities.problem !== undefined) throw authorities.problem;
    return withinPatience({ signal, ms: patience.answerMs }, work);
  };
  const get = (key: string, signal: AbortSignal, more: { readonly Range?: string } = {}) =>
    orMissing(() => client.send(new GetObjectCommand({ Bucket, Key: start + key, ...more }), { abortSignal: signal }));

  return {
    location,
    put: (key, body, { signal, onProgress }) =>
      guard(`write ${key}`, async () => {
        try {
          const there = await ask(signal, (abortSignal) =>
            orMissing(() => client.send(new HeadObjectCommand({ Bucket, Key: start + key }), { abortSignal })),
          );
          if (there !== undefined) return false;
          // Slipway deletes the parts of a failed upload itself, because an error in the AWS SDK's clean-up would hide the upload's error.
          const upload = new Upload({
            client,
            params: { Bucket, Key: start + key, Body: body },
            partSize: PART_BYTES,
            queueSize: 1,
            leavePartsOnError: true,
          });
          upload.on('httpUploadProgress', ({ loaded }) => onProgress(loaded ?? 0));
          const abort = (): void => void upload.abort();
          signal.addEventListener('abort', abort, { once: true });
          try {
            await upload.done();
          } catch (error) {
            await clearAway(start + key, upload.uploadId);
            signal.throwIfAborted();
            // If the backup's stream has failed, throws its error instead of the upload's. An AbortError only means that the upload stopped
            // reading.
            throw body.errored === null || body.errored.name === 'AbortError' ? error : body.errored;
          } finally {
            signal.removeEventListener('abort', abort);
          }
          return true;
        } finally {
          body.destroy();
        }
      }),
    readBeginning: (key, bytes, signal) =>
      guard(`read ${key}`, () =>
        ask(signal, async (abortSignal) => {
          try {
            const found = await get(key, abortSignal, { Range: `bytes=0-${bytes - 1}` });
            // Some S3-compatible servers ignore ranges and return the whole object.
            return found === undefined ? undefined : Buffer.from(await readFirst(readable(found.Body), bytes));
          } catch (error) {
            if (isEmptyObject(error)) return Buffer.alloc(0);
            throw error;
          }
        }),
      ),
    open: (key, signal) =>
      guard(`read ${key}`, async () => {
        const found = await ask(signal, (abortSignal) => get(key, abortSignal));
        return found === undefined ? undefined : readable(found.Body);
      }),
    list: (prefix, signal) =>
      guard(`list ${prefix}`, async () => {
        const found: StoredObject[] = [];
        let next: string | undefined;
        do {
          const page = new ListObjectsV2Command({ Bucket, Prefix: start + prefix, ...defined({ ContinuationToken: next }) });
          const { Contents = [], NextContinuationToken } = await ask(signal, (abortSignal) => client.send(page, { abortSignal }));
          for (const { Key = '', Size = 0 } of Contents) found.push({ key: Key.slice(start.length), bytes: Size });
          next = NextContinuationToken;
        } while (next !== undefined && next !== '');
        return found.toSorted((a, b) => (a.key < b.key ? -1 : 1));
      }),
    delete: (key, signal) =>
      guard(`delete ${key}`, () =>
        ask(
          signal,
          async (abortSignal) => void (await client.send(new DeleteObjectCommand({ Bucket, Key: start + key }), { abortSignal })),
        ),
      ),
    removeAbandoned: (before, signal) =>
      guard('remove unfinished backups', async () => {
        const { Uploads = [] } = await ask(signal, (abortSignal) =>
          client.send(new ListMultipartUploadsCommand({ Bucket, Prefix: start }), { abortSignal }),
        );
        const abandoned = Uploads.filter(({ Initiated }) => (Initiated?.getTime() ?? Infinity) < before);
        for (const { Key, UploadId } of abandoned) {
          await ask(signal, (abortSignal) => client.send(new AbortMultipartUploadCommand({ Bucket, Key, UploadId }), { abortSignal }));
        }
        return abandoned.length;
      }),
    locate: async (key) => {
      const { getSignedUrl } = await import('@aws-sdk/s3-request-presigner');
      return { kind: 'url', url: await getSignedUrl(client, new GetObjectCommand({ Bucket, Key: start + key }), { expiresIn: 3600 }) };
    },
  };

  /** Deletes the parts of a failed S3 upload. Ignores errors, because leftover parts are deleted after a later backup. */
  async function clearAway(Key: string, UploadId: string | undefined): Promise<void> {
    if (UploadId === undefined) return;
    const { signal } = new AbortController();
    await ask(signal, (abortSignal) => client.send(new AbortMultipartUploadCommand({ Bucket, Key, UploadId }), { abortSignal })).catch(
      () => undefined,
    );
  }
}

async function orMissing<T>(work: () => Promise<T>): Promise<T | undefined> {
  try {
    return await work();
  } catch (error) {
    if (isMissingObject(error)) return undefined;
    throw error;
  }
}

function readable(body: unknown): Readable {
  if (body instanceof Readable) return body;
  throw new TypeError('S3 returned an object without a body');
}

/**
 * Reads the certificate authorities of AWS_CA_BUNDLE, which AWS's command-line tools support but its library for Node
 * does not. Node's default authorities stay trusted, because later backups may go to a bucket at Amazon.
 */
function readOwnAuthorities(path: string | undefined): OwnAuthorities {
  if (path === undefined || path === '') return {};
  const refuse = (reason: string, cause?: unknown): OwnAuthorities => ({
    problem: new BackupDestinationUnreachableError(
      `AWS_CA_BUNDLE names ${path}, which ${reason}. Nothing was changed. Set it to a file of certificates in PEM, and start the worker again.`,
      { cause },
    ),
  });
  try {
    const bundle = decodeText(readFileSync(path));
    if (!bundle.includes('-----BEGIN CERTIFICATE-----')) return refuse('holds no certificate in PEM');
    return { ca: [...getCACertificates('default'), bundle] };
  } catch (error) {
    return refuse(`cannot be read: ${error instanceof Error ? error.message : String(error)}`, error);
  }
}

/** Reads the body of an S3 list or error response, up to a size limit. The AWS SDK would read such a body into memory without any limit. */
async function collectAnswer(answer: Readable): Promise<Uint8Array> {
  const bytes = await readUpTo(answer, longestAnswer);
  if (bytes !== undefined) return bytes;
  throw new BackupDestinationUnreachableError(
    `the server of SLIPWAY_BACKUPS answered with more than ${longestAnswer / 1024 / 1024} MiB, which S3 never does. Nothing was changed. Check that SLIPWAY_BACKUPS names an S3 server.`,
  );
}
