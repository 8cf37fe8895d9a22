import { describe, expect, test } from 'vitest';
import { OwnedByAnotherError } from '../../../activities/docker/errors.ts';
import { assertOwned, clusterLabels, machineLabels, ownedBy, readMachineLabels } from '../../../activities/docker/labels.ts';
import { machineRequest } from './machine-request.ts';

const request = machineRequest();
const labels = machineLabels(request);

test("a Machine can be read from its container's labels alone", () => {
  const { machine, machineUid, role, owner, version, address, sshPort } = request;
  expect(readMachineLabels(labels)).toEqual({ machine, machineUid, role, owner, version, address, sshPort });
});

test("a container's labels contain the Machine's failure domain, if it has one", () => {
  const placed = machineLabels(machineRequest({ failureDomain: 'rack-a' }));
  expect(placed).toMatchObject({ 'dev.slipway.failure-domain': 'rack-a' });
  expect(readMachineLabels(placed)).toMatchObject({ failureDomain: 'rack-a' });
});

test.each(['machine', 'machine-uid', 'role', 'owner', 'version', 'address', 'ssh-port'])(
  'a container without the label dev.slipway.%s is not recognized as a Machine',
  (name) => {
    const { [`dev.slipway.${name}`]: _, ...rest } = labels;
    expect(readMachineLabels(rest)).toBeUndefined();
  },
);

test("a load balancer's container is not recognized as a Machine", () => {
  expect(readMachineLabels({ ...clusterLabels(request.cluster), 'dev.slipway.role': 'load-balancer' })).toBeUndefined();
});

test("a cluster's containers are found by the labels for installation and UID, never by name", () => {
  const own = ['dev.slipway.installation=installation-1', 'dev.slipway.cluster-uid=cluster-1'];
  expect(ownedBy(request.cluster)).toEqual({ label: own });
  expect(ownedBy(request.cluster, 'machine-1')).toEqual({ label: [...own, 'dev.slipway.machine-uid=machine-1'] });
});

/** Returns a function that checks whether a container with the labels `found` may be used. */
function check(found: Readonly<Record<string, string>>, expected = labels): () => void {
  return () => assertOwned({ what: 'container demo-x', labels: found, expected });
}

describe('ownership of containers', () => {
  test('whether a container belongs to a Machine depends only on the UIDs of installation, cluster and Machine', () => {
    expect(check({ ...labels, 'dev.slipway.owner': 'other', extra: 'label' })).not.toThrow();
    expect(check({ ...labels, 'dev.slipway.machine-uid': 'other' }, clusterLabels(request.cluster))).not.toThrow();
  });

  test.each(['installation', 'cluster-uid', 'machine-uid'])(
    'a container counts as foreign if its label dev.slipway.%s has another value',
    (name) => {
      expect(check({ ...labels, [`dev.slipway.${name}`]: 'other' })).toThrow(OwnedByAnotherError);
    },
  );

  test('the error for a foreign container lists its labels, and says that nothing was changed', () => {
    expect(check({ maintainer: 'somebody' })).toThrow(/^container demo-x .*no label of Slipway.*not touched, and nothing was created/);
    expect(check({ 'dev.slipway.cluster-uid': 'theirs' })).toThrow(/dev\.slipway\.cluster-uid=theirs.*wanted .*cluster-uid=cluster-1/);
  });
});
