import { randomBytes } from 'node:crypto';
import { readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll } from 'vitest';
import { createEngineLimits } from '../../../activities/docker/engine-limits.ts';
import { versions } from '../../../api/versions.mjs';
import { docker } from '../../e2e/harness/docker.ts';
import { describeOwner, ownerLabel } from '../../e2e/harness/owner.ts';
import { createNetwork } from './test-hosts.ts';

const network = `provisioner-${randomBytes(3).toString('hex')}`;
export const image = `slipway/base:${versions.debian}`;

/** Returns the names of the machines that the provisioner has made. */
export const containers = async (): Promise<readonly string[]> =>
  (await docker.listContainers({ all: true, filters: { label: [`test-cloud=${network}`] } })).map(({ Names }) => Names[0]?.slice(1) ?? '');

/** Returns the address at which the provisioner's machines reach the test. */
export const gateway = async (): Promise<string> => (await docker.getNetwork(network).inspect()).IPAM?.Config?.[0]?.Gateway ?? '127.0.0.1';

/** Gives the provisioner a Docker network for the tests of a file, and removes it with its containers afterwards. */
export function useContainerCloud(): void {
  beforeAll(async () => void (await createNetwork({ Name: network, Labels: { [ownerLabel]: describeOwner() } })));
  afterAll(async () => {
    await Promise.all((await containers()).map((name) => docker.getContainer(name).remove({ force: true, v: true })));
    await docker.getNetwork(network).remove();
  });
}

/** Wraps examples/provisioners/containers.sh so that it records every CreateRequest and refuses one that contains "scarce". */
export async function createProvisioner(folder: string) {
  const limits = await createEngineLimits(docker)({ image, labels: {}, signal: AbortSignal.timeout(60_000) });
  const boot = await readFile(new URL('host-entrypoint.sh', import.meta.url), 'utf8');
  const [entrypoint, command] = [join(folder, 'entrypoint'), join(folder, 'cloud')];
  await writeFile(entrypoint, boot.replace('rm -f /etc/ssh/ssh_host_*', ''), { mode: 0o755 });
  const example = fileURLToPath(new URL('../../../examples/provisioners/containers.sh', import.meta.url));
  const refusal = { apiVersion: 'provisioner.slipway.dev/v1alpha1', kind: 'Refusal', reason: 'QuotaExceeded', message: '8 of 8 GPUs' };
  const script = `#!/bin/bash
request=$(cat)
[[ $TOKEN = canary-of-the-cloud ]] || exit 9
[[ $request != *CreateRequest* ]] || echo "$request" >>'${folder}/requests'
[[ $request != *CreateRequest*scarce* ]] || exec echo '${JSON.stringify(refusal)}'
exec '${example}' "$@" <<<"$request"`;
  await writeFile(command, script, { mode: 0o755 });
  const options = [
    ['network', network],
    ['label', `test-cloud=${network}`, `${ownerLabel}=${describeOwner()}`],
    ['cap-add', 'ALL'],
    ['cap-drop', ...limits.missingCapabilities],
    ['security-opt', 'seccomp=unconfined', 'apparmor=unconfined', 'label=disable', 'systempaths=unconfined'],
    ['cgroupns', 'private'],
    ['device-cgroup-rule', 'a *:* rwm'],
    ['device', ...(limits.kernelLog ? ['/dev/kmsg'] : [])],
    ['tmpfs', '/run', '/tmp'],
    ['volume', '/var', `${entrypoint}:/entrypoint:ro`, ...(limits.kernelModules ? ['/lib/modules:/lib/modules:ro'] : [])],
    ['env', 'container=docker', 'OWNER_KEY='],
    ['entrypoint', '/entrypoint'],
  ];
  return {
    command,
    args: options.flatMap(([name, ...values]) => values.map((value) => `--${name}=${value}`)),
    env: [{ name: 'TOKEN', valueFrom: { secretKeyRef: { name: 'cloud', key: 'token' } } }],
    parameters: { image, cpu: 2, memory: '4Gi', zone: 'north', labels: { disk: 'ssd' } },
    idleTimeout: '5s',
  };
}
