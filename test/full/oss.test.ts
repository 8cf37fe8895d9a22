import { randomUUID } from 'node:crypto';
import dns from 'node:dns';
import { createServer, type IncomingMessage } from 'node:http';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { afterAll, beforeAll, describe, expect, test, vi } from 'vitest';
import { parseDestination } from '../../activities/backup/destination-config.ts';
import { createS3Destination } from '../../activities/backup/s3-destination.ts';
import { describeDestination } from '../contract/backup/destination.contract.ts';
import { listen } from '../listen.ts';

/** Tests backups against a server on loopback that refuses what Alibaba's OSS refuses of S3. */

const { signal } = new AbortController();
const quiet = { signal, onProgress: (): void => undefined };
const objects = new Map<string, Buffer>();
const uploads = new Map<string, Buffer[]>();

type Answer = { readonly status: number; readonly body?: string | Buffer; readonly headers?: Readonly<Record<string, string>> };
const error = (status: number, code: string): Answer => ({ status, body: `<Error><Code>${code}</Code><Message>no</Message></Error>` });

function refuse({ method, headers }: IncomingMessage, query: URLSearchParams): Answer | undefined {
  if (!/^backups\.(s3\.)?oss-/.test(headers.host ?? '')) return error(403, 'SecondLevelDomainForbidden');
  if (headers.host?.includes('oss-cn-')) return { ...error(400, 'PublicEndpointForbidden'), headers: { 'x-oss-ec': '0048-00000401' } };
  if (headers['content-encoding']?.includes('aws-chunked')) return error(400, 'InvalidArgument');
  // Stricter than OSS's documentation, which lists neither checksums, conditional writes nor ListMultipartUploads as supported.
  const isUnlisted = Object.keys(headers).some((name) => /checksum|trailer|^if-/.test(name)) || (method === 'GET' && query.has('uploads'));
  return isUnlisted ? error(400, 'NotImplemented') : undefined;
}

/** Lists one object on a page. */
function list(query: URLSearchParams): Answer {
  const after = query.get('continuation-token') ?? '';
  const [key, next] = [...objects.keys()].filter((each) => each.startsWith(query.get('prefix') ?? '') && each > after).toSorted();
  const contents = key === undefined ? '' : `<Contents><Key>${key}</Key><Size>${objects.get(key)?.length}</Size></Contents>`;
  const more = next === undefined ? '' : `<NextContinuationToken>${key}</NextContinuationToken>`;
  return { status: 200, body: `<ListBucketResult>${contents}${more}</ListBucketResult>` };
}

async function serve(request: IncomingMessage): Promise<Answer> {
  const { pathname, searchParams: query } = new URL(request.url ?? '', 'http://127.0.0.1');
  const [key, body, id] = [pathname.slice(1), await buffer(request), query.get('uploadId') ?? ''];
  const refusal = refuse(request, query);
  if (refusal !== undefined) return refusal;
  if (key === '') return list(query);
  if (query.has('uploads')) {
    const begun = randomUUID();
    uploads.set(begun, []);
    return { status: 200, body: `<InitiateMultipartUploadResult><UploadId>${begun}</UploadId></InitiateMultipartUploadResult>` };
  }
  const parts = uploads.get(id);
  switch (request.method ?? '') {
    case 'PUT':
      if (parts === undefined) objects.set(key, body);
      else parts.push(body);
      return { status: 200, headers: { etag: '"A1"' } };
    case 'POST':
      objects.set(key, Buffer.concat(parts ?? []));
      return { status: 200, body: '<CompleteMultipartUploadResult></CompleteMultipartUploadResult>' };
    case 'DELETE':
      if (!uploads.delete(id)) objects.delete(key);
      return { status: 204 };
    default: {
      const found = objects.get(key);
      if (found === undefined) return error(404, 'NoSuchKey');
      // OSS ignores a range that ends beyond the object.
      const end = Number(request.headers.range?.split('-')[1]);
      return end < found.length ? { status: 206, body: found.subarray(0, end + 1) } : { status: 200, body: found };
    }
  }
}

const server = createServer((request, response) => {
  serve(request).then(
    ({ status, headers, body }) => response.writeHead(status, headers).end(body),
    () => response.destroy(),
  );
});
let port = 0;

beforeAll(async () => {
  port = await listen(server);
  // Every name leads to loopback, so no request reaches Alibaba.
  const { lookup } = dns;
  vi.spyOn(dns, 'lookup').mockImplementation((_name, ...rest) => lookup('127.0.0.1', ...rest));
  for (const name of ['AWS_ACCESS_KEY_ID', 'AWS_SECRET_ACCESS_KEY']) vi.stubEnv(name, 'test');
  vi.stubEnv('AWS_PROFILE', undefined);
});
afterAll(() => {
  server.closeAllConnections();
  server.close();
});

function open(host: string) {
  const config = parseDestination(`s3://backups/ours?region=eu-central-1&endpoint=http://${host}.aliyuncs.com:${port}`);
  if (config.kind !== 's3') throw new Error('not a bucket');
  return createS3Destination(config);
}

describe('backups in OSS', () => {
  describeDestination(async () => open('s3.oss-eu-central-1'));

  test('a public endpoint that OSS has closed for the account causes an error that names the alternatives', async () => {
    const closed = open('oss-cn-hangzhou');
    await expect(closed.list('a/', signal)).rejects.toThrow('internal endpoint');
    await expect(closed.put('a/b/1', Readable.from([Buffer.from('x')]), quiet)).rejects.toThrow('internal endpoint');
  });
});
