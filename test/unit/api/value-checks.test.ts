import { generateKeyPairSync } from 'node:crypto';
import { describe, expect, test } from 'vitest';
import { selectNodeLabels } from '../../../api/node-labels.ts';
import { parseDuration } from '../../../api/validation/durations.ts';
import { checkImageReference } from '../../../api/validation/images.ts';
import { checkNodeLabels, isLabelValue, isQualifiedName } from '../../../api/validation/labels.ts';
import { checkCertSAN } from '../../../api/validation/names.ts';
import { checkPublicKey } from '../../../api/validation/ssh-keys.ts';
import { findNearest } from '../../../api/validation/suggestions.ts';

describe('parseDuration', () => {
  test.for([
    ['parses', '0', 0],
    ['parses', '0s', 0],
    ['parses', '90s', 90_000],
    ['parses', '1h30m', 5_400_000],
    ['parses', '1.5m', 90_000],
    ['parses', '.5s', 500],
    ['parses', '1m0s', 60_000],
    ['parses', '250ms', 250],
    ['parses', '2us', 0.002],
    ['refuses', '', undefined],
    ['refuses', '5', undefined],
    ['refuses', 's', undefined],
    ['refuses', '-5s', undefined],
    ['refuses', '5 s', undefined],
    ['refuses', '5d', undefined],
    ['refuses', '5 parsecs', undefined],
    ['refuses', '1h30', undefined],
  ] as const)('parseDuration %s the duration %j', ([, text, expected]) => {
    expect(parseDuration(text)).toBe(expected);
  });
});

describe('checking the name of a container image', () => {
  test.for([
    'node',
    'slipway/node:v1.34.4',
    'localhost/node',
    'localhost:5000/a/b:c',
    'registry.example.com/a__b/c-d.e:T_1',
    `a@sha256:${'0'.repeat(64)}`,
    `a:b@sha256:${'0'.repeat(64)}`,
    'Registry.example.com:5000/a',
  ])('accepts the container image %s', (image) => {
    expect(checkImageReference(image)).toBeUndefined();
  });

  test.for(['', 'Node', 'a b', 'a:', 'a:b:c', '/a', 'a/', 'a//b', 'a@sha256:123', 'a@b@c', '-a', 'a:-b', 'x'.repeat(300)])(
    'refuses the container image %j',
    (image) => {
      expect(checkImageReference(image)).toBeDefined();
    },
  );
});

describe('labels', () => {
  test.for([
    ['accepts', 'a', true],
    ['accepts', 'example.com/a.b_c-D', true],
    ['accepts', 'a'.repeat(63), true],
    ['refuses', 'a'.repeat(64), false],
    ['accepts', `${'a'.repeat(64)}/a`, true],
    ['refuses', `${'a'.repeat(254)}/a`, false],
    ['refuses', 'Example.com/a', false],
    ['refuses', '/a', false],
    ['refuses', 'a/', false],
    ['refuses', 'a/b/c', false],
    ['refuses', '-a', false],
    ['refuses', '', false],
    ['refuses', 'ä', false],
  ] as const)('a manifest %s the label key %j', ([, key, isGood]) => {
    expect(isQualifiedName(key)).toBe(isGood);
  });

  test('label values may be empty', () => {
    expect(['', 'a', '1.2_3-b', 'a'.repeat(63)].every(isLabelValue)).toBe(true);
    expect(['-', 'a b', 'a'.repeat(64), 'ä', 'a\n'].some(isLabelValue)).toBe(false);
  });

  test.for([
    ['accepts', 'a=b', true],
    ['accepts', 'example.com/a=b,topology.kubernetes.io/zone=z', true],
    ['accepts', 'node.kubernetes.io/a=b,x.kubelet.kubernetes.io/c=d', true],
    ['accepts', 'a', true],
    ['refuses', 'kubernetes.io/anything=b', false],
    ['refuses', 'node-restriction.kubernetes.io/a=b', false],
    ['refuses', 'storage.k8s.io/a=b', false],
    ['accepts', 'a=b,', true],
    ['refuses', 'a=b, c=d', false],
    ['refuses', 'a=b c', false],
    ['accepts', '', true],
    ['refuses', 'a={{ ds.meta_data.uuid }}', false],
  ] as const)("a manifest %s %j as the kubelet's --node-labels", ([, list, isTaken]) => {
    expect(checkNodeLabels(list) === undefined).toBe(isTaken);
  });

  test("a Machine's labels reach its Node, except those of Kubernetes, Cluster API and Slipway", () => {
    const synced = {
      'node-role.kubernetes.io/worker': '',
      'node-restriction.kubernetes.io/a': '1',
      'team.node-restriction.kubernetes.io/a': '2',
      'node.cluster.x-k8s.io/pool': 'x',
      'a.node.cluster.x-k8s.io/pool': 'y',
      'example.com/a': 'b',
      a: 'b',
    };
    const others = {
      'kubernetes.io/hostname': 'b',
      'slipway.dev/a': 'b',
      'x.node-role.kubernetes.io/worker': '',
      'mynode.cluster.x-k8s.io/a': 'b',
    };
    expect(selectNodeLabels({ ...others, ...synced })).toEqual(synced);
  });
});

