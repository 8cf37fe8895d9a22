import { spawnSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { stopControlPlaneScript } from '../../../../domain/kubeadm/stop-control-plane.ts';

/**
 * Runs the script that stops a control plane, with a fake clock and fake processes that exit on the signal `endsAt`. Process names are cut
 * to 15 characters, as in the kernel.
 */
function run(
  endsAt: 'TERM' | 'KILL' | 'never',
  running = 'kube-apiserver kube-controller kube-scheduler etcd',
): { readonly status: number | null; readonly said: readonly string[] } {
  const surroundings = `
    processes="${running}"
    now=100
    clock="$(mktemp)"; left="$(mktemp)"; trap 'rm -f "$clock" "$left"' EXIT
    echo "$now" > "$clock"; echo "$processes" > "$left"
    systemctl() { echo "systemctl $*" >&2; }
    # The script runs ctr through timeout, and must not reach the containerd of this computer.
    timeout() { :; }
    mkdir() { :; }
    find() { :; }
    sleep() { :; }
    date() { now=$(($(cat "$clock") + 1)); echo "$now" > "$clock"; echo "$now"; }
    matching() { for process in $(cat "$left"); do echo "$process" | grep -qxE "$1" && echo "$process"; done; true; }
    pgrep() { [ -n "$(matching "$2")" ]; }
    pkill() {
      echo "pkill $1" >&2
      found="$(matching "$3")"
      [ -n "$found" ] || return 1
      if [ "$1" = "-${endsAt}" ]; then for process in $found; do sed -i "s/\\b$process\\b//" "$left"; done; fi
    }`;
  const { status, stderr } = spawnSync('sh', { input: `${surroundings}\n${stopControlPlaneScript}`, encoding: 'utf8', timeout: 20_000 });
  return { status, said: stderr.split('\n').filter((line) => line.startsWith('pkill')) };
}

describe('the script that stops an old control plane', () => {
  test('stopping an old control plane sends SIGTERM to all four control-plane processes', () => {
    expect(run('TERM')).toEqual({ status: 0, said: ['pkill -TERM', 'pkill -KILL'] });
    for (const process of ['kube-apiserver', 'kube-controller', 'kube-scheduler', 'etcd']) expect(run('TERM', process).status).toBe(0);
  });

  test('stopping an old control plane sends SIGKILL to processes that SIGTERM does not end', () => {
    expect(run('KILL')).toEqual({ status: 0, said: ['pkill -TERM', 'pkill -KILL'] });
  });

  test('stopping an old control plane fails if a process cannot be ended', () => {
    expect(run('never').status).not.toBe(0);
    for (const process of ['kube-controller', 'etcd']) expect(run('never', process).status).not.toBe(0);
  });

  test('stopping an old control plane succeeds if no process is running', () => {
    expect(run('TERM', '')).toEqual({ status: 0, said: ['pkill -TERM'] });
  });
});
