import { randomBytes } from 'node:crypto';
import dns from 'node:dns';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { afterEach, beforeEach, describe, expect, onTestFinished, test, vi } from 'vitest';
import { parseDestination } from '../../../activities/backup/destination-config.ts';
import { createS3Destination } from '../../../activities/backup/s3-destination.ts';
import { createCertificateAuthority } from '../../../activities/pki/certificate-authority.ts';
import { defined } from '../../../api/defined.ts';
import { scratchOfTest } from '../../scratch.ts';
import { s3Error, startS3Server, type S3Answer, type S3Request } from './s3-server.ts';

const { signal } = new AbortController();
const quiet = { signal, onProgress: (): void => undefined };
const noObjects: S3Answer = { status: 200, body: '<ListBucketResult><KeyCount>0</KeyCount></ListBucketResult>' };
const inFrankfurt = ({ region }: S3Request): S3Answer =>
  region === 'eu-central-1' ? noObjects : s3Error(301, 'PermanentRedirect', { 'x-amz-bucket-region': 'eu-central-1' });
const uploadBegun: S3Answer = {
  status: 200,
  body: '<InitiateMultipartUploadResult><UploadId>1</UploadId></InitiateMultipartUploadResult>',
};

const serve = async (
  answer: (request: S3Request) => S3Answer,
  { region, ...patience }: { readonly region?: string | undefined; readonly answerMs?: number; readonly silenceMs?: number } = {},
) => {
  const { endpoint, requests } = await startS3Server(answer);
  const config = { kind: 's3', bucket: 'backups', prefix: '', endpoint, ...defined({ region }) } as const;
  return { requests, destination: createS3Destination(config, { answerMs: 30_000, silenceMs: 30_000, ...patience }) };
};

