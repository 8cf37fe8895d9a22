import { spawnSync } from 'node:child_process';
import { expect, test } from 'vitest';
import { kubeletProblemScript, readKubeletProblem } from '../../../activities/kubeadm/kubelet-problem.ts';
import { fakePrograms } from '../../fake-programs.ts';

const webhook =
  'failed calling webhook "everything.policy.example": failed to call webhook: Post "https://policy.policy.svc:443/validate?timeout=10s": service "policy" not found';
const quoted = JSON.stringify(webhook).slice(1, -1);

test.each([
  [
    'why the kubelet gets no certificate',
    `E1220 11:08:42.123456     612 certificate_manager.go:596] "Failed while requesting a signed certificate from the control plane" err="cannot create certificate signing request: Internal error occurred: ${quoted}" logger="kubernetes.io/kube-apiserver-client-kubelet.UnhandledError"`,
    webhook,
  ],
  [
    'why the kubelet cannot register its Node',
    `E1220 11:08:42.123456     612 kubelet_node_status.go:107] "Unable to register node with API server" err="Internal error occurred: ${quoted}" node="w-1"`,
    webhook,
  ],
  [
    'why the kubelet does not start',
    'E1220 11:08:42.123456     612 run.go:72] "command failed" err="failed to run Kubelet: validate service connection: validate CRI v1 runtime API for endpoint: not found"\n',
    'validate service connection: validate CRI v1 runtime API for endpoint: not found',
  ],
  [
    'only the headline of an error whose reason follows on later lines',
    'E1220 11:08:42.123456     612 run.go:72] "command failed" err=<',
    'command failed',
  ],
  ['no error in an empty log', '', undefined],
  ['no error in an ordinary systemd line', 'systemd[1]: Started kubelet.service', undefined],
])("reading the kubelet's log finds %s", (_what, line, problem) => {
  expect(readKubeletProblem(line)).toBe(problem);
});

test("the kubelet's problem is the newest error in its journal that is not the consequence of another one", () => {
  const said = [
    `E1220 16:43:04.1 235 certificate_manager.go:596] "Failed while requesting a signed certificate from the control plane" err="cannot create certificate signing request: Internal error occurred: ${quoted}"`,
    String.raw`E1220 16:43:08.0 235 kubelet_node_status.go:113] "Unable to register node with API server, error getting existing node" err="nodes \"w-1\" is forbidden: User \"system:anonymous\" cannot get resource \"nodes\""`,
    'E1220 16:43:11.1 235 controller.go:145] "Failed to ensure lease exists, will retry" err="leases is forbidden"',
  ];
  const env = fakePrograms({ journalctl: `cat <<'END'\n${said.join('\n')}\nEND` });
  const { stdout } = spawnSync('sh', ['-c', kubeletProblemScript], { env, encoding: 'utf8' });
  expect(readKubeletProblem(stdout)).toBe(webhook);
});
