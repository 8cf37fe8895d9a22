import { execFile, spawn } from 'node:child_process';
import { existsSync } from 'node:fs';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { promisify } from 'node:util';
import { expect, onTestFinished, test } from 'vitest';
import { stringify } from 'yaml';
import { createSshKey } from '../../../activities/pki/ssh-keys.ts';
import { newestRelease, releaseBefore } from '../../../api/kubernetes-releases.mjs';
import { chartProxy, startChartRepository } from '../../chart-repository.ts';
import { collectSources } from '../../e2e/harness/collect-sources.ts';
import { docker, readInside } from '../../e2e/harness/docker.ts';
import { findFreePorts } from '../../e2e/harness/free-ports.ts';
import { getNodes, isReady, kubectlFor } from '../../e2e/harness/kubectl.ts';
import { note } from '../../e2e/harness/note.ts';
import { needle, pemLines, search } from '../../e2e/harness/secret-search.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { login, registries, runBox, startCompany } from './company.ts';
import { useOnly } from './package-repository.ts';
import { startTestHosts } from './test-hosts.ts';

const installed = useInstallation('jump-host');

/** Longer than three health checks, each of which waits for its timeouts. Two that agree would start a remediation. */
const outageMs = 100_000;

const hostKeyOf = (name: string) => readInside(name, 'cat /etc/ssh/ssh_host_ed25519_key.pub');
const secret = (name: string, key: string) => ({
  apiVersion: 'v1',
  kind: 'Secret',
  metadata: { name },
  stringData: { 'ssh-privatekey': key },
});

