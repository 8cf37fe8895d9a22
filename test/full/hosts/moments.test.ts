import { expect, onTestFinished, test } from 'vitest';
import { docker, readInside } from '../../e2e/harness/docker.ts';
import { kubectlFor } from '../../e2e/harness/kubectl.ts';
import { note } from '../../e2e/harness/note.ts';
import { until, untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { startHomeLab } from './home-lab.ts';

const installed = useInstallation('host-moments');

test("the README's cluster is recorded through a frozen host, and loses at most ten seconds with all its control planes", async () => {
  const installation = installed();
  const cluster = installation.clusterName('lab');
  const lab = await startHomeLab(installation.home.root, { count: 3, label: 'moments' });
  onTestFinished(lab[Symbol.asyncDispose]);
  await installation.succeed(lab.importHosts);
  const flags = ['--infrastructure', 'ssh', '--control-plane-machine-count', '3', '--virtual-address', lab.freeAddress(200)];
  const generated = await installation.succeed(['generate', 'cluster', cluster, ...flags]);
  await installation.succeed(await lab.write(generated, { 'BackupSchedule spec.paused': false }));
  const kubectl = await kubectlFor(installation, cluster);
  const describe = () => installation.succeed(['describe', 'cluster', cluster]);
  await untilTrue('changes to be recorded', async () => /would lose the last \ds/.test(await describe()), { timeoutMs: 180_000 });

  const findRelays = async (hosts = lab.hosts) => {
    const counts = await Promise.all(
      hosts.map(({ name }) => readInside(name, `pgrep -cf '^bash -c exec 3<>/dev/tcp/127.0.0.1/[2]379' || true`)),
    );
    return hosts.filter((_, index) => Number(counts[index]) > 0);
  };
  const watched = await until('the relay', async () => (await findRelays())[0], { timeoutMs: 60_000 });
  const others = lab.hosts.filter((host) => host !== watched);
  await docker.getContainer(watched.name).pause();
  await untilTrue('the relay on another host', async () => (await findRelays(others)).length > 0, { timeoutMs: 60_000 }).finally(() =>
    docker.getContainer(watched.name).unpause(),
  );

  await until('the API', () => kubectl('create', 'configmap', `clock`, '--from-literal=at=0', '--request-timeout=5s'));
  let acknowledged = 0;
  for (const endsAt = Date.now() + 15_000; Date.now() < endsAt;) {
    const at = Date.now();
    acknowledged = await kubectl('patch', 'configmap', 'clock', '-p', `{"data":{"at":"${at}"}}`).then(
      () => at,
      () => acknowledged,
    );
  }
  const destroy =
    'pkill -STOP -x kubelet; pkill -KILL -x etcd; rm -rf /var/lib/etcd/member; systemctl kill -s KILL kubelet; systemctl stop kubelet';
  await Promise.all(lab.hosts.map(({ name }) => readInside(name, destroy)));
  note((await installation.run(['backup', 'list', cluster])).stderr);
  const { code, stderr } = await installation.run(['recover', cluster, '--yes']);
  note(stderr);
  expect(code).toBe(0);
  const restored = Number(await kubectl('get', 'configmap', 'clock', '-o', 'jsonpath={.data.at}'));
  note(`lost ${acknowledged - restored} ms of writes`);
  expect([restored > 0, acknowledged - restored <= 10_000]).toEqual([true, true]);
});
