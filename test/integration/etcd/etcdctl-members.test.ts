import { describe, expect, test } from 'vitest';
import { createEtcdctlMembers, EtcdctlError } from '../../../activities/etcd/etcdctl-members.ts';
import { hasLostQuorum } from '../../../domain/quorum/membership.ts';
import type { CommandResult, CommandRunner, SshTarget } from '../../../activities/seams/command-runner.ts';
import { fakeRunner } from '../ssh/fake-runner.ts';

const via: SshTarget = { clusterUid: 'uid', machine: 'cp-a', machineUid: 'm', host: '127.0.0.1', port: 22, user: 'root' };
const { signal } = new AbortController();

/** Output of etcdctl 3.6. The IDs are larger than a JavaScript number can represent. */
const memberList = `{"header":{"cluster_id":14841639068965178418,"member_id":10276657743932975437,"raft_term":2},"members":[
{"ID":10276657743932975437,"name":"cp-a","peerURLs":["https://172.30.1.10:2380"],"clientURLs":["https://172.30.1.10:2379"]},
{"ID":17970319243120123903,"peerURLs":["https://172.30.1.11:2380"],"isLearner":true}]}`;
const health = '[{"endpoint":"https://172.30.1.10:2379","health":true,"took":"3ms"}]';
const status = `[{"Endpoint":"https://172.30.1.10:2379","Status":{"header":{"member_id":10276657743932975437},"version":"3.5.35","leader":10276657743932975437}}]`;
const alarmedStatus = { stdout: status.replace('"version"', '"errors":["memberID:10276657743932975437 alarm:NOSPACE "],"version"') };
const usual = {
  'member list': { stdout: memberList },
  'endpoint health': { stdout: health },
  'endpoint status': { stdout: status },
  'alarm list': { stdout: '' },
  'member remove': { stdout: '' },
  'move-leader': { stdout: '' },
};

const alarmed = (endpoint = '') => ({ endpoint, health: false, took: '4ms', error: 'Active Alarm(s): NOSPACE ' });

/** Creates a fake SSH runner that answers etcdctl commands from `answers`, else with this file's default output. */
function runnerOf(answers: Readonly<Record<string, Partial<CommandResult> & { readonly stdout: string }>> = {}) {
  const scripts: string[] = [];
  const run: CommandRunner['run'] = async (_target, script) => {
    scripts.push(script);
    const answer = Object.entries({ ...usual, ...answers }).find(([part]) => script.includes(part))?.[1];
    if (answer === undefined) throw new Error(`unexpected: ${script}`);
    return { exitCode: 0, stderr: '', ...answer };
  };
  return { members: createEtcdctlMembers(fakeRunner({ run })), scripts };
}

describe('etcdctl on a Machine', () => {
  test("etcd's member IDs keep all digits, and a member that has never started is unhealthy and has no name", async () => {
    const { members } = runnerOf({ 'endpoint health': { stdout: health, exitCode: 1 } });
    expect(await members.list(via, signal)).toEqual([
      { id: '8e9e05c52164694d', name: 'cp-a', peerUrls: ['https://172.30.1.10:2380'], learner: false, healthy: true },
      { id: 'f96366240a8a9fff', name: '', peerUrls: ['https://172.30.1.11:2380'], learner: true, healthy: false },
    ]);
  });

  test('requests to all etcd members run in parallel, and give up on a dead member after two seconds', async () => {
    const { members, scripts } = runnerOf({
      'endpoint health': { stdout: health, exitCode: 1 },
      'endpoint status': { stdout: '[]', exitCode: 1 },
    });
    expect(await members.observe(via, signal)).toHaveLength(2);
    const asked = scripts.filter((script) => script.includes('--cluster'));
    expect(asked.map((script) => [script.includes('--command-timeout=2s'), /endpoint \w+/.exec(script)?.[0]])).toEqual([
      [true, 'endpoint status'],
      [true, 'endpoint health'],
    ]);
  });

  test('members that only answer slowly do not count as a lost majority', async () => {
    const runner = fakeRunner({
      run: async (_target, script) => {
        const probed = script.includes('--command-timeout=2s') ? '[]' : health;
        return { exitCode: 0, stderr: '', stdout: script.includes('member list') ? memberList : probed };
      },
    });
    expect(hasLostQuorum(await createEtcdctlMembers(runner).list(via, signal))).toBe(false);
  });

  test('an etcd member that is already gone is not removed again', async () => {
    const { members, scripts } = runnerOf();
    await members.remove(via, 'abc', signal);
    expect(scripts.some((script) => script.includes('member remove'))).toBe(false);
  });

  test('an etcd member is removed by its ID', async () => {
    const { members, scripts } = runnerOf();
    await members.remove(via, '8e9e05c52164694d', signal);
    expect(scripts.at(-1)).toContain('member remove 8e9e05c52164694d');
  });

  test.each(['', 'abc; reboot', '-h', 'F963', '12345678901234567'])("%j is refused as an etcd member's ID", async (id) => {
    const { members, scripts } = runnerOf();
    await expect(members.remove(via, id, signal)).rejects.toThrow(EtcdctlError);
    expect(scripts).toEqual([]);
  });

  test('an error of etcdctl says what failed, on which Machine and why', async () => {
    const { members } = runnerOf({ 'member list': { stdout: '', exitCode: 1, stderr: 'Error: etcdserver: no leader\n' } });
    await expect(members.list(via, signal)).rejects.toThrow(
      'etcdctl member list -w json on Machine cp-a exited with 1: Error: etcdserver: no leader',
    );
  });
});

