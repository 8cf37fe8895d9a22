import { expect, test } from 'vitest';
import { parseDestination } from '../../../activities/backup/destination-config.ts';

test.for<readonly [string, object]>([
  ['/srv/backups', { kind: 'directory', path: '/srv/backups', create: false }],
  ['s3://backups', { kind: 's3', bucket: 'backups', prefix: '' }],
  ['s3://backups/of/slipway/?region=eu-central-1', { kind: 's3', bucket: 'backups', prefix: 'of/slipway', region: 'eu-central-1' }],
  ['s3://backups?endpoint=http://127.0.0.1:9000', { kind: 's3', bucket: 'backups', prefix: '', endpoint: 'http://127.0.0.1:9000' }],
])('the backup destination %j is accepted', ([text, config]) => {
  expect(parseDestination(text)).toEqual(config);
});

test.for<readonly [string, string | undefined]>([
  ['endpoint=https://oss-eu-central-1.aliyuncs.com', 'virtual'],
  ['endpoint=https://s3.oss-cn-hangzhou-internal.aliyuncs.com', 'virtual'],
  ['endpoint=https://cos.ap-beijing.myqcloud.com', 'virtual'],
  ['endpoint=https://obs.cn-north-4.myhuaweicloud.com', 'virtual'],
  ['endpoint=https://tos-s3-cn-beijing.volces.com', 'virtual'],
  ['endpoint=https://oss-eu-central-1.aliyuncs.com&addressing=path', 'path'],
  ['endpoint=https://mine.oss-eu-central-1.aliyuncs.com', undefined],
  ['endpoint=https://s3.example.com', undefined],
  ['endpoint=https://s3.example.com&addressing=virtual', 'virtual'],
])('a backup destination with %s has the addressing %s', ([query, addressing]) => {
  const config = parseDestination(`s3://backups?${query}`);
  expect(config.kind === 's3' && config.addressing).toBe(addressing);
});

test.for<readonly [string, string]>([
  ['s3://backups?addressing=host', 'has an addressing that is neither path nor virtual'],
  ['s3://backups?addressing=virtual&endpoint=http://127.0.0.1:9000', 'an endpoint that is not an IP address'],
  ['s3://our.backups?addressing=virtual', 'needs a bucket without dots'],
  ['backups', 'is neither a path nor an S3 address'],
  ['https://example.com/backups', 'is neither a path nor an S3 address'],
  ['s3://key:secret@backups', 'must not contain credentials'],
  ['s3://Backups_1', 'has no valid bucket name'],
  ['s3://backups:9000', 'has no valid bucket name'],
  ['s3://backups/a b', 'has a prefix with characters other than'],
  ['s3://backups?acl=public', 'has a parameter other than region, endpoint and addressing'],
  ['s3://backups?endpoint=http://a:b@host', 'has an endpoint that is not an http or https URL'],
])('the backup destination %j is refused, and the error does not repeat it', ([text, message]) => {
  expect(() => parseDestination(text)).toThrow(message);
  expect(() => parseDestination(text)).not.toThrow(text);
});
