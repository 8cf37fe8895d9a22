import { defined } from '../../api/defined.ts';
import { quote } from '../../domain/kubeadm/quote.ts';
import { lastLines } from '../ssh/last-lines.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import type { CommandRunner, SshTarget } from '../seams/command-runner.ts';
import type { EtcdMembers } from '../seams/etcd-members.ts';
import { countEncryptedScript, readCount } from './count-encrypted.ts';
import { etcdctl as etcdctlOfMachine } from './etcdctl.ts';
import { parseAlarms, parseAnswering, parseLeader, parseMembers, parseVersions, type ListedMember } from './etcdctl-output.ts';

const etcdctl = `${etcdctlOfMachine} --command-timeout=5s`;
/**
 * etcdctl with a short timeout, for commands that contact every member. `endpoint status` waits the full timeout for each dead member in
 * turn, and its callers allow only five to eight seconds. A healthy member answers in 0.1 s.
 */
const probe = `${etcdctlOfMachine} --command-timeout=2s`;

export class EtcdctlError extends Error {
  override readonly name = 'EtcdctlError';
}

/** Runs etcdctl on a control-plane Machine with that Machine's own certificate. */
export function createEtcdctlMembers(runner: CommandRunner): EtcdMembers {
  const run = async (via: SshTarget, args: string, signal: AbortSignal): Promise<string> => {
    const result = await runner.run(via, `${etcdctl} ${args}`, { signal, timeoutMs: 20_000 });
    if (result.exitCode === 0) return result.stdout;
    throw new EtcdctlError(
      `etcdctl ${args} on Machine ${via.machine} exited with ${result.exitCode}: ${lastLines(scrub(result.stderr), 5)}`,
    );
  };

  const list = async (via: SshTarget, signal: AbortSignal): Promise<readonly ListedMember[]> => {
    const members = parseMembers(await run(via, 'member list -w json', signal));
    // Exit code 1 means that an endpoint is unhealthy or an alarm is active. Standard output contains the answer
    // anyway.
    const health = await runner.run(via, `${probe} endpoint health --cluster -w json`, { signal, timeoutMs: 20_000 });
    const answering = parseAnswering(health.stdout);
    return members.map((member) => ({ ...member, healthy: member.clientUrls.some((url) => answering.has(url)) }));
  };

  const readStatus = (via: SshTarget, signal: AbortSignal) =>
    runner.run(via, `${probe} endpoint status --cluster -w json`, { signal, timeoutMs: 20_000 });

  return {
    async list(via, signal) {
      return (await list(via, signal)).map(({ clientUrls: _urls, ...member }) => member);
    },

    async observe(via, signal) {
      const [members, status] = await Promise.all([list(via, signal), readStatus(via, signal)]);
      const leader = parseLeader(status.stdout);
      const versions = parseVersions(status.stdout);
      const alarms = parseAlarms(await run(via, 'alarm list', signal));
      return members.map(({ clientUrls: _urls, ...member }) => {
        const raised = alarms.flatMap(({ memberId, alarm }) => (memberId === member.id ? [alarm] : []));
        const version = versions.get(member.id);
        return { ...member, leader: member.id === leader, ...defined({ version }), ...(raised.length === 0 ? {} : { alarms: raised }) };
      });
    },

    async countEncrypted(via, { folders, prefixes }, signal) {
      const { exitCode, stdout, stderr } = await runner.run(via, countEncryptedScript(folders), { signal, timeoutMs: 40_000 });
      if (exitCode === 0) return prefixes.map((prefix) => readCount(stdout, prefix));
      throw new EtcdctlError(`etcdctl get on Machine ${via.machine} failed: ${lastLines(scrub(stderr), 5)}`);
    },

    async moveLeader(via, memberId, signal) {
      assertMemberId(memberId);
      const leader = parseLeader((await readStatus(via, signal)).stdout);
      if (leader === memberId) return;
      const [url] = parseMembers(await run(via, 'member list -w json', signal)).find(({ id }) => id === leader)?.clientUrls ?? [];
      if (url === undefined) {
        throw new EtcdctlError(`etcd on Machine ${via.machine} reports no leader, so the leadership was not transferred`);
      }
      // Only etcd's leader accepts `move-leader`, so a second --endpoints flag overrides the default one with the leader's URL.
      await run(via, `move-leader ${memberId} --endpoints=${quote(url)}`, signal);
    },

    async remove(via, memberId, signal) {
      assertMemberId(memberId);
      const members = parseMembers(await run(via, 'member list -w json', signal));
      if (!members.some((member) => member.id === memberId)) return;
      await run(via, `member remove ${memberId}`, signal);
    },
  };
}

function assertMemberId(memberId: string): void {
  if (!/^[0-9a-f]{1,16}$/.test(memberId)) throw new EtcdctlError(`not a member ID: ${memberId}`);
}