describe('observing the members before a change', () => {
  test('observing etcd returns the leader, and the versions and alarms of the members', async () => {
    const { members } = runnerOf({
      'endpoint status': alarmedStatus,
      'alarm list': { stdout: 'memberID:10276657743932975437 alarm:NOSPACE\n' },
    });
    const observed = await members.observe(via, signal);
    expect(observed).toMatchObject([
      { id: '8e9e05c52164694d', leader: true, version: '3.5.35', alarms: ['NOSPACE'] },
      { id: 'f96366240a8a9fff', leader: false },
    ]);
    // The second member has no version, because its endpoint has not answered.
    expect(observed[1]).not.toHaveProperty('version');
  });

  test.each([
    ['are not listed if the members report no error', status, false],
    ['are listed if no member reports its status', '', true],
  ])('alarms %s', async (_name, stdout, isListed) => {
    const { members, scripts } = runnerOf({ 'endpoint status': { stdout } });
    await members.observe(via, signal);
    expect(scripts.some((script) => script.endsWith('alarm list'))).toBe(isListed);
  });

  test('an alarm is read although etcdctl 3.7 prints two spaces before it', async () => {
    const { members } = runnerOf({
      'endpoint status': alarmedStatus,
      'alarm list': { stdout: 'memberID:10276657743932975437  alarm:NOSPACE\n' },
    });
    expect((await members.observe(via, signal))[0]?.alarms).toEqual(['NOSPACE']);
  });

  test('if an etcd alarm makes etcdctl report all members as unhealthy, the members that answer still count for the quorum', async () => {
    const [own, second, third] = ['10', '11', '12'].map((host) => `https://172.30.1.${host}:2379`);
    const three = `{"members":[{"ID":10276657743932975437,"name":"cp-a","clientURLs":["${own}"]},{"ID":2,"name":"cp-b","clientURLs":["${second}"]},{"ID":3,"name":"cp-c","clientURLs":["${third}"]}]}`;
    const answers = {
      'member list': { stdout: three },
      'endpoint health': {
        stdout: JSON.stringify([
          alarmed(own),
          alarmed(second),
          { endpoint: third, health: false, took: '2s', error: 'context deadline exceeded' },
        ]),
        exitCode: 1,
      },
      'endpoint status': alarmedStatus,
      'alarm list': { stdout: 'memberID:10276657743932975437 alarm:NOSPACE\n' },
    };
    const observed = await runnerOf(answers).members.observe(via, signal);
    expect(observed.map(({ name, healthy, alarms }) => [name, healthy, alarms])).toEqual([
      ['cp-a', true, ['NOSPACE']],
      ['cp-b', true, undefined],
      ['cp-c', false, undefined],
    ]);
    expect(hasLostQuorum(observed)).toBe(false);
  });

  test.each([
    ['an outage of all members', ''],
    ['an election', '[{"Endpoint":"a","Status":{"header":{}}}]'],
  ])('no etcd member is marked as leader during %s', async (_name, stdout) => {
    const { members } = runnerOf({ 'endpoint status': { stdout } });
    expect((await members.observe(via, signal)).map(({ leader }) => leader)).toEqual([false, false]);
  });

  test('the current etcd leader hands the leadership over, and nothing happens if the target member already leads', async () => {
    const { members, scripts } = runnerOf();
    await members.moveLeader(via, '8e9e05c52164694d', signal);
    expect(scripts.some((script) => script.includes('move-leader'))).toBe(false);
    await members.moveLeader(via, 'f96366240a8a9fff', signal);
    expect(scripts.at(-1)).toMatch(/move-leader f96366240a8a9fff --endpoints='https:\/\/172\.30\.1\.10:2379'$/);
  });
});
