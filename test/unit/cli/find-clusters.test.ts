import { WorkflowNotFoundError } from '@temporalio/client';
import { describe, expect, test, vi } from 'vitest';
import { endUnreadable } from '../../../cli/commands/adopt.ts';
import { findPresentViews, findViews, nameOfView } from '../../../cli/get/find-views.ts';
import { findMachineCluster } from '../../../cli/machine/machine-reference.ts';
import { fetchFleet } from '../../../client/fleet/ask-fleet.ts';
import { fetchCluster, findClusters, listClusters, findOwnerCluster } from '../../../client/temporal/clusters.ts';
import type { TemporalSession } from '../../../client/temporal/session.ts';
import type { ClusterState } from '../../../domain/state/cluster-state.ts';
import { summarizeCluster, type ClusterSummary } from '../../../domain/status/summarize-cluster.ts';
import { clusterSummaryKey } from '../../../workflows/contracts/cluster-summary.ts';
import { acceptedCluster } from '../domain/support/clusters.ts';
import { sampleMachine } from './support/sample-cluster.ts';
import { terminalReporter } from '../../../cli/terminal.ts';

const terminate = vi.fn<() => Promise<void>>(async () => undefined);

/**
 * Returns a fake Temporal session whose cluster workflows answer queries with the given states or errors. `attempts` counts the failed
 * attempts of a workflow task; `resting` has the summaries that Temporal's workflow list shows for idle clusters.
 */
function sessionWith(
  answers: Readonly<Record<string, ClusterState | Error>>,
  attempts = 1,
  resting: Readonly<Record<string, ClusterSummary>> = {},
): TemporalSession {
  const executions = Object.keys(answers).map((name) => ({ workflowId: `cluster/${name}`, memo: { [clusterSummaryKey]: resting[name] } }));
  const session = {
    target: { address: '127.0.0.1:7233', namespace: 'default', origin: 'local', connection: {} },
    client: {
      async *list() {
        yield* executions;
      },
      getHandle: () => ({
        describe: async () => ({ status: { name: 'RUNNING' }, runId: 'run-1', raw: { pendingWorkflowTask: { attempt: attempts } } }),
        terminate,
      }),
    },
    reporter: terminalReporter,
    openClient: {
      getHandle: (id: string) => ({
        query: async () => {
          const answer = answers[id.slice('cluster/'.length)];
          if (answer instanceof Error) throw answer;
          return answer;
        },
      }),
    },
    connection: {
      withDeadline: async (_deadline: number, work: () => Promise<unknown>) => work(),
      workflowService: { describeTaskQueue: async () => ({ pollers: [{ lastAccessTime: { seconds: Date.now() / 1000 + 1 } }] }) },
    },
  };
  // oxlint-disable-next-line typescript/no-unsafe-type-assertion -- no more of a session is asked here
  return session as unknown as TemporalSession;
}

function named(name: string): ClusterState {
  const state = acceptedCluster();
  return { ...state, identity: { ...state.identity, name } };
}

const withMachine = (name: string, machine: string): ClusterState => ({ ...named(name), machines: [sampleMachine(machine, 'Running')] });
const broken = new Error('[TMPRL1100] Nondeterminism error');

describe('a cluster whose workflow does not answer', () => {
  const told = vi.spyOn(process.stderr, 'write').mockReturnValue(true);

  test('a cluster whose workflow does not answer causes a warning, and the other clusters are still searched', async () => {
    const found = await findClusters(
      sessionWith({ one: named('one'), two: broken, three: named('three') }),
      ({ cluster }) => cluster.name === 'three',
    );
    expect(found.map(({ cluster }) => cluster.name)).toEqual(['three']);
    expect(told.mock.calls.join('')).toContain('the workflow of cluster "two" cannot be read: [TMPRL1100]');
  });

  test("a cluster search without a match fails if some cluster's workflow did not answer, because that cluster might match", async () => {
    await expect(findClusters(sessionWith({ one: named('one'), two: broken }), () => false)).rejects.toMatchObject({
      facts: { where: 'workflow cluster/two' },
    });
    await expect(findClusters(sessionWith({ one: named('one') }), () => false)).resolves.toEqual([]);
  });
});

