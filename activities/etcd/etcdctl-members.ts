import { quote } from '../../domain/kubeadm/quote.ts';
import { hasLostQuorum } from '../../domain/quorum/membership.ts';
import { lastLines } from '../ssh/last-lines.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import type { CommandRunner, SshTarget } from '../seams/command-runner.ts';
import type { EtcdMembers } from '../seams/etcd-members.ts';
import { countEncryptedScript, readCount } from './count-encrypted.ts';
import { etcdctl as etcdctlOfMachine } from './etcdctl.ts';
import {
  mayHaveAlarms,
  parseAlarms,
  parseAnswering,
  parseLeader,
  parseMembers,
  type ListedMember,
  parseStatuses,
  parseHashes,
  parseRevision,
} from './etcdctl-output.ts';

const etcdctl = `${etcdctlOfMachine} --command-timeout=5s`;
/**
 * etcdctl with a short timeout, for commands that contact every member. `endpoint status` waits the full timeout for each dead member in
 * turn, and its callers allow only five to eight seconds. A healthy member answers in 0.1 s.
 */
const probe = `${etcdctlOfMachine} --command-timeout=2s`;

/** Timeout for a compaction, and for a defragmentation. A database of 8 GiB on a slow disk takes minutes. */
const defragmentSeconds = 240;

/**
 * Compacts and defragments the Machine's own member. `--physical` returns when this member has dropped the old revisions, also if the API
 * server has compacted first. The script checks the disk, because etcd copies its database and may crash if the disk gets full.
 */
const defragmentScript = `set -eu
status() { ${etcdctl} endpoint status -w json | grep -oE "\\"$1\\":[0-9]+" | cut -d: -f2 | grep .; }
revision=$(status revision)
said=$(${etcdctlOfMachine} --command-timeout=${defragmentSeconds}s compact --physical "$revision" 2>&1) ||
  case "$said" in *'has been compacted'*) ;; *) printf '%s\\n' "$said" >&2; exit 1 ;; esac
needed=$(status dbSizeInUse)
free=$(df --block-size=1 --output=avail /var/lib/etcd | tail -n 1)
[ "$free" -gt "$needed" ] || { echo "/var/lib/etcd has $free bytes free, and needs $needed: make room there" >&2; exit 1; }
${etcdctlOfMachine} --command-timeout=${defragmentSeconds}s defrag
`;

export class EtcdctlError extends Error {
  override readonly name = 'EtcdctlError';
}

/** Runs etcdctl on a control-plane Machine with that Machine's own certificate. */
export function createEtcdctlMembers(runner: CommandRunner): EtcdMembers {
  const run = async (via: SshTarget, args: string, signal: AbortSignal, timeoutMs = 20_000): Promise<string> => {
    const result = await runner.run(via, `${etcdctl} ${args}`, { signal, timeoutMs });
    if (result.exitCode === 0) return result.stdout;
    throw new EtcdctlError(
      `etcdctl ${args} on Machine ${via.machine} exited with ${result.exitCode}: ${lastLines(scrub(result.stderr), 5)}`,
    );
  };

  const list = async (via: SshTarget, signal: AbortSignal): Promise<readonly ListedMember[]> => {
    const members = parseMembers(await run(via, 'member list -w json', signal));
    const withHealth = async (command: string): Promise<readonly ListedMember[]> => {
      // Exit code 1 means that an endpoint is unhealthy or an alarm is active. Standard output contains the answer
      // anyway.
      const health = await runner.run(via, `${command} endpoint health --cluster -w json`, { signal, timeoutMs: 20_000 });
      const answering = parseAnswering(health.stdout);
      return members.map((member) => ({ ...member, healthy: member.clientUrls.some((url) => answering.has(url)) }));
    };
    const probed = await withHealth(probe);
    // Listing the members needs a majority, so members that now seem to lack one are probably slow, and get more time.
    return hasLostQuorum(probed) ? withHealth(etcdctl) : probed;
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
      const statuses = parseStatuses(status.stdout);
      const alarms = mayHaveAlarms(status.stdout) ? parseAlarms(await run(via, 'alarm list', signal)) : [];
      return members.map(({ clientUrls: _urls, ...member }) => {
        const raised = alarms.flatMap(({ memberId, alarm }) => (memberId === member.id ? [alarm] : []));
        return { ...member, leader: member.id === leader, ...statuses.get(member.id), ...(raised.length === 0 ? {} : { alarms: raised }) };
      });
    },

    async countEncrypted(via, { folders, prefixes }, signal) {
      const { exitCode, stdout, stderr } = await runner.run(via, countEncryptedScript(folders), { signal, timeoutMs: 40_000 });
      if (exitCode === 0) return prefixes.map((prefix) => readCount(stdout, prefix));
      throw new EtcdctlError(`etcdctl get on Machine ${via.machine} failed: ${lastLines(scrub(stderr), 5)}`);
    },

    async defragment(on, signal) {
      const { exitCode, stderr } = await runner.run(on, defragmentScript, { signal, timeoutMs: (2 * defragmentSeconds + 30) * 1000 });
      if (exitCode === 0) return;
      throw new EtcdctlError(`etcd on Machine ${on.machine} was not defragmented, and keeps all objects: ${lastLines(scrub(stderr), 5)}`);
    },

    async hash(via, signal) {
      const revision = parseRevision(await run(via, 'endpoint status -w json', signal));
      const voters = parseMembers(await run(via, 'member list -w json', signal)).filter(({ learner }) => !learner);
      const endpoints = voters.flatMap(({ clientUrls }) => clientUrls.slice(0, 1)).join();
      const asked = `endpoint hashkv --rev=${revision} --endpoints=${quote(endpoints)} --command-timeout=90s -w json`;
      return parseHashes(await run(via, asked, signal, 9 * 60_000), voters);
    },

    async disarm(via, signal) {
      await run(via, 'alarm disarm', signal);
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
