import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { haproxyImage, nodeImage } from '../../../api/versions.mjs';
import { makeNewComputer } from './new-computer.ts';
import { allProjects } from './published.ts';

test('a user who is not root and has only Node.js and Docker gets a real cluster and the software for hosts through a proxy', async () => {
  await using computer = await makeNewComputer(allProjects);
  const { sh, home } = computer;

  const demo = await sh('npm run demo');
  expect(demo).toMatch(/Go \S+, from its release: done/);
  expect(demo).toMatch(/cluster DNS: Pod .*\n.*Pod-to-Pod traffic across machines/);
  expect(await sh(`docker inspect ${nodeImage()} ${haproxyImage}; docker history --no-trunc ${nodeImage()}`)).not.toContain('ada:');
  const inImage = (script: string) => sh(`docker run --rm --entrypoint sh ${nodeImage()} -c '${script}'`);
  expect(await inImage('stat -c %U:%a /etc /usr/bin/kubelet')).toBe('root:755\nroot:755\n');
  const besideCoreDns = '$(dirname /usr/lib/slipway/containerd/layers/*/coredns)';
  expect(await inImage(`head -n 1 ${besideCoreDns}/etc/ssl/certs/ca-certificates.crt`)).toContain('BEGIN CERTIFICATE');
  await sh('docker tag debian:bookworm-slim own.test/tool:1; npx slipway image load own.test/tool:1 --cluster demo');
  const kubectl = '~/.cache/slipway/kubectl/*/*/bin/kubectl --kubeconfig ~/.slipway/kubeconfig/demo';
  // Only Docker's resolver knows the names of Machines.
  const machine = await sh(`${kubectl} get nodes -o 'jsonpath={.items[0].metadata.name}'`);
  await sh(`${kubectl} run tool --image=own.test/tool:1 --restart=Never -- getent -s dns ahostsv4 ${machine}.`);
  await sh(`${kubectl} wait pod/tool --for='jsonpath={.status.phase}=Succeeded' --timeout=5m`);
  await sh('npx slipway backup create cluster/demo; npx slipway backup verify cluster/demo --restore');
  await sh('npx slipway delete cluster demo --yes');

  const cache = join(home, '.cache/slipway');
  const listBuilt = (): readonly string[] =>
    globSync('*/*/*/source', { cwd: cache })
      .filter((path) => readFileSync(join(cache, path), 'utf8') === 'build\n')
      .map((path) => path.replace(/\/.*/, ''))
      .toSorted();
  expect(listBuilt()).toEqual(['probe']);
  expect(await sh('npm run setup -- --only hosts')).toMatch(/software for hosts.*: done/);
  expect(listBuilt()).toEqual(['kube-network-policies', 'node-problem-detector', 'probe']);
});