test(
  'a cluster behind a jump host and a proxy is created, backed up, upgraded and repaired, and is left alone while the jump host is away',
  { timeout: 40 * 60_000 },
  async () => {
    const installation = installed();
    const cluster = installation.clusterName('jump');
    const inHome = (name: string): string => join(installation.home.root, name);
    const lent = await startTestHosts({ count: 3, label: 'jump' });
    onTestFinished(lent.remove);
    const repository = await startChartRepository([{ version: '1.0.0' }]);
    onTestFinished(repository.stop);
    const company = await startCompany(lent.network, ['curl', 'libcurl4']);
    onTestFinished(company.repository.remove);
    const [gate = { name: '', address: '' }, ...hosts] = lent.hosts;

    // The jump host's user has a key of its own and no shell. The hosts drop all TCP from this machine, which is their gateway.
    const jumpKey = createSshKey('hop');
    await readInside(
      gate.name,
      `useradd -m -p '*' -s /usr/sbin/nologin hop; mkdir ~hop/.ssh; echo '${jumpKey.publicKey}' >~hop/.ssh/authorized_keys`,
    );
    const closeDirectWay = `iptables -N DIRECT; iptables -A DIRECT -j DROP
iptables -I INPUT -p tcp --syn -s "$(ip -4 route show default | cut -d' ' -f3)" -j DIRECT`;
    for (const { name } of hosts) {
      await readInside(name, `${closeDirectWay}\n${useOnly(company.repository)}\napt-get purge --yes curl; apt-get clean`);
    }
    const countDirect = () =>
      Promise.all(hosts.map(async ({ name }) => Number.parseInt(await readInside(name, 'iptables -nvxL DIRECT | tail -1'), 10)));

    const spec = {
      user: lent.user,
      sshKeySecretRef: { name: 'hosts' },
      jumpHost: { address: gate.address, user: 'hop', hostKey: await hostKeyOf(gate.name), sshKeySecretRef: { name: 'jump' } },
      livenessProbes: [{ tcpSocket: { port: 22 } }],
      power: { on: ['touch', inHome('switched')], off: ['touch', inHome('switched')], status: ['cat', inHome('power')] },
      hosts: await Promise.all(hosts.map(async ({ name, address }) => ({ name, address, hostKey: await hostKeyOf(name) }))),
    };
    const documents = [
      { apiVersion: 'slipway.dev/v1alpha1', kind: 'SSHHostPool', metadata: { name: 'default' }, spec },
      secret('hosts', lent.key.privateKey),
      secret('jump', jumpKey.privateKey),
      chartProxy('web', { repoURL: repository.url, version: '1.0.0', namespace: 'web', valuesTemplate: 'replicas: 0' }),
      ...(await company.describeEgress(cluster, company.address)),
    ];
    const apply = async (version: string): Promise<void> => {
      const flags = ['--infrastructure', 'ssh', '--worker-machine-count', '1', '--kubernetes-version', version];
      const generated = await installation.succeed(['generate', 'cluster', '--long', cluster, ...flags]);
      const stdin = [generated, ...documents.map((each) => stringify(each))].join('---\n');
      await installation.succeed(['apply', '-f', '-', '--yes'], { stdin });
      note(`${version} is applied`);
    };
    await writeFile(inHome('power'), 'on');
    await apply(releaseBefore);

    // A person reaches the API server as `get kubeconfig` says, and a Machine with the jump host's key in their SSH agent.
    const kubectl = await kubectlFor(installation, cluster);
    expect(installation.transcript.at(-1)?.stderr).toContain(`ssh -fN -D 1080 hop@${gate.address}\n`);
    const env = { ...installation.env, SSH_AUTH_SOCK: inHome('agent') };
    const runUntilEnd = (program: string, ...args: readonly string[]): void => {
      const child = spawn(program, args, { env, stdio: 'ignore' });
      onTestFinished(() => void child.kill());
    };
    runUntilEnd('ssh-agent', '-D', '-a', env.SSH_AUTH_SOCK);
    await writeFile(inHome('jump-key'), jumpKey.privateKey, { mode: 0o600 });
    await untilTrue('the SSH agent', () => existsSync(env.SSH_AUTH_SOCK));
    await promisify(execFile)('ssh-add', [inHome('jump-key')], { env });
    const [port] = await findFreePorts(1);
    await writeFile(inHome('known'), `${gate.address} ${spec.jumpHost.hostKey}\n`);
    runUntilEnd('ssh', '-N', '-D', String(port), '-F', '/dev/null', '-o', `UserKnownHostsFile=${inHome('known')}`, `hop@${gate.address}`);
    await kubectl('config', 'set-cluster', `slipway-${cluster}`, '--proxy-url', `socks5://localhost:${port}`);
    const untilReady = (version: string) =>
      untilTrue(
        `two Nodes with ${version}`,
        async () =>
          (await getNodes(kubectl)).filter((node) => isReady(node) && node.status.nodeInfo.kubeletVersion === version).length === 2,
        { everyMs: 2_000 },
      );
    await untilReady(releaseBefore);
    expect(await kubectl('-n', 'web', 'get', 'secret', '-l', 'owner=helm', '-o', 'name')).toContain('sh.helm.release.v1');
    const machines = await getMachines(installation, cluster);
    const worker = machines[1]?.name ?? '';
    expect(await installation.succeed(['ssh', worker, '--', 'whoami'], { env })).toBe(`${lent.user}\n`);

    await installation.succeed(['backup', 'create', cluster]);
    await installation.succeed(['backup', 'verify', cluster]);

    // The jump host freezes. A host that were only silent would now count as stopped, because its power status says "off".
    expect(await installation.succeed(['describe', 'cluster', cluster])).not.toContain('not trusted');
    const history = await installation.succeed(['get', 'operations', '-o', 'name']);
    await docker.getContainer(gate.name).pause();
    await writeFile(inHome('power'), 'off');
    await delay(outageMs);
    await untilTrue('the hosts to be unknown', async () => (await installation.succeed(['host', 'list'])).includes(`${worker} (unknown)`), {
      everyMs: 3_000,
    });
    const described = (await installation.run(['describe', 'cluster', cluster])).stdout;
    note(described);
    expect(described).toContain(`jump host hop@${gate.address} does not answer`);
    await writeFile(inHome('power'), 'on');
    await docker.getContainer(gate.name).unpause();
    expect(await installation.succeed(['get', 'operations', '-o', 'name'])).toBe(history);
    expect(existsSync(inHome('switched'))).toBe(false);
    expect(await getMachines(installation, cluster)).toEqual(machines);

    await apply(newestRelease);
    await untilReady(newestRelease);

    await kubectl('delete', 'node', worker);
    await untilTrue(
      'a new worker',
      async () =>
        (await getMachines(installation, cluster)).filter(({ name, phase }) => name !== worker && phase === 'Running').length === 2,
      { everyMs: 3_000 },
    );
    await untilReady(newestRelease);
    note('the worker is replaced');
    for (const { name } of await getMachines(installation, cluster)) {
      expect(await runBox(kubectl, registries.own, name)).toBe('Running');
    }

    expect(await countDirect()).toEqual([0, 0]);
    await expect(promisify(execFile)('ssh-keyscan', ['-T', '1', hosts[0]?.address ?? ''])).rejects.toThrow('ssh-keyscan');
    expect((await countDirect())[0]).toBeGreaterThan(0);
    const ofKey = pemLines(jumpKey.privateKey)
      .slice(3, 5)
      .map((line) => needle("the jump host's key", line));
    const needles = [
      ...ofKey,
      ...[login.password, encodeURIComponent(login.password).slice(0, 12)].map((text) => needle('the password', text)),
    ];
    expect(search(await collectSources(installation), needles)).toEqual([]);
  },
);
