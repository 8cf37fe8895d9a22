import { isAbsolute } from 'node:path';
import { defined } from '../../api/defined.ts';

/** Where a request to S3 names the bucket: in the path, or in the host name (virtual-hosted style). */
type Addressing = 'path' | 'virtual';

export type DestinationConfig =
  | {
      readonly kind: 'directory';
      readonly path: string;
      /** Whether to create a missing backup directory. Only true for the default directory, because another may be on an unmounted disk. */
      readonly create: boolean;
    }
  | {
      readonly kind: 's3';
      readonly bucket: string;
      readonly prefix: string;
      /** Region of the bucket. If undefined, AWS's settings and the bucket's own answer decide. */ readonly region?: string;
      /** URL of an S3-compatible server that is not Amazon's. */ readonly endpoint?: string;
      /** If undefined: path with an endpoint, because many S3-compatible servers have no host names for buckets; else virtual. */
      readonly addressing?: Addressing;
    };

const BUCKET = /^[a-z0-9][a-z0-9.-]{1,61}[a-z0-9]$/;
const PREFIX = /^([A-Za-z0-9._-]+(\/[A-Za-z0-9._-]+)*)?$/;
/** Endpoints that refuse a bucket in the path: Alibaba OSS, Tencent COS, Huawei OBS, and TOS of Volcengine and BytePlus. */
const VIRTUAL_ONLY = [
  /^(s3\.)?oss-[\w-]+\.aliyuncs\.com$/,
  /^cos(-internal)?\.[\w-]+\.(myqcloud\.com|tencentcos\.cn)$/,
  /^obs\.[\w-]+\.myhuaweicloud\.(com|eu)$/,
  /^tos-s3-[\w-]+\.(i?volces|bytepluses)\.com$/,
];
const FORMS =
  'use an absolute path, or s3://BUCKET/PREFIX?region=REGION&endpoint=URL&addressing=virtual, where only the bucket is required; credentials come from the AWS environment or files';

/**
 * Parses the value of SLIPWAY_BACKUPS. @throws Error that explains what is wrong and lists valid forms, without quoting
 * the value, which may contain a secret
 */
export function parseDestination(text: string): DestinationConfig {
  if (isAbsolute(text)) return { kind: 'directory', path: text, create: false };
  if (!text.startsWith('s3://') || !URL.canParse(text)) throw wrong('is neither a path nor an S3 address');
  const { username, password, hostname: bucket, pathname, searchParams, port } = new URL(text);
  if (username !== '' || password !== '') throw wrong('must not contain credentials');
  const prefix = pathname.replace(/^\/|\/$/g, '');
  if (!BUCKET.test(bucket) || port !== '') throw wrong('has no valid bucket name');
  if (!PREFIX.test(prefix)) throw wrong('has a prefix with characters other than A-Z a-z 0-9 . _ - and /');
  const unknown = [...searchParams.keys()].find((key) => !['region', 'endpoint', 'addressing'].includes(key));
  if (unknown !== undefined) throw wrong('has a parameter other than region, endpoint and addressing');
  const endpoint = searchParams.get('endpoint') ?? undefined;
  if (endpoint !== undefined && !isEndpoint(endpoint)) throw wrong('has an endpoint that is not an http or https URL without a path');
  const addressing = readAddressing(searchParams.get('addressing'), bucket, endpoint);
  const region = searchParams.get('region') ?? '';
  return { kind: 's3', bucket, prefix, ...(region === '' ? {} : { region }), ...defined({ endpoint, addressing }) };
}

function readAddressing(given: string | null, bucket: string, endpoint: string | undefined): Addressing | undefined {
  const host = endpoint === undefined ? '' : new URL(endpoint).hostname;
  if (given === null) return VIRTUAL_ONLY.some((known) => known.test(host)) ? 'virtual' : undefined;
  if (given !== 'path' && given !== 'virtual') throw wrong('has an addressing that is neither path nor virtual');
  // The AWS SDK would silently use the path in these cases.
  if (given === 'virtual' && (bucket.includes('.') || /^[\d.]+$|^\[/.test(host))) {
    throw wrong('has addressing=virtual, which needs a bucket without dots and an endpoint that is not an IP address');
  }
  return given;
}

function isEndpoint(text: string): boolean {
  if (!URL.canParse(text)) return false;
  const { protocol, username, password, pathname, search } = new URL(text);
  return (protocol === 'http:' || protocol === 'https:') && username === '' && password === '' && pathname === '/' && search === '';
}

function wrong(what: string): Error {
  return new Error(`SLIPWAY_BACKUPS ${what}: ${FORMS}`);
}
