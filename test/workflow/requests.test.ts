import { expect, test, onTestFinished } from 'vitest';
import { controlTaskQueue } from '../../workflows/contracts/contracts.ts';
import { countCalls, desiredCluster, withWorkers } from './cluster-fixture.ts';
import { createFakeWorld } from './fake-activities.ts';
import { sessionOf } from './temporal.ts';
import { type WorkflowType, runWorkflow } from '../../client/temporal/run-workflow.ts';
import { withRequests } from '../e2e/harness/histories.ts';
import { requestsDivision } from '../../workflows/contracts/search-attributes.ts';
import { useClusters } from './use-clusters.ts';

const { env, startWorld } = useClusters();

const cluster = {
  identity: { installation: 'test', name: 'asked', uid: 'uid-asked' },
  allocation: {
    host: 'local',
    subnet: '172.30.7.0/24',
    gateway: '172.30.7.1',
    loadBalancerAddress: '172.30.7.2',
    apiServerHostPort: 22_001,
  },
};
const machine = { name: 'asked-control-plane-x2f9k', uid: 'uid-1', sshPort: 22_100 };
const recipient = 'one-use key';

type Request = {
  readonly type: WorkflowType;
  readonly input: object;
  readonly answer: object;
  /** Activity that the request's workflow must call (by default the one with the workflow's name), and the expected number of calls. */
  readonly activity?: string;
  readonly calls?: number;
};

const requests: readonly Request[] = [
  { type: 'describeInstallation', input: {}, answer: { installation: 'test', sealingKey: 'key' } },
  { type: 'admitCluster', input: { desired: desiredCluster('asked', 1, 1) }, answer: { placement: { uid: 'uid-asked' } } },
  { type: 'issueKubeconfig', input: { cluster, recipient }, answer: { sealed: 'sealed issueKubeconfig' } },
  { type: 'issueMachineAccess', input: { cluster, machine, recipient }, answer: { sealed: 'sealed issueMachineAccess' } },
  {
    type: 'readMachineLogs',
    input: { cluster, machine, unit: 'kubelet', lines: 10, recipient },
    answer: { sealed: 'sealed readMachineLogs' },
  },
  { type: 'collectSupport', input: { name: 'asked', part: { kind: 'state' }, recipient }, answer: { sealed: 'sealed collectSupport' } },
  { type: 'readHistory', input: { name: 'asked', limit: 10 }, answer: { uid: 'uid-asked', entries: [], from: 0 } },
  { type: 'observeCluster', input: { cluster }, answer: { nodes: { known: false, reason: 'nobody looked' } } },
  { type: 'loadImages', input: { host: 'local', machine, images: ['web:1'] }, answer: {} },
  { type: 'listHosts', input: { names: ['one'] }, answer: [{ host: { name: 'one' } }] },
  {
    type: 'addHosts',
    input: { hosts: [{ address: 'one' }, { address: 'two' }] },
    answer: [{ host: { name: 'one' } }, { host: { name: 'two' } }],
    activity: 'addHost',
    calls: 2,
  },
  { type: 'checkHosts', input: { names: ['one', 'two'] }, answer: [{ host: { name: 'one' } }, { host: { name: 'two' } }] },
  { type: 'cleanHosts', input: { names: ['one', 'two'] }, answer: [], activity: 'cleanHost', calls: 2 },
  { type: 'cordonHost', input: { name: 'one' }, answer: {} },
  { type: 'removeHost', input: { name: 'one' }, answer: {} },
  {
    type: 'adoptKubeadm',
    input: { hosts: ['one'], name: 'asked', actor: 'tester' },
    answer: { report: { cluster: 'asked', canBeAdopted: false } },
    activity: 'lookAtKubeadmCluster',
  },
  {
    type: 'adoptKubeadm',
    input: { hosts: ['one'], name: 'asked', takeOver: true, actor: 'tester' },
    answer: { report: { canBeAdopted: false } },
    activity: 'takeOverKubeadmCluster',
  },
];