test.for([
  ['accepts', 'localhost', true],
  ['accepts', 'api.example.com', true],
  ['accepts', '*.example.com', true],
  ['accepts', '127.0.0.1', true],
  ['accepts', '0.0.0.0', true],
  ['accepts', '::1', true],
  ['accepts', '2001:db8::1', true],
  ['refuses', 'a.*.example.com', false],
  ['refuses', '*', false],
  ['refuses', 'Example.com', false],
  ['refuses', 'api_1', false],
  ['refuses', 'api:6443', false],
  ['refuses', '', false],
] as const)('a manifest %s %j as an entry of certSANs', ([, name, isGood]) => {
  expect(checkCertSAN(name) === undefined).toBe(isGood);
});

/** Encodes a field of SSH's wire format: its length in four bytes, then its bytes. */
const sshField = (bytes: Uint8Array): Buffer => {
  const length = Buffer.alloc(4);
  length.writeUInt32BE(bytes.length);
  return Buffer.concat([length, bytes]);
};

const sshLine = (type: string, ...fields: readonly Uint8Array[]): string =>
  `${type} ${Buffer.concat([Buffer.from(type), ...fields].map(sshField)).toString('base64')} me@example`;

describe('SSH public keys', () => {
  const rsa = (bits: number): string => {
    const { n = '', e = '' } = generateKeyPairSync('rsa', { modulusLength: bits }).publicKey.export({ format: 'jwk' });
    return sshLine('ssh-rsa', Buffer.from(e, 'base64url'), Buffer.concat([Buffer.of(0), Buffer.from(n, 'base64url')]));
  };
  const ed25519 = sshLine('ssh-ed25519', Buffer.alloc(32, 7));

  test('accepts SSH public keys of the usual types, with and without a comment', () => {
    const ecdsa = sshLine('ecdsa-sha2-nistp256', Buffer.from('nistp256'), Buffer.alloc(65, 4));
    for (const key of [ed25519, ed25519.replace(' me@example', ''), rsa(2048), ecdsa]) expect(checkPublicKey(key)).toBeUndefined();
  });

  test.for([
    ['a weak RSA key', rsa(1024)],
    ['a private key', '-----BEGIN OPENSSH PRIVATE KEY-----\nb3BlbnNzaC1rZXk='],
    ['a key that is cut off', ed25519.slice(0, 50)],
    ['a key of another type than it says', ed25519.replace('ssh-ed25519', 'ssh-rsa')],
    ['two keys', `${ed25519}\n${ed25519}`],
    ['a DSA key', sshLine('ssh-dss', Buffer.alloc(128, 1))],
    ['a key that is not base64', 'ssh-ed25519 !!!! me@example'],
    ['nothing', ''],
  ])('refuses as SSH public key: %s', ([, key = '']) => {
    const wrong = checkPublicKey(key);
    expect(wrong).toBeDefined();
    expect(JSON.stringify(wrong)).not.toContain('b3BlbnNzaC1rZXk');
  });
});

test.for([
  ['"replicas"', 'replica', 'replicas'],
  ['"replicas"', 'Replicas', 'replicas'],
  ['"version"', 'verison', 'version'],
  ['nothing', 'kubeadmConfig', undefined],
  ['nothing', 'x', undefined],
  ['nothing', 'completelyDifferent', undefined],
  ['nothing', 'y'.repeat(100), undefined],
] as const)('the spelling help suggests %s for the unknown field %j', ([, word, nearest]) => {
  expect(findNearest(word, ['version', 'replicas', 'template', 'kubeadmConfigSpec'])).toBe(nearest);
});
