import { MockActivityEnvironment } from '@temporalio/testing';
import { expect, test } from 'vitest';
import { createEncryptionCheck } from '../../../activities/keys/check-encryption.ts';
import { aescbc, encryptionFile, identity, withOwnEncryption } from '../../encryption-fixture.ts';
import { acceptedCluster, allocation, desired, machinesIn } from '../../unit/domain/support/clusters.ts';

/** A control plane's EncryptionConfiguration: its rules, its text, or "none" for a control plane without the argument. */
type File = Parameters<typeof encryptionFile>[0] | string;

type Cluster = {
  /** Number of values in etcd by folder and provider, such as "/registry/secrets/ identity". An error stands for an etcd that is down. */
  readonly etcd?: Readonly<Record<string, number>> | Error;
  /** True if only the Machines have the current file, as in an adopted cluster. */
  readonly isAdopted?: true;
};

const [one, two] = [aescbc('one'), aescbc('two')];
const kms = (name: string, endpoint = 'unix:///kms.sock') => ({ kms: { apiVersion: 'v2', name, endpoint } });
const textOf = (file: File): string => (typeof file === 'string' ? file : encryptionFile(file));
const specOf = (file: File | undefined) =>
  (file === 'none' ? desired() : withOwnEncryption(desired(), file === undefined ? undefined : { ref: textOf(file) })).controlPlane;

async function check(before: File, after: File, { etcd = {}, isAdopted }: Cluster = {}): Promise<string> {
  const activity = createEncryptionCheck({
    now: Date.now,
    secrets: { resolveSecret: async (text) => text },
    box: { unseal: (text) => Buffer.from(text) },
    bootstrapper: { readEncryption: async (_target, path) => (isAdopted && path === '/etc/enc/enc.yaml' ? textOf(before) : '') },
    members: {
      async countEncrypted(_via, { folders, prefixes }) {
        if (etcd instanceof Error) throw etcd;
        return prefixes.map((prefix) => folders.reduce((sum, folder) => sum + (etcd[`${folder} ${prefix}`] ?? 0), 0));
      },
    },
  });
  const scope = { cluster: acceptedCluster().identity, allocation, machines: machinesIn({ 'cp-1': 'Running' }) };
  const change = { ...scope, before: specOf(isAdopted ? undefined : before), after: specOf(after) };
  const reasons: readonly string[] = await new MockActivityEnvironment().run(activity, change);
  return reasons.join('\n');
}

const underOne = { etcd: { '/registry/secrets/ aescbc:v1:one': 7 } };

test.for<[string, File, File, RegExp, Cluster?]>([
  [
    'the argument is removed',
    { secrets: [one, identity] },
    'none',
    /store secrets with aescbc:v1:one.*Keep it, and make identity the first/,
  ],
  ['a key gets another secret', { secrets: [one] }, { secrets: [aescbc('one', 'x')] }, /another secret under that name/],
  ['a key is replaced', { secrets: [one] }, { secrets: [two] }, /add aescbc:v1:two as the last provider/],
  ['a key moves to another provider', { secrets: [one] }, { secrets: [{ aesgcm: one.aescbc }] }, /with aescbc:v1:one/],
  ['a KMS plugin is renamed', { secrets: [kms('a')] }, { secrets: [kms('b')] }, /with kms:v2:a/],
  ['a resource is dropped', { secrets: [one], configmaps: [one] }, { secrets: [one] }, /^API servers store configmaps/],
  ['a wildcard is narrowed', { '*.*': [one] }, { '*.': [one] }, /^API servers store \*\.\* /],
  ['a resource is exempted from a wildcard', { '*.apps': [one] }, { 'deployments.apps': [identity], '*.apps': [one] }, /deployments.apps/],
  ['a resource is added without identity', { secrets: [one] }, { secrets: [one], pods: [one] }, /store pods with identity/],
  ['a new key writes at once', { secrets: [one] }, { secrets: [two, one] }, /aescbc:v1:two, which the running ones cannot read/],
  ['the Secrets were not rewritten', { secrets: [identity, one] }, 'none', /still has 7 of secrets stored with aescbc:v1:one/, underOne],
  ['identity is still needed', { secrets: [one, identity] }, { secrets: [one] }, /has 2 /, { etcd: { '/registry/secrets/ identity': 2 } }],
  [
    'a custom resource needs the key',
    { 'as.b.io': [identity, one] },
    'none',
    /has 1 /,
    { etcd: { '/registry/b.io/as/ aescbc:v1:one': 1 } },
  ],
  ['a wildcard needs the key', { '*.*': [two, one] }, { '*.*': [two] }, /has 3 /, { etcd: { '/registry/ aescbc:v1:one': 3 } }],
  ['etcd does not answer', { secrets: [identity, one] }, 'none', /cannot check.*cp-1: timed out/, { etcd: new Error('timed out') }],
  ['an adopted cluster gets another key', { secrets: [one] }, { secrets: [aescbc('one', 'x')] }, /another secret/, { isAdopted: true }],
  ['the new file is no YAML', { secrets: [one] }, `${encryptionFile({ secrets: [one] })}: ]`, /files: in its line \d+, /],
  ['a provider is misspelt', { secrets: [one] }, { secrets: [one, { aescbd: two.aescbc }] }, /is no EncryptionConfiguration/],
])('a change of own encryption is refused, without showing a key, if %s', async ([, before, after, reason, cluster]) => {
  const reasons = await check(before, after, cluster);
  expect(reasons).toMatch(reason);
  expect(reasons).not.toMatch(/[\w+/]{30}/);
});

const down = { etcd: new Error('etcd is not asked') };

test.for<[string, File, File, Cluster]>([
  ['encryption begins behind identity', 'none', { secrets: [identity, one] }, down],
  ['a key is added for reading', { secrets: [one] }, { secrets: [one, two] }, down],
  ['two keys swap', { secrets: [one, two] }, { secrets: [two, one] }, down],
  ['a KMS plugin gets another socket', { secrets: [kms('a')] }, { secrets: [kms('a', 'unix:///other.sock')] }, down],
  ['a resource is spelt with its empty group', { secrets: [one] }, { 'secrets.': [one] }, down],
  ['an adopted cluster gets its own file', { secrets: [one] }, { secrets: [one] }, { ...down, isAdopted: true }],
  ['a key that nothing needs is removed', { secrets: [one, two] }, { secrets: [one] }, underOne],
  ['only another resource needs the key', { secrets: [one], pods: [identity, one] }, { secrets: [one] }, underOne],
  ['the Secrets were rewritten', { secrets: [identity, one] }, 'none', { etcd: { '/registry/secrets/ identity': 7 } }],
])('a change of own encryption is accepted if %s', async ([, before, after, cluster]) => {
  expect(await check(before, after, cluster)).toBe('');
});
