import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { readInside } from '../../e2e/harness/docker.ts';
import { followSuggestions, suggestionsOf, wordsOf } from '../../e2e/harness/suggestions.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getCluster } from '../../e2e/harness/views.ts';
import { startTestHosts, type TestHosts } from './test-hosts.ts';

/** Runs the commands that errors about hosts suggest. Each test continues where the one before it has ended. */

const installed = useInstallation('next-hosts');
let lent: TestHosts;
const keyFile = () => join(installed().home.root, 'owner-key');
beforeAll(async () => {
  lent = await startTestHosts({ count: 3, label: 'next' });
  await writeFile(keyFile(), lent.key.privateKey, { mode: 0o600 });
});
afterAll(() => lent.remove());

const succeed = (line: string) => installed().succeed(wordsOf(line));
const follow = (line: string) => followSuggestions(installed(), line);
const add = (index: number, name: string) =>
  `host add ${lent.hosts[index]?.address} --name ${name} --user ${lent.user} --key-file ${keyFile()}`;
const onFirstHost = (script: string) => readInside(lent.hosts[0]?.name ?? '', script);
/** Lets apt find its sources during a script: the test's hosts have no name server of their own. */
const withNameServer = (script: string) =>
  `own=$(cat /etc/resolv.conf); echo nameserver 127.0.0.11 >/etc/resolv.conf; apt-get update; ${script} && echo "$own" >/etc/resolv.conf`;

test('an unknown SSH host can be added with the fingerprint that the error suggests', async () => {
  const { stderr } = await installed().run(wordsOf(add(0, 'old')));
  const [, compare = ''] = /on the host itself: (.*)/.exec(stderr) ?? [];
  const [, fingerprint = ''] = /repeat the command with --fingerprint (\S+)/.exec(stderr) ?? [];
  expect(await onFirstHost(compare)).toContain(` ${fingerprint} `);
  await succeed(`${add(0, 'old')} --fingerprint ${fingerprint}`);
  expect(await follow('host check')).toEqual(['host check --all']);
});

test('an SSH host can be added under another name after the remove command that the error suggests', async () => {
  expect(await follow(`${add(0, 'a')} --trust-on-first-use`)).toEqual(['host remove old']);
  await succeed(`${add(0, 'a')} --trust-on-first-use`);
});

test('a reinstalled SSH host can be added again after the remove command that the error suggests', async () => {
  await onFirstHost('rm /etc/ssh/ssh_host_*; ssh-keygen -A; systemctl restart ssh');
  expect(suggestionsOf(await installed().run(wordsOf('host check a')))).toEqual(['host remove a']);
  expect(await follow(add(0, 'a'))).toEqual(['host remove a']);
  await succeed(`${add(0, 'a')} --trust-on-first-use`);
});

test("the command that the host check suggests removes another cluster's network from the host", async () => {
  await onFirstHost(`mkdir -p /etc/cni/net.d; echo '{"name":"old","plugins":[{"type":"calico"}]}' >/etc/cni/net.d/10-calico.conflist`);
  const commands = suggestionsOf(await installed().run(wordsOf('host check a')));
  expect(commands).toEqual(['host check a --clean']);
  await succeed(`${commands.join()} --yes`);
  await succeed('host check a');
});

test.each([
  { finding: 'does not resolve there', fault: 'hostname renamed', command: /echo '127.0.1.1 .*/ },
  { finding: 'it has no machine-id', fault: ': >/etc/machine-id', command: /sudo sh -c ".*"/ },
  { finding: 'without a password', fault: 'rm /etc/sudoers.d/lender', command: /echo '.*/ },
  { finding: 'it lacks sysctl', fault: 'dpkg --purge --force-depends procps', command: /sudo apt-get install .*/ },
])(
  'if slipway host check reports "$finding", running the suggested command on the host fixes the problem',
  async ({ finding, fault, command }) => {
    await onFirstHost(fault);
    const { stdout } = await installed().run(wordsOf('host check a'));
    const advice = stdout.slice(stdout.indexOf(finding));
    expect(advice).toMatch(command);
    await onFirstHost(withNameServer(`yes | { ${command.exec(advice)?.[0]}; }`));
    expect(await succeed('host check a')).not.toContain(finding);
  },
);

test('the command that host check suggests for a port in use shows the program that listens', async () => {
  await onFirstHost('systemd-run --unit=holder systemd-socket-activate --listen=10250 true');
  const { stdout } = await installed().run(wordsOf('host check a'));
  expect(await onFirstHost(/sudo ss .*/.exec(stdout)?.[0] ?? 'false')).toMatch(/:10250 .*systemd-socket/);
  await onFirstHost('systemctl stop holder');
  await succeed('host check a');
});

test('the errors for a cluster without a free host and for a host in use suggest commands that succeed', async () => {
  const cluster = installed().clusterName('next');
  const manifest = join(installed().home.root, 'cluster.yaml');
  await writeFile(manifest, await succeed(`generate cluster ${cluster} --infrastructure ssh --worker-machine-count 0`));
  await succeed(`apply -f ${manifest} --yes`);
  const commands = suggestionsOf(await installed().run(wordsOf(`scale machinedeployment/${cluster}-md-0 --replicas 1 --yes`)));
  expect(commands).toContain('host list');
  await succeed('host list');
  await succeed(`${add(1, 'b')} --trust-on-first-use`);
  await untilTrue('the scale to go on', async () => (await getCluster(installed(), cluster)).operation?.phase === 'Succeeded');

  for (const subject of ['node/nope', 'pod/shop/nope']) {
    expect(await follow(`autoscaler explain cluster/${cluster} ${subject}`)).toEqual([`autoscaler status cluster/${cluster}`]);
  }
  expect((await installed().run(wordsOf('host remove a'))).stderr).toContain("unless its address is the cluster's endpoint");
  await succeed(`${add(2, 'c')} --trust-on-first-use`);
  const [drain] = suggestionsOf(await installed().run(wordsOf('host remove b')));
  await succeed(`${drain} --yes`);
  await succeed('host remove b');
});
