import { afterAll, beforeAll, expect, test } from 'vitest';
import { createSshKey } from '../../../activities/pki/ssh-keys.ts';
import type { BootstrapUser } from '../../../api/desired-cluster.ts';
import { keysOnlyScript, revokeCloudKeysScript } from '../../../domain/hosts/cloud-login-scripts.ts';
import { quote } from '../../../domain/kubeadm/quote.ts';
import { renderUsers } from '../../../domain/kubeadm/render-users.ts';
import { readInside } from '../../e2e/harness/docker.ts';
import { logsIn } from './stranger.ts';
import { startTestHosts, type TestHosts } from './test-hosts.ts';

const [first, second, own] = [createSshKey("Ann's $(laptop)"), createSshKey('second'), createSshKey('own')];
const password = 'a password of this test';
let lent: TestHosts;
let hash: string;

const onHost = (script: string) => readInside(lent.hosts[0]?.name ?? '', script);
const admits = (user: string, ...secrets: readonly Parameters<typeof logsIn>[2][]) =>
  Promise.all(secrets.map((secret) => logsIn(lent.hosts[0]?.address ?? '', user, secret)));
const maySudo = async (user: string) => (await onHost(`runuser -u ${user} -- sudo -n echo yes 2>/dev/null || true`)) === 'yes';
const addKey = (user: string, { publicKey }: typeof own) =>
  onHost(`runuser -u ${user} -- sh -c 'mkdir -p ~${user}/.ssh; echo "$0" >>~${user}/.ssh/authorized_keys' ${quote(publicKey)}`);

function setUsers(users: readonly BootstrapUser[], earlier: readonly BootstrapUser[] = []): Promise<string> {
  const login = { user: lent.user, key: lent.key.publicKey.split(' ')[1] ?? '' };
  const hashes = users.map(({ passwd }) => passwd && hash);
  return onHost(`sh -c ${quote(renderUsers(users, hashes, { login, earlier }))}`);
}

const sudo = 'ALL=(ALL) NOPASSWD:ALL';
const everything = { groups: 'adm, dev', sudo, passwd: { ref: 'hash' }, lockPassword: false };
const ann: BootstrapUser = {
  name: 'ann.lee',
  ...everything,
  primaryGroup: 'staff',
  sshAuthorizedKeys: [first.publicKey, second.publicKey],
};

beforeAll(async () => {
  lent = await startTestHosts({ count: 1, label: 'logins' });
  hash = await onHost(`openssl passwd -6 '${password}'`);
  await onHost(`useradd -m -G adm owner; mkdir /etc/sudoers.d -p; echo 'owner ${sudo}' >/etc/sudoers.d/owner`);
  await addKey('owner', own);
  await onHost('sleep 1.1; mkdir /var/lib/slipway');
});
afterAll(() => lent.remove());

test("the grants of 0.4.0 are found and taken back, and an owner's account keeps what it had", async () => {
  const user = (name: string): BootstrapUser => ({
    name,
    ...everything,
    groups: 'adm',
    sshAuthorizedKeys: [own.publicKey, first.publicKey],
  });
  for (const name of ['old', 'older']) {
    await onHost(`useradd -m -G adm -p ${quote(hash)} ${name}; echo '${name} ${sudo}' >/etc/sudoers.d/slipway-${name}`);
    await addKey(name, first);
  }
  await addKey('owner', first);
  expect(await admits('old', first, { password })).toEqual([true, true]);
  // No stored manifest names the user "older".
  await setUsers([], [user('old'), user('owner')]);
  expect([await admits('old', first, { password }), await admits('older', first), await admits('owner', first, own)]).toEqual([
    [false, false],
    [false],
    [false, true],
  ]);
  expect(await onHost('id -Gn old; id -Gn owner; ls /etc/sudoers.d | grep -c slipway || true')).toBe('old\nowner adm\n0');
});