describe('a cluster whose workflow task keeps failing', () => {
  const late = Object.assign(new Error('DEADLINE_EXCEEDED'), { code: 4 });

  test('a cluster whose workflow task keeps failing gets an error of its own that suggests slipway adopt', async () => {
    await expect(fetchCluster(sessionWith({ two: late }, 10), 'two')).rejects.toMatchObject({
      facts: {
        what: expect.stringContaining('is stuck'),
        next: expect.arrayContaining([expect.stringContaining('slipway adopt cluster/two')]),
      },
    });
    await expect(fetchCluster(sessionWith({ two: late }, 2), 'two')).rejects.toMatchObject({ kind: 'noWorker' });
  });

  test('a cluster that is only slow fails no command that looks for another', async () => {
    const session = sessionWith({ one: withMachine('one', 'one-1'), two: late });
    expect(await listClusters(session)).toHaveLength(1);
    expect(await findMachineCluster(session, { machine: 'one-1', cluster: undefined })).toMatchObject({ identity: { name: 'one' } });
    await expect(findMachineCluster(session, { machine: 'two-1', cluster: undefined })).rejects.toThrow('did not answer in time');
  });

  test('a cluster whose workflow task keeps failing does not prevent listing the other clusters', async () => {
    expect(await listClusters(sessionWith({ one: named('one'), two: late }, 10))).toHaveLength(1);
  });
});

test("a fleet's query is repeated if it times out although a worker polls, as after the worker's restart", async () => {
  const late = Object.assign(new Error('DEADLINE_EXCEEDED'), { code: 4 });
  const query = vi.fn<() => Promise<unknown>>().mockRejectedValueOnce(late).mockResolvedValue({ name: 'all' });
  const session = Object.assign(sessionWith({}), { openClient: { getHandle: () => ({ query }) } });
  expect(await fetchFleet(session, 'all')).toEqual({ name: 'all' });
});

describe('idle clusters', () => {
  const resting = withMachine('team', 'team-md-0-x2f9k');

  test("idle clusters are read from Temporal's list without a query to their workflows", async () => {
    const session = sessionWith({ team: broken, busy: named('busy') }, 1, { team: summarizeCluster(resting) });
    expect(await listClusters(session)).toEqual([summarizeCluster(named('busy')), summarizeCluster(resting)]);
    expect(await findOwnerCluster(session, { role: 'worker', name: 'demo-md-0' }, 'team')).toBe('team');
    await expect(findOwnerCluster(session, { role: 'worker', name: 'demo-md-0' }, undefined)).rejects.toThrow(
      'clusters busy, team each have a machinedeployment/demo-md-0',
    );
  });

  test("a search for a Machine queries an idle cluster's workflow only if that cluster has the Machine", async () => {
    const session = sessionWith({ team: resting, other: broken }, 1, {
      team: summarizeCluster(resting),
      other: summarizeCluster(withMachine('other', 'pool-7')),
    });
    expect(await findMachineCluster(session, { machine: 'team-md-0-x2f9k', cluster: undefined })).toEqual(resting);
    await expect(findMachineCluster(session, { machine: 'pool-8', cluster: undefined })).rejects.toMatchObject({
      facts: { what: 'there is no Machine "pool-8"' },
    });
  });
});

describe('a search for several names', () => {
  const session = sessionWith({ one: named('one'), nope: new WorkflowNotFoundError('not found', 'cluster/nope', undefined) });
  const question = { kind: 'cluster', names: ['nope', 'one'], cluster: undefined } as const;

  test('a search for several names returns the clusters that exist, and an error for each missing one', async () => {
    const { views, missing } = await findPresentViews(session, question);
    expect(views.map(nameOfView)).toEqual(['one']);
    expect(missing.map(({ message }) => message)).toEqual(['there is no cluster "nope"']);
  });

  test('with --watch, getting several clusters fails if any of them does not exist', async () => {
    await expect(findViews(session, question)).rejects.toThrow('there is no cluster "nope"');
  });
});

test('"slipway adopt" terminates a cluster\'s workflow only if its workflow task keeps failing', async () => {
  expect(await endUnreadable(sessionWith({ one: named('one') }), 'one')).toBe(false);
  expect(terminate).not.toHaveBeenCalled();
  expect(await endUnreadable(sessionWith({ two: broken }), 'two')).toBe(true);
  expect(terminate).toHaveBeenCalledOnce();
});
