import { expect, test } from 'vitest';
import { buildMachineContainer, machineFiles, machineRights } from '../../../activities/docker/container-spec.ts';
import { buildLoadBalancerContainer } from '../../../activities/docker/load-balancer.ts';
import { machineRequest } from './machine-request.ts';

const limits = { missingCapabilities: ['CAP_SYS_RESOURCE'], kernelModules: true, kernelLog: true, remapsUsers: false };
const json = (value: unknown): string => `${JSON.stringify(value, null, 2)}\n`;

test('the specifications of the containers match the golden files', async () => {
  const golden = '../../golden/docker';
  const mount = { hostPath: '/srv/registry', containerPath: '/var/local/registry', readOnly: true };
  await expect(json(buildMachineContainer(machineRequest({ spec: { extraMounts: [mount] } }), limits))).toMatchFileSnapshot(
    `${golden}/machine-container.json`,
  );
  const { cluster, allocation } = machineRequest();
  const loadBalancer = buildLoadBalancerContainer({ cluster, allocation, apiServerPort: 6443, image: 'slipway/haproxy:2.6' });
  await expect(json(loadBalancer)).toMatchFileSnapshot(`${golden}/load-balancer-container.json`);
});

test("a container's specification leaves out features that the Docker host does not have", () => {
  const spec = buildMachineContainer(machineRequest(), {
    missingCapabilities: [],
    kernelModules: false,
    kernelLog: false,
    remapsUsers: true,
  });
  expect(spec.HostConfig).toMatchObject({ CapDrop: [], Devices: [], UsernsMode: 'host' });
  expect(spec.HostConfig?.Mounts?.map(({ Target }) => Target)).toEqual(['/var']);
});

test("a Machine's container is never privileged", () => {
  expect(machineRights(limits)).not.toHaveProperty('Privileged');
});

test('a customImage replaces the image of the Kubernetes version', () => {
  const spec = { customImage: 'registry.test/node:1', extraMounts: [] };
  expect(buildMachineContainer(machineRequest({ spec }), limits).Image).toBe('registry.test/node:1');
  expect(buildMachineContainer(machineRequest(), limits).Image).toBe('slipway/node:v1.34.4');
});

test('the specification of a container contains no keys', () => {
  const request = machineRequest();
  const shown = JSON.stringify(buildMachineContainer(request, limits));
  expect(shown).not.toContain(request.sshHostKey);
  expect(shown).not.toContain(request.sshAuthorizedKey);
});

test('only root can read the SSH keys copied into a container and their folder, and each file ends with a newline', () => {
  expect(machineFiles(machineRequest({ serviceSubnets: ['10.96.0.0/12'] }))).toEqual([
    { path: '/root/.ssh', mode: 0o700 },
    { path: '/root/.ssh/authorized_keys', mode: 0o600, content: 'ssh-ed25519 AAAA cluster\n' },
    { path: '/etc/ssh/ssh_host_ed25519_key', mode: 0o600, content: 'host key\n' },
    { path: '/etc/slipway', mode: 0o755 },
    { path: '/etc/slipway/service-subnets', mode: 0o644, content: '10.96.0.0/12\n' },
  ]);
  expect(machineFiles(machineRequest()).map(({ path }) => path)).not.toContain('/etc/slipway/service-subnets');
});