test('a user who stays loses the key, sudo rule, group and password that leave the manifest', async () => {
  await setUsers([ann]);
  await addKey(ann.name, own);
  await onHost(`gpasswd -a ${ann.name} video`);
  expect([await admits(ann.name, first, second, { password }), await maySudo(ann.name)]).toEqual([[true, true, true], true]);
  await setUsers([{ name: ann.name, groups: 'dev', sshAuthorizedKeys: [second.publicKey] }]);
  expect([await admits(ann.name, first, second, own, { password }), await maySudo(ann.name)]).toEqual([[false, true, true, false], false]);
  expect(await onHost(`id -Gn ${ann.name}`)).toBe('ann.lee video dev');
});

test.for([[[]], [[{ ...ann, inactive: true as const }]]])('a user who leaves or is inactive keeps only files: %#', async ([users = []]) => {
  await setUsers([ann]);
  await addKey(ann.name, own);
  await onHost(`echo kept >~${ann.name}/notes; chmod 0 ~${ann.name}/.ssh`);
  await setUsers(users);
  expect([await admits(ann.name, first, second, own, { password }), await maySudo(ann.name)]).toEqual([
    [false, false, false, false],
    false,
  ]);
  expect(await onHost(`cat ~${ann.name}/notes; id -Gn ${ann.name}`)).toBe('kept\nann.lee video');
  await setUsers([ann]);
  expect(await admits(ann.name, first, own)).toEqual([true, false]);
});

test("an owner's account gets its password back, and keeps a key that it had before the manifest named it", async () => {
  await onHost("echo 'owner:former password' | chpasswd");
  await setUsers([{ name: 'owner', ...everything, sshAuthorizedKeys: [own.publicKey, second.publicKey] }]);
  expect(await admits('owner', second, { password })).toEqual([true, true]);
  await setUsers([]);
  expect(await admits('owner', own, second, { password }, { password: 'former password' })).toEqual([true, false, false, true]);
});

test("no manifest takes the key or the sudo of Slipway's own login", async () => {
  const login = { name: lent.user, sshAuthorizedKeys: [lent.key.publicKey, first.publicKey] };
  await setUsers([{ ...login, sudo: 'ALL=(ALL) ALL' }]);
  expect(await maySudo(lent.user)).toBe(true);
  await onHost(`: >~${lent.user}/.ssh/authorized_keys`);
  await setUsers([{ ...login, sudo }]);
  await onHost(`rm /etc/sudoers.d/${lent.user}`);
  await setUsers([]);
  expect([await admits(lent.user, lent.key, first), await maySudo(lent.user)]).toEqual([[true, false], true]);
});

test("a cloud's key pair is removed, unless the manifest's users grant it", async () => {
  await onHost(
    `printf '#!/bin/sh\\necho %s\\n' ${quote(quote(JSON.stringify([second.publicKey])))} | install /dev/stdin /usr/bin/cloud-init`,
  );
  await Promise.all([addKey('owner', second), setUsers([ann])]);
  await onHost(revokeCloudKeysScript);
  expect([await admits('owner', second, own), await admits(ann.name, second)]).toEqual([[false, true], [true]]);
});

test("a cloud's machine takes only keys, even if its image allows passwords", async () => {
  const lax = 'PasswordAuthentication yes\\nKbdInteractiveAuthentication yes\\n';
  await onHost(`printf '${lax}' >/etc/ssh/sshd_config.d/00-image.conf; printf 'Match all\\n${lax}' >>/etc/ssh/sshd_config`);
  await onHost('systemctl restart ssh');
  expect(await admits(ann.name, { password })).toEqual([true]);
  await onHost(`(${keysOnlyScript}) && (${keysOnlyScript})`);
  await expect.poll(() => admits(ann.name, first, { password })).toEqual([true, false]);
  expect(await onHost('grep -c ^AuthenticationMethods /etc/ssh/sshd_config')).toBe('1');
});
