import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { z } from 'zod';
import { docker, readInside } from '../../e2e/harness/docker.ts';
import { kubectlFor } from '../../e2e/harness/kubectl.ts';
import { note } from '../../e2e/harness/note.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { containers, createProvisioner, gateway, useContainerCloud } from './container-cloud.ts';

const installed = useInstallation('replace-lb');
useContainerCloud();
const seldom = { interval: 3000, timeout: 20 * 60_000 };
const hostList = z.object({ items: z.array(z.object({ name: z.string(), machine: z.string().nullable() })) });
/** Returns how often a machine has taken the endpoint's address. */
const countTakeOvers = (name: string) =>
  readInside(name, 'journalctl --unit slipway-keepalived --output cat | grep -c "Entering MASTER" || true');

test('a load balancer machine that is gone is replaced once the cluster is resumed, and the endpoint stays with its peer', async () => {
  const installation = installed();
  const { succeed, home } = installation;
  const cluster = installation.clusterName('lb');
  const address = (await gateway()).replace(/\d+$/, '200');
  const cloud = await createProvisioner(home.root);
  const [command, manifest, poolFile] = [join(home.root, 'with-endpoint'), join(home.root, 'lb.yaml'), join(home.root, 'pool.yaml')];
  const prepared = {
    apiVersion: 'provisioner.slipway.dev/v1alpha1',
    kind: 'PrepareAnswer',
    endpoint: { host: address, virtualAddress: address },
  };
  // A load balancer's machine keeps Docker's resolver, to install keepalived.
  const entrypoint = join(home.root, 'entrypoint');
  await writeFile(entrypoint, (await readFile(entrypoint, 'utf8')).replace(/^echo "nameserver/m, '[[ -n ${KEEP_DNS:-} ]] || $&'));
  const script = `#!/bin/bash
request=$(cat)
[[ $request != *PrepareRequest* ]] || exec echo '${JSON.stringify(prepared)}'
[[ $request != *'"role":"load-balancer"'* ]] || set -- "$@" --env=KEEP_DNS=1
TOKEN=canary-of-the-cloud exec '${cloud.command}' "$@" <<<"$request"`;
  await writeFile(command, script, { mode: 0o755 });
  const pool = (maxMachines: number) =>
    stringify({
      apiVersion: 'slipway.dev/v1alpha1',
      kind: 'SSHHostPool',
      metadata: { name: 'cloud' },
      spec: { provisioner: { ...cloud, command, env: [], idleTimeout: '0s', maxMachines } },
    });
  const documents = parseAllDocuments(
    await succeed(['generate', 'cluster', '--long', cluster, '--infrastructure', 'ssh', '--worker-machine-count', '0']),
  );
  for (const document of documents) {
    if (document.get('kind') === 'SSHMachineTemplate') document.setIn(['spec', 'template', 'spec'], document.createNode({ pool: 'cloud' }));
    if (document.get('kind') === 'SSHCluster') document.set('spec', document.createNode({ loadBalancer: { pool: 'cloud' } }));
  }
  await writeFile(manifest, [...documents.map(String), pool(10)].join('---\n'));
  await succeed(['apply', '-f', manifest, '--yes']);
  const kubectl = await kubectlFor(installation, cluster);
  const carriers = async () =>
    hostList
      .parse(JSON.parse(await succeed(['host', 'list', '-o', 'json'])))
      .items.flatMap(({ name, machine }) => (machine === null ? name : []));
  const holds = async (name: string) => (await readInside(name, `ip -4 -o address show to ${address}`)) !== '';
  const [first = '', second = ''] = await carriers();
  const [failed, peer] = (await holds(first)) ? [first, second] : [second, first];

  await succeed(['pause', 'cluster', cluster, '--reason', 'a test']);
  await docker.getContainer(failed).remove({ force: true, v: true });
  // A changed pool is listed at once.
  await writeFile(poolFile, pool(11));
  await succeed(['host', 'import', '-f', poolFile]);
  // Three health checks would have been enough to start a repair.
  await delay(90_000);
  expect(await containers()).toHaveLength(2);
  note('nothing is ordered while the cluster is paused');

  await succeed(['resume', 'cluster', cluster]);
  // Docker gives the new container the address of the removed one, as a cloud may.
  const listNew = async () => (await carriers()).filter((name) => name !== peer && name !== failed);
  await expect.poll(listNew, seldom).toHaveLength(1);
  const [next = ''] = await listNew();
  await expect.poll(() => readInside(next, 'grep -c control-plane /etc/slipway/haproxy.cfg').catch(() => '0'), seldom).not.toBe('0');
  await expect.poll(carriers, seldom).not.toContain(failed);
  expect([await containers(), await holds(peer), await holds(next)]).toEqual([expect.objectContaining({ length: 3 }), true, false]);
  expect([await countTakeOvers(peer), await countTakeOvers(next)]).toEqual(['1', '0']);

  await docker.getContainer(peer).kill();
  await expect.poll(() => kubectl('get', '--raw', '/readyz').catch(String), seldom).toBe('ok');
  await succeed(['delete', 'cluster', cluster, '--yes']);
  expect(await containers()).toEqual([]);
});