test.each(requests)(
  'the request workflow $type returns the answer of its activity',
  async ({ type, input, answer, activity = type, calls = 1 }) => {
    await using world = await startWorld();
    const options = { workflowId: `request/${type}/${activity}`, taskQueue: controlTaskQueue, args: [input] };
    expect((await env().client.workflow.execute(type, options)) ?? {}).toMatchObject(answer);
    expect(countCalls(world, activity)).toBe(calls);
  },
);

test('a request from the CLI fails quickly instead of retrying for long', async () => {
  await using world = await startWorld();
  world.failing.set('observeCluster', () => new Error('the engine does not answer'));
  const options = { workflowId: 'request/patience', taskQueue: controlTaskQueue, args: [{ cluster }] };
  await expect(env().client.workflow.execute('observeCluster', options)).rejects.toMatchObject({
    cause: { message: 'the engine does not answer' },
  });
  expect(countCalls(world, 'observeCluster')).toBe(2);
});

test("Temporal's default workflow list shows CLI requests that change something, and read-only ones only under their TemporalNamespaceDivision", async () => {
  await withWorkers(env(), createFakeWorld(), async () => {
    await runWorkflow(sessionOf(env()), { type: 'listHosts', idPrefix: 'divided/list', input: {} });
    await runWorkflow(sessionOf(env()), { type: 'removeHost', idPrefix: 'divided/remove', input: { name: 'one' } });
  });
  await expect.poll(() => listTypes('TemporalNamespaceDivision="requests"')).toEqual(['listHosts']);
  await expect.poll(() => listTypes('WorkflowId STARTS_WITH "divided/"')).toEqual(['removeHost']);
  expect(await listTypes(`(${withRequests}) AND WorkflowId STARTS_WITH "divided/"`)).toEqual(['listHosts', 'removeHost']);
});

test('if Temporal refuses the TemporalNamespaceDivision attribute, a read-only request is still answered, and is listed', async () => {
  // Renames the search attribute to one that the Temporal server does not know, so that the server refuses it.
  const { key } = requestsDivision;
  requestsDivision.key = { ...key, name: 'RefusedDivision' };
  onTestFinished(() => void (requestsDivision.key = key));
  await withWorkers(env(), createFakeWorld(), async () => {
    const answer = await runWorkflow(sessionOf(env()), { type: 'describeInstallation', idPrefix: 'refused/describe' });
    expect(answer).toMatchObject({ installation: 'test' });
  });
  await expect.poll(() => listTypes('WorkflowId STARTS_WITH "refused/"')).toEqual(['describeInstallation']);
});

test('a change that has begun goes on when its command loses the answer', async () => {
  await using world = await startWorld();
  world.hanging.add('removeHost');
  const session = sessionOf(env());
  const lose = async (): Promise<never> => {
    await expect.poll(() => countCalls(world, 'removeHost')).toBe(1);
    throw new Error('the connection was reset');
  };
  const connection = Object.create(session.connection, { withAbortSignal: { value: lose } });
  const request = { type: 'removeHost', idPrefix: 'lost/remove', input: { name: 'one' } } as const;
  await expect(runWorkflow({ ...session, connection }, request)).rejects.toThrow('the connection was reset');
  await expect.poll(() => listTypes('WorkflowId STARTS_WITH "lost/"')).toEqual(['removeHost']);
  for await (const { workflowId } of env().client.workflow.list({ query: 'WorkflowId STARTS_WITH "lost/"' })) {
    const handle = env().client.workflow.getHandle(workflowId);
    expect((await handle.describe()).status.name).toBe('RUNNING');
    await handle.terminate();
  }
});

async function listTypes(query: string): Promise<readonly string[]> {
  const types: string[] = [];
  for await (const { type } of env().client.workflow.list({ query })) types.push(type);
  return types.toSorted();
}
