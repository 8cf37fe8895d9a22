import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { getNodes, isReady, kubectlFor, type Kubectl } from '../../e2e/harness/kubectl.ts';
import { note } from '../../e2e/harness/note.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { walkKills } from '../../e2e/harness/walk-kills.ts';
import { startOwnersEndpoint } from './owners-endpoint.ts';
import { startTestHosts } from './test-hosts.ts';

const installed = useInstallation('clone');

function deployment(name: string, image: string) {
  const labels = { app: name };
  const spec = { tolerations: [{ key: 'node-role.kubernetes.io/control-plane' }], containers: [{ name, image }] };
  return {
    apiVersion: 'apps/v1',
    kind: 'Deployment',
    metadata: { name },
    spec: { selector: { matchLabels: labels }, template: { metadata: { labels }, spec } },
  };
}

/** Returns a webhook that fails closed. Its Pod never answers, so a request succeeds only if the webhook is set aside for it. */
function webhook(name: string, group: string, resource: string) {
  return {
    name: `${name}.example.com`,
    admissionReviewVersions: ['v1'],
    sideEffects: 'None',
    timeoutSeconds: 1,
    clientConfig: { service: { namespace: 'default', name: 'policy' } },
    rules: [{ apiGroups: [group], apiVersions: ['*'], operations: ['*'], resources: [resource] }],
  };
}

const head = { apiVersion: 'admissionregistration.k8s.io/v1', metadata: { name: 'policy' } };
/** Lets the controllers keep their leases, and the test get a kubeconfig, while the webhook is in force. */
const matchConditions = [{ name: 'own', expression: '!(request.resource.resource in ["leases", "clusterrolebindings"])' }];
const configurations = [
  {
    ...head,
    kind: 'MutatingWebhookConfiguration',
    webhooks: [webhook('pods', '', 'pods'), webhook('custom', 'example.com', '*'), webhook('nodes', '', 'nodes')],
  },
  { ...head, kind: 'ValidatingWebhookConfiguration', webhooks: [{ ...webhook('all', '*', '*/*'), matchConditions }] },
];
const kinds = configurations.map(({ kind }) => kind).join(',');
const readWebhooks = (kubectl: Kubectl) => kubectl('get', kinds, '-o', 'jsonpath={.items[*].webhooks}');

test('a cluster on hosts with webhooks that fail closed is cloned to an endpoint of its own, and recovered', async () => {
  const installation = installed();
  const { run, succeed, home } = installation;
  const [prod, copy] = [installation.clusterName('prod'), installation.clusterName('copy')];
  const lent = await startTestHosts({ count: 2, label: 'clone' });
  onTestFinished(lent.remove);
  const ofProd = lent.hosts.slice(0, 1);
  const [first, second] = [
    await startOwnersEndpoint({ ...lent, hosts: ofProd }),
    await startOwnersEndpoint({ ...lent, hosts: lent.hosts.slice(1) }),
  ];
  for (const { close } of [first, second]) onTestFinished(close);
  const at = ({ host, port }: typeof first) => ['--control-plane-endpoint', `${host}:${port}`];
  const [keyFile, objects] = [join(home.root, 'key'), join(home.root, 'objects.json')];
  await writeFile(keyFile, lent.key.privateKey, { mode: 0o600 });
  const addHost = (index: number) =>
    succeed(['host', 'add', lent.hosts[index]?.address ?? '', '--user', lent.user, '--key-file', keyFile, '--trust-on-first-use']);
  await addHost(0);
  await succeed(['create', 'cluster', prod, '--infrastructure', 'ssh', '--worker-machine-count', '0', ...at(first)]);
  const kubectl = await kubectlFor(installation, prod);
  const apply = async (...items: readonly object[]): Promise<void> => {
    await writeFile(objects, JSON.stringify({ apiVersion: 'v1', kind: 'List', items }));
    await kubectl('apply', '-f', objects);
  };
  const image = await kubectl('-n', 'kube-system', 'get', 'deployment/coredns', '-o', 'jsonpath={.spec.template.spec.containers[0].image}');
  await apply(deployment('policy', image), deployment('ordinary', image));
  await kubectl('expose', 'deployment/policy', '--port=443');
  await kubectl('rollout', 'status', 'deployment', '--timeout=55s');
  await apply(...configurations);
  const before = await readWebhooks(kubectl);
  const backup = (await succeed(['backup', 'create', prod])).trim();
  await kubectl('delete', kinds, '--all');

  const clone = ['recover', `cluster/${copy}`, '--from', `cluster/${prod}`, '--backup', backup, '--allow-clone', '--yes', '-o', 'wide'];
  expect(await run(clone)).toMatchObject({ code: 2, stderr: expect.stringContaining('needs an endpoint of its own') });
  expect(await run([...clone, ...at(first)])).toMatchObject({ code: 2, stderr: expect.stringContaining('is the endpoint of') });
  expect(await run([...clone, ...at(second)])).toMatchObject({ code: 12, stderr: expect.stringContaining('1 Machine has no host') });
  await addHost(1);
  const alias = await startOwnersEndpoint(lent);
  onTestFinished(alias.close);
  expect(await run([...clone, ...at(alias)])).toMatchObject({ code: 12, stderr: expect.stringContaining('that leads only to') });

  const expectRecovered = async (cluster: string, command: readonly string[]): Promise<Kubectl> => {
    const { code, stdout, stderr } = await run([...command, '--timeout', '5m']);
    note(stdout + stderr);
    expect({ code, stderr }).toEqual({ code: 0, stderr: expect.stringContaining('admission webhooks that fail closed') });
    expect(stdout + stderr).not.toContain('has no ready Pod');
    const of = await kubectlFor(installation, cluster);
    expect((await getNodes(of)).map(isReady)).toEqual([true]);
    expect(await readWebhooks(of)).toBe(before);
    const pods = await of('get', 'pods', '--all-namespaces', '-o', 'name');
    for (const name of ['flannel', 'kube-proxy', 'coredns', 'etcd', 'policy']) expect(pods).toContain(`pod/${name}-`);
    await untilTrue('the webhook to be in force', () =>
      of('-n', 'kube-system', 'create', 'configmap', 'late', '--dry-run=server').then(
        () => false,
        (error: unknown) => String(error).includes('failed calling webhook'),
      ),
    );
    return of;
  };
  const kills = [{ type: 'putWebhooksBack', place: 'before', signal: 'SIGKILL', afterMs: 0 }] as const;
  const reached = await walkKills(installation, kills, async () => {
    const ofCopy = await expectRecovered(copy, [...clone, ...at(second)]);
    expect(await ofCopy('get', 'pods', '-l', 'app=ordinary', '-o', 'name')).toBe('');
    expect(await ofCopy('config', 'view')).toContain(`https://${second.host}:${second.port}`);
  });
  expect(reached).toHaveLength(1);
  expect((await getNodes(kubectl)).map(({ metadata }) => metadata.name)).toEqual([expect.stringContaining(prod)]);
  await succeed(['delete', 'cluster', copy, '--yes']);

  ofProd.push(...lent.hosts.slice(1));
  await expectRecovered(prod, ['recover', `cluster/${prod}`, '--backup', backup, '--yes', '-o', 'wide']);
}, 1_200_000);
