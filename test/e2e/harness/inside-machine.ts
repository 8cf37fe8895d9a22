import { readInside, execInside } from './docker.ts';
import { parseMembers } from '../../../activities/etcd/etcdctl-output.ts';

const operations = '/var/lib/slipway/operations';

export type KubeadmRun = { readonly operation: string; readonly generation: number; readonly verdict: string };

/** Returns a Machine's kubeadm runs with their results, except those from before a recovery has reset it. */
export async function listKubeadmRuns(machine: string): Promise<readonly KubeadmRun[]> {
  const script = `cd ${operations} 2>/dev/null && for d in kubeadm-*/[0-9]* reuse-*/[0-9]*; do [ -d "$d" ] && echo "$d $(head -n 1 "$d/status" 2>/dev/null)"; done; true`;
  const lines = (await readInside(machine, script)).split('\n').filter((line) => line !== '');
  const runs = lines.map((line) => {
    const [path = '', verdict = 'running'] = line.split(' ');
    const [operation = '', generation = ''] = path.split('/');
    return { operation, generation: Number(generation), verdict };
  });
  const reset = Math.max(-1, ...runs.filter(({ operation }) => operation.startsWith('reuse-')).map(({ generation }) => generation));
  // A step has ten generations for its attempts at kubeadm, but one for a reset.
  return runs.filter(({ generation }) => generation > reset * 10);
}

/** Returns the fencing token that the Machine has recorded for the latest attempt to run a command, such as kubeadm init; 0 if none. */
export async function readFencingToken(machine: string, operation: string): Promise<number> {
  return Number((await execInside(machine, `cat ${operations}/${operation}/generation`)).stdout);
}

/** Returns how often systemd has started units with this prefix, from the Machine's journal. */
export async function countUnitStarts(machine: string, unit: string): Promise<number> {
  const journal = await readInside(machine, `journalctl --no-pager -o cat _PID=1 | grep -c "^Started .*${unit}" || true`);
  return Number(journal);
}

/** Returns the process IDs of the Machine's open SSH sessions. */
export async function listSshSessions(machine: string): Promise<readonly number[]> {
  const { stdout } = await execInside(machine, "pgrep -f '^sshd: root@'");
  return stdout
    .split('\n')
    .filter((line) => line !== '')
    .map(Number);
}

export async function signalInside(machine: string, signal: 'KILL' | 'STOP' | 'CONT', pids: readonly number[]): Promise<void> {
  if (pids.length > 0) await execInside(machine, `kill -${signal} ${pids.join(' ')}`);
}

/** Returns etcd's members as the etcd of this control plane lists them. */
export async function listEtcdMembers(machine: string) {
  return parseMembers(await etcdctl(machine, 'member list -w json'));
}

/** Returns the name of etcd's leader, which is also the name of its Machine. @throws if there is no leader */
export async function findEtcdLeader(machine: string): Promise<string> {
  const lines = (await etcdctl(machine, 'endpoint status --cluster -w fields')).split('\n');
  const [leader = ''] = lines.flatMap((line) => /^"Leader" : (\d+)$/.exec(line)?.slice(1) ?? []).filter((id) => id !== '0');
  const id = BigInt(leader).toString(16);
  const member = (await listEtcdMembers(machine)).find((candidate) => candidate.id === id);
  if (member === undefined) throw new Error(`${machine}: etcd names no leader among its members`);
  return member.name;
}

/** Makes the etcd member of Machine `to` the leader. `via` is a control-plane Machine that is not being removed. */
export async function moveEtcdLeader(via: string, to: string): Promise<void> {
  const leader = await findEtcdLeader(via);
  if (leader === to) return;
  const member = (await listEtcdMembers(via)).find(({ name }) => name === to);
  if (member === undefined) throw new Error(`${via}: etcd has no member ${to}`);
  await etcdctl(leader, `move-leader ${member.id}`);
}

export function etcdctl(machine: string, command: string): Promise<string> {
  const pki = '/etc/kubernetes/pki/etcd';
  const flags = `--endpoints=https://127.0.0.1:2379 --cacert=${pki}/ca.crt --cert=${pki}/server.crt --key=${pki}/server.key`;
  // On a busy machine etcd may need longer than etcdctl's default of five seconds.
  return readInside(machine, `etcdctl ${flags} --dial-timeout=60s --command-timeout=60s ${command}`);
}

/** True from the moment in which an upgrade in place restarts this control plane's static Pods. */
export async function hasApiServerOf(host: string, version: string): Promise<boolean> {
  return (await readInside(host, `grep -ls 'kube-apiserver:${version}' /etc/kubernetes/manifests/kube-apiserver.yaml || true`)) !== '';
}
