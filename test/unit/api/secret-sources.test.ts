import { gzipSync } from 'node:zlib';
import { describe, expect, test } from 'vitest';
import { collectSecrets, mapSecrets } from '../../../api/secrets/map-secrets.ts';
import { parseGood, problemsOf } from './support/parse-good.ts';
import { secret, writeWith } from './support/provided-documents.ts';
import { readExample } from './support/edit-manifest.ts';
import { set, type Fields, type Setting } from './support/small-manifest.ts';

const from = (key: string) => ({ secret: { name: 'mine', key } });
const file = (rest: object) => set('KubeadmControlPlane', 'spec.kubeadmConfigSpec.files', [{ path: '/etc/a', ...rest }]);
const user = (rest: object) => set('KubeadmConfigTemplate', 'spec.template.spec.users', [{ name: 'ann', lockPassword: false, ...rest }]);
const base64 = (content: string | Uint8Array): string => Buffer.from(content).toString('base64');
const bytes = new Uint8Array([0x7f, 0x45, 0x4c, 0x46, 0xff, 0xfe]);

describe('an entry of "files" in a kubeadm configuration', () => {
  test.for<readonly [title: string, data: Fields, encoding?: string]>([
    ["takes its content from a Secret's stringData", { stringData: { k: 'text' } }],
    ["takes its content from a Secret's data", { data: { k: base64('text') } }],
    ["takes compressed content from a Secret's data", { data: { k: base64(gzipSync('text')) } }, 'gzip'],
    ['takes content that is base64-encoded twice', { data: { k: base64(base64('text')) } }, 'base64'],
  ])('a file in a kubeadm configuration %s', ([, data, encoding]) => {
    const { cluster } = parseGood(writeWith([secret('mine', data)], file({ contentFrom: from('k'), encoding })));
    expect(cluster.controlPlane.bootstrap.files).toMatchObject([{ content: { plain: 'text' } }]);
  });

  test('a file in a kubeadm configuration takes binary content', () => {
    const { cluster } = parseGood(writeWith([secret('mine', { data: { k: base64(bytes) } })], file({ contentFrom: from('k') })));
    expect(cluster.controlPlane.bootstrap.files).toMatchObject([{ content: { plain: base64(bytes) }, binary: true }]);
  });

  test.for<readonly [string, object]>([
    ['gzip+base64', { encoding: 'gzip+base64', content: base64(gzipSync('text')) }],
    ['base64 over several lines', { encoding: 'base64', content: 'dGV4\ndA==\n' }],
  ])('a file in a kubeadm configuration is decoded from %s', ([, content]) => {
    expect(parseGood(writeWith([], file(content))).cluster.controlPlane.bootstrap.files).toMatchObject([{ content: { plain: 'text' } }]);
  });
});

test("reads a user's password from a Secret, without the line end after it", () => {
  const { cluster } = parseGood(writeWith([secret('mine', { stringData: { ann: '$6$salt$hash\n' } })], user({ passwdFrom: from('ann') })));
  expect(cluster.machineDeployments[0]?.bootstrap.users).toEqual([
    { name: 'ann', lockPassword: false, passwd: { plain: '$6$salt$hash' }, sshAuthorizedKeys: [] },
  ]);
});

describe('secret sources that are refused', () => {
  const mine = secret('mine', { stringData: { k: 'canary' } });
  test.for<readonly [string, readonly Fields[], Setting, RegExp]>([
    ['a missing Secret', [], file({ contentFrom: from('k') }), /contentFrom\.secret\.name: Not found: .*there is no Secret of this name/],
    [
      'a key that the Secret does not have',
      [mine],
      file({ contentFrom: from('x') }),
      /contentFrom\.secret\.key: Not found: .*the Secret mine has no such key; use "k"/,
    ],
    [
      'content that does not have its declared encoding',
      [mine],
      file({ contentFrom: from('k'), encoding: 'gzip' }),
      /the value of the Secret mine is not encoded as gzip/,
    ],
    [
      'a password that is not hashed',
      [mine],
      user({ passwdFrom: from('k') }),
      /passwdFrom\.secret\.key: .*the value of the Secret mine is not a hashed password/,
    ],
    [
      'both content and contentFrom',
      [mine],
      file({ contentFrom: from('k'), content: 'x' }),
      /contentFrom: Forbidden: .*content is set as well/,
    ],
    [
      'both passwd and passwdFrom',
      [mine],
      user({ passwdFrom: from('k'), passwd: '$6$salt$hash' }),
      /passwdFrom: Forbidden: .*passwd is set as well/,
    ],
    ['a source without a key', [mine], file({ contentFrom: { secret: { name: 'mine' } } }), /contentFrom\.secret\.key: Required value/],
    [
      'content that would fill the memory when unpacked',
      [],
      file({ encoding: 'gzip+base64', content: base64(gzipSync(Buffer.alloc(6 * 1024 * 1024))) }),
      /is not encoded as gzip\+base64/,
    ],
  ])("a manifest's secret source is refused for %s", ([, documents, setting, expected]) => {
    const problems = problemsOf(writeWith(documents, setting));
    expect(problems).toContainEqual(expect.stringMatching(expected));
    expect(problems.join('\n')).not.toContain('canary');
  });
});

test("converting the secrets of a cluster's specification changes nothing but secrets", () => {
  const { cluster } = parseGood(readExample('every-option.yaml'));
  expect(collectSecrets(cluster).length).toBeGreaterThan(6);
  expect(mapSecrets(cluster, (value) => value)).toEqual(cluster);
});