beforeEach(() => {
  // Removes this machine's AWS settings, so that no other service is asked for credentials.
  for (const name of ['AWS_REGION', 'AWS_DEFAULT_REGION', 'AWS_PROFILE', 'AWS_CA_BUNDLE']) vi.stubEnv(name, undefined);
  for (const name of ['AWS_CONFIG_FILE', 'AWS_SHARED_CREDENTIALS_FILE']) vi.stubEnv(name, '/dev/null');
  for (const name of ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY']) vi.stubEnv(name, 'test');
});
afterEach(() => void vi.unstubAllEnvs());

describe('an S3 server that accepts requests and never answers', () => {
  test('a request times out if the S3 server accepts it and never answers', async () => {
    const { destination } = await serve(() => 'silence', { answerMs: 300 });
    await expect(destination.list('demo/', signal)).rejects.toMatchObject({
      name: 'BackupDestinationUnreachableError',
      message: expect.stringContaining('has not answered for 0.3 s'),
    });
  });

  test.for([1000, 20_000_000])('an upload of %i bytes times out if the S3 server accepts it and never answers', async (bytes) => {
    const { destination } = await serve(
      ({ method, query }) => {
        if (method === 'HEAD') return { status: query.size === 0 ? 404 : 200 };
        return method === 'POST' && query.has('uploads') ? uploadBegun : 'silence';
      },
      { silenceMs: 300 },
    );
    const body = Readable.from([randomBytes(bytes)]);
    await expect(destination.put('demo/a/1', body, quiet)).rejects.toMatchObject({ name: 'BackupDestinationUnreachableError' });
    expect(body.destroyed).toBe(true);
  });
});

describe('an S3 server with a certificate of a private authority', () => {
  test("an S3 server's certificate from a private authority is accepted with AWS_CA_BUNDLE, and otherwise the error suggests this variable", async () => {
    const certificate = await createCertificateAuthority({ commonName: 'localhost', now: Date.now() });
    const { endpoint } = await startS3Server(() => noObjects, certificate);
    const listTrusting = async (file?: string): Promise<unknown> => {
      vi.stubEnv('AWS_CA_BUNDLE', file);
      return createS3Destination({ kind: 's3', bucket: 'backups', prefix: '', endpoint }).list('demo/', signal);
    };
    const folder = scratchOfTest();
    const [bundle, empty] = [join(folder, 'ca.pem'), join(folder, 'empty.pem')];
    await writeFile(bundle, certificate.certificatePem);
    await writeFile(empty, '');
    expect(await listTrusting(bundle)).toEqual([]);
    const refusals = [
      [undefined, 'set AWS_CA_BUNDLE to that authority'],
      [empty, `AWS_CA_BUNDLE names ${empty}, which holds no certificate in PEM`],
      [join(folder, 'none.pem'), 'which cannot be read: ENOENT'],
    ] as const;
    for (const [path, message] of refusals) {
      await expect(listTrusting(path)).rejects.toMatchObject({
        name: 'BackupDestinationUnreachableError',
        message: expect.stringContaining(message),
      });
    }
  });
});

describe('a bucket in another region', () => {
  test.for([undefined, 'us-west-2'])("requests follow S3's redirect to the bucket's region if the configured one is %s", async (region) => {
    const { destination, requests } = await serve(inFrankfurt, { region });
    expect(await destination.list('demo/', signal)).toEqual([]);
    expect(requests.map((request) => request.region)).toEqual([region ?? 'us-east-1', 'eu-central-1']);
    expect(await destination.locate('demo/a/1')).toMatchObject({ url: expect.stringContaining('eu-central-1') });
  });

  test.for(['AWS_REGION', 'AWS_DEFAULT_REGION'])('the S3 client takes the region from %s if the server names none', async (variable) => {
    vi.stubEnv(variable, 'eu-central-1');
    const { destination, requests } = await serve(() => noObjects);
    expect(await destination.list('demo/', signal)).toEqual([]);
    expect(new Set(requests.map(({ region }) => region))).toEqual(new Set(['eu-central-1']));
  });
});

test('an S3 server that refuses a bucket in the path works with addressing=virtual, and otherwise the error suggests it', async () => {
  // Not every resolver knows the names below "localhost".
  const { lookup } = dns;
  const spy = vi.spyOn(dns, 'lookup').mockImplementation((_name, ...rest) => lookup('127.0.0.1', ...rest));
  onTestFinished(() => spy.mockRestore());
  const server = await startS3Server(({ host }) => (host.startsWith('backups.') ? noObjects : s3Error(403, 'SecondLevelDomainForbidden')));
  const { port } = new URL(server.endpoint);
  const open = (more: string) => {
    const config = parseDestination(`s3://backups/ours?endpoint=http://localhost:${port}${more}`);
    if (config.kind !== 's3') throw new Error('not a bucket');
    return createS3Destination(config);
  };
  await expect(open('').list('demo/', signal)).rejects.toThrow('Set addressing=virtual');
  await open('&addressing=virtual').delete('demo/a', signal);
  expect(server.requests.at(-1)).toMatchObject({ method: 'DELETE', host: `backups.localhost:${port}`, path: '/ours/demo/a' });
});

test('reading the first bytes of an empty S3 object returns no bytes', async () => {
  const { destination } = await serve(({ method }) => (method === 'GET' ? s3Error(416, 'InvalidRange') : { status: 200 }));
  expect(await destination.readBeginning('demo/a/1', 100, signal)).toEqual(Buffer.alloc(0));
});

test('a failed S3 upload returns its own error, even if its parts cannot be removed', async () => {
  const { destination } = await serve(({ method, query }) => {
    if (method === 'HEAD') return { status: 404 };
    if (method === 'POST') return uploadBegun;
    return method === 'DELETE' || !query.has('partNumber') ? s3Error(403, 'AccessDenied') : s3Error(507, 'InsufficientStorage');
  });
  await expect(destination.put('demo/a/1', Readable.from([randomBytes(20_000_000)]), quiet)).rejects.toMatchObject({
    name: 'BackupDestinationFullError',
  });
});

test('an S3 error response without a message is reported with its HTTP status', async () => {
  const { destination } = await serve(({ method }) => (method === 'HEAD' ? { status: 403 } : noObjects));
  await expect(destination.put('demo/a/1', Readable.from([randomBytes(10)]), quiet)).rejects.toThrow(/HTTP status 403.*s3:PutObject/);
});

test('the S3 client stops reading a response that is larger than any real S3 response', async () => {
  const { destination } = await serve(({ method }) => ({
    status: 200,
    body: method === 'GET' ? '<ListBucketResult>'.padEnd(17 * 1024 * 1024) : '',
  }));
  await expect(destination.list('demo/', signal)).rejects.toMatchObject({
    name: 'BackupDestinationUnreachableError',
    message: expect.stringMatching(/more than 16 MiB.*SLIPWAY_BACKUPS/),
  });
});

test('the S3 client reads only the first bytes of an object even if the server does not support ranges', async () => {
  const { destination } = await serve(({ method }) => ({
    status: 200,
    body: method === 'GET' ? 'beginning and all the rest'.repeat(1000) : '',
  }));
  expect(String(await destination.readBeginning('demo/a/1', 'beginning'.length, signal))).toBe('beginning');
});
