import { expect, test } from 'vitest';
import { chooseUploader } from '../../../../domain/kubeadm/choose-uploader.ts';
import type { Machine } from '../../../../domain/state/machine.ts';
import { machine } from '../support/clusters.ts';

const old = machine('cp-1', 'Running', { version: 'v1.33.13', createdAt: 1 });
const newer = machine('cp-2', 'Running', { version: 'v1.33.13', createdAt: 2 });
const next = (phase: Machine['phase']): Machine => machine('cp-3', phase, { version: 'v1.34.4', createdAt: 3 });

test.each([
  { name: "a joined control plane of the configuration's version", machines: [old, newer, next('Running')], machine: 'cp-3', node: 'cp-3' },
  {
    name: "a control plane of the configuration's version that has not joined yet, if no joined one has that version",
    machines: [old, newer, next('Provisioned')],
    machine: 'cp-3',
    node: 'cp-2',
  },
  {
    name: 'the newest joined control plane if the one of the new version cannot be reached yet',
    machines: [old, newer, next('Provisioning')],
    machine: 'cp-2',
    node: 'cp-2',
  },
  { name: 'never one that is being removed', machines: [old, next('Deleting')], machine: 'cp-1', node: 'cp-1' },
])("the Machine that uploads kubeadm's configuration is $name", ({ machines, machine: name, node }) => {
  expect(chooseUploader([...machines, machine('w-1', 'Running', { version: 'v1.34.4' })], 'v1.34.4')).toMatchObject({
    machine: { name },
    node,
  });
});

test("no Machine is chosen to upload kubeadm's configuration if no control plane has joined", () => {
  expect(chooseUploader([next('Provisioned'), machine('w-1', 'Running')], 'v1.34.4')).toBeUndefined();
});

test('retries go to one control plane after the other, so that one without power does not stop the upload', () => {
  const machines = [old, next('Provisioned')];
  const chosen = [0, 1, 2].map((retries) => chooseUploader(machines, 'v1.34.4', retries)?.machine);
  expect(chosen).toEqual([machines[1], machines[0], machines[1]]);
});
