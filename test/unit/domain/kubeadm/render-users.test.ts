import { execFileSync } from 'node:child_process';
import { expect, test } from 'vitest';
import type { BootstrapUser } from '../../../../api/desired-cluster.ts';
import { renderUsers } from '../../../../domain/kubeadm/render-users.ts';

const key = 'ssh-ed25519 AAAAC3NzaC1lZDI1NTE5AAAAIAECAwQFBgcICQoLDA0ODxAREhMUFRYXGBkaGxwdHh8g';
const everything: BootstrapUser = {
  name: 'admin',
  shell: '/bin/bash',
  groups: 'sudo,adm',
  sudo: 'ALL=(ALL) NOPASSWD:ALL',
  passwd: { ref: 'secret-1' },
  sshAuthorizedKeys: [`${key} admin@example`, `${key} second@example`],
  gecos: "An Admin's name",
  homeDir: '/srv/admin',
  primaryGroup: 'operators',
  lockPassword: false,
};
const hostile: BootstrapUser = { name: "o'brien", groups: '$(id)', sudo: '`id`', sshAuthorizedKeys: ["ssh-ed25519 AAAA it's; rm -rf /"] };

const login = { user: 'lender' };

// test/full/hosts/logins.test.ts runs the script on a host.
test('the script that sets users matches its golden file', async () => {
  const users = [everything, { name: 'plain', sshAuthorizedKeys: [] }, { name: 'retired', inactive: true as const, sshAuthorizedKeys: [] }];
  const script = renderUsers(users, ['$6$salt$hash'], { login, earlier: [{ name: 'former', sshAuthorizedKeys: [key] }] });
  await expect(`${script}\n`).toMatchFileSnapshot('../../../golden/kubeadm/users.sh');
});

test.each([[[everything]], [[hostile]], [[]]])(
  'the script has valid syntax for ordinary names, shell characters and no users (%#)',
  (users) => {
    const script = renderUsers(users, ["it's $HOME"], { login, earlier: users });
    expect(() => execFileSync('sh', ['-n'], { input: script, stdio: 'pipe' })).not.toThrow();
  },
);

test("a user's password is locked unless lockPassword is false, as in cloud-init", () => {
  const locks = [undefined, true, false].map((lockPassword) => {
    const user: BootstrapUser = { name: 'a', sshAuthorizedKeys: [], ...(lockPassword === undefined ? {} : { lockPassword }) };
    return renderUsers([user], ['$6$salt$hash'], { login }).includes('a password !$6$salt$hash');
  });
  expect(locks).toEqual([true, true, false]);
});
