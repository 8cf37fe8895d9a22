import { ApiException } from '@kubernetes/client-node';
import { expect, test } from 'vitest';
import { createPrecautionKeeper } from '../../../../activities/watch/keep-precautions.ts';
import type { LookRequest } from '../../../../activities/watch/look-for-drift.ts';
import type { DeliveredObject } from '../../../../api/delivered-objects.ts';
import { afterKubeadm, controlPlaneNode, onHosts } from '../../domain/lost-host/samples.ts';
import { acceptedCluster, allocation, machine } from '../../domain/support/clusters.ts';

const oldPod = (name: string) => ({
  metadata: { name, namespace: 'shop', resourceVersion: '1', ownerReferences: [{ kind: 'ReplicaSet' }] },
  spec: { tolerations: [{ key: 'node.kubernetes.io/unreachable', tolerationSeconds: 300 }] },
});

/** Returns a function that runs the keeper after some minutes, and lists what it has written and logged. The API server refuses one name. */
function keeperOfOldCluster(refused?: string) {
  const { namespace, deployment, service, daemonSets } = afterKubeadm;
  const objects: Readonly<Record<string, readonly unknown[]>> = {
    Namespace: [namespace],
    Deployment: [deployment],
    Service: [service],
    DaemonSet: daemonSets,
    Pod: [oldPod('first'), oldPod('second')],
  };
  let now = 0;
  const done: string[] = [];
  const write = async ({ kind, metadata }: DeliveredObject): Promise<void> => {
    if (metadata.name === refused) throw new ApiException(403, 'denied', undefined, {});
    done.push(kind);
  };
  const keep = createPrecautionKeeper({
    now: () => now,
    warn: (message) => done.push(message),
    workload: {
      readObjects: async (_access, { kind }, { onPage }) => onPage(objects[kind] ?? []),
      apply: async (_access, applied) => void (await Promise.all(applied.map(write))),
      patchObject: (_access, patch) => write(patch),
      deleteObject: (_access, object) => write(object),
    },
  });
  const machines = [machine('cp-1', 'Running', { version: 'v1.37.3' })];
  const request = { cluster: acceptedCluster().identity, allocation, desired: onHosts(3, 2), machines };
  return async (minutes: number, more: Partial<LookRequest> = {}): Promise<readonly string[]> => {
    now += minutes * 60_000;
    await keep({ ...request, ...more }, [controlPlaneNode('cp-1')], new AbortController().signal);
    return done.splice(0).toSorted();
  };
}

const policy = ['MutatingAdmissionPolicy', 'MutatingAdmissionPolicyBinding'];
const everything = ['DaemonSet', ...policy, 'Node', 'Pod', 'Pod', 'Service'];

test('the first check brings all precautions; DNS is checked every minute, and Pods every ten', async () => {
  const after = keeperOfOldCluster();
  expect([await after(0), await after(0.5), await after(0.5), await after(9)]).toEqual([
    everything,
    [],
    ['DaemonSet', 'Node', 'Service'],
    everything,
  ]);
});

test('a paused cluster gets them when it is resumed', async () => {
  const after = keeperOfOldCluster();
  expect([await after(0, { isPaused: true }), await after(0)]).toEqual([[], everything]);
});

test('a Pod that cannot be patched does not hold up the next', async () => {
  expect(await keeperOfOldCluster('first')(0)).toEqual(['DaemonSet', ...policy, 'Node', 'Pod', 'Service']);
});

test('a refused policy is logged and retried after a minute, and the other precautions are taken', async () => {
  const after = keeperOfOldCluster('slipway-leave-lost-node');
  const warning = 'the worker could not keep the policy for tolerations, and tries again in a minute';
  expect(await after(0)).toEqual(['DaemonSet', 'Node', 'Pod', 'Pod', 'Service', warning]);
  expect(await after(1)).toContain(warning);
});
