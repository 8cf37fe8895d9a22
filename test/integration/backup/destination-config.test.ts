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

test.for<readonly [string, string]>([
  ['backups', 'is neither a path nor an S3 address'],
  ['https://example.com/backups', 'is neither a path nor an S3 address'],
  ['s3://key:secret@backups', 'must not contain credentials'],
  ['s3://Backups_1', 'has no valid bucket name'],
  ['s3://backups:9000', 'has no valid bucket name'],
  ['s3://backups/a b', 'has a prefix with characters other than'],
  ['s3://backups?acl=public', 'has a parameter that is neither region nor endpoint'],
  ['s3://backups?endpoint=http://a:b@host', 'has an endpoint that is not an http or https URL'],
])('the backup destination %j is refused, and the error does not repeat it', ([text, message]) => {
  expect(() => parseDestination(text)).toThrow(message);
  expect(() => parseDestination(text)).not.toThrow(text);
});
