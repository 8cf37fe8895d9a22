import { ApplicationFailure, condition, proxyActivities, proxySinks, setHandler } from '@temporalio/workflow';
import type { createPlanActivities } from '../../activities/entry/plan-activities.ts';
import { addonsOf } from '../../domain/status/addons.ts';
import { sshReach } from '../../domain/network/reach.ts';
import { interactive } from '../contracts/activity-options.ts';
import { isRead, readQuery, type Read, type ReaderSinks } from '../contracts/reads.ts';
import { findFleets, planClusters, readFleet } from './fleet-requests.ts';
import * as requests from './requests.ts';
import { planCluster } from './plan-cluster.ts';

/** Workflows for users with Temporal's read role, who may send queries but may not start workflows (ADR 30). */

const { readers } = proxySinks<ReaderSinks>();
const { lookUpCluster } = proxyActivities<ReturnType<typeof createPlanActivities>>(interactive);

/** Passes each query of a read-only user to the worker, which starts `answerReader` with its own credentials. This workflow never ends. */
export async function acceptReaders(): Promise<void> {
  setHandler(readQuery, (read) => readers.start(read));
  await condition(() => false);
}

/** Runs a request that only reads, and refuses all others. */
export async function answerReader({ type, input }: Read): Promise<unknown> {
  if (!isRead(type)) throw notAllowed();
  return Reflect.apply({ ...requests, readFleet, findFleets, ...withOwnAddresses, ...plans }[type], undefined, [input]);
}

const notAllowed = () =>
  ApplicationFailure.nonRetryable("this request needs Temporal's role write, and you may only read. Nothing was changed.", 'NotAllowed');

/** Plans of manifests, which may come from an unreviewed change. */
const plans = {
  planCluster(input: Parameters<typeof planCluster>[0]) {
    if (input.command !== 'apply') throw notAllowed();
    return planCluster({ ...input, isOfReader: true });
  },
  planClusters: (input: Parameters<typeof planClusters>[0]) => planClusters({ ...input, isOfReader: true }),
  planPools: (input: Parameters<typeof requests.planPools>[0]) => requests.planPools({ ...input, isOfReader: true }),
};

/**
 * Read-only requests whose input contains network addresses. These wrappers substitute the cluster's recorded addresses, so that a
 * read-only user cannot choose where a worker connects.
 */
const withOwnAddresses = {
  async observeCluster(request: Parameters<typeof requests.observeCluster>[0]) {
    const { cluster, addons } = await findCluster(request.cluster.identity.name);
    return requests.observeCluster({
      cluster,
      components: request.components === true,
      data: request.data === true,
      volumes: request.volumes === true,
      ...(request.addons && { addons }),
    });
  },
  async readSoftware(request: Parameters<typeof requests.readSoftware>[0]) {
    const { cluster, machines } = await findCluster(request.cluster.identity.name);
    const asked = machines.filter(({ name }) => request.machines.some((machine) => machine.name === name));
    return requests.readSoftware({
      cluster,
      machines: asked.map((machine) => ({ name: machine.name, uid: machine.uid, ...sshReach(machine) })),
    });
  },
  async readMachineLogs(request: Parameters<typeof requests.readMachineLogs>[0]) {
    const { cluster, machines } = await findCluster(request.cluster.identity.name);
    const machine = machines.find(({ name }) => name === request.machine.name);
    if (machine === undefined) throw ApplicationFailure.nonRetryable(`there is no Machine ${request.machine.name}`, 'NotFound');
    return requests.readMachineLogs({ ...request, cluster, machine: { name: machine.name, uid: machine.uid, ...sshReach(machine) } });
  },
};

async function findCluster(name: string) {
  const { state } = await lookUpCluster({ name });
  if (state?.allocation === undefined) {
    throw ApplicationFailure.nonRetryable(`cluster ${name} does not exist, or has no network addresses yet`, 'NotFound');
  }
  return { cluster: { identity: state.identity, allocation: state.allocation }, machines: state.machines, addons: addonsOf(state) };
}
