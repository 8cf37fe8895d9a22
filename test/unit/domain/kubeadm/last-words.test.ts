import { expect, test } from 'vitest';
import { judgeLastWords } from '../../../../domain/kubeadm/last-words.ts';

const line = (name: string, text: string): string => `slipway: does not start: ${name}: ${text}`;

test.each([
  [
    'a feature gate that the API server does not know',
    line('kube-apiserver', 'Error: invalid argument "BlockVolume=true" for "--feature-gates" flag: unrecognized feature gate: BlockVolume'),
    'stop',
    ['kube-apiserver: invalid argument "BlockVolume=true" for "--feature-gates" flag: unrecognized feature gate: BlockVolume'],
  ],
  [
    'a flag that names a missing file',
    line(
      'kube-apiserver',
      String.raw`E1223 07:00:01.123456       1 run.go:72] "command failed" err="loading audit policy file: open /etc/kubernetes/audit.yaml: no such file or directory"`,
    ),
    'stop',
    ['kube-apiserver: loading audit policy file: open /etc/kubernetes/audit.yaml: no such file or directory'],
  ],
  [
    'an unknown flag of etcd',
    line('etcd', 'flag provided but not defined: -no-such'),
    'stop',
    ['etcd: flag provided but not defined: -no-such'],
  ],
  [
    'a kubelet whose configuration has an unknown field',
    line('kubelet', String.raw`E1223 07:00:01.1 9 run.go:72] "command failed" err="strict decoding error: unknown field \"maxPodz\""`),
    'stop',
    ['kubelet: strict decoding error: unknown field "maxPodz"'],
  ],
  [
    'an API server that started before its etcd',
    line('kube-apiserver', 'E1223 07:00:01.1 1 run.go:72] "command failed" err="context deadline exceeded"'),
    'repeat',
    ['kube-apiserver: context deadline exceeded'],
  ],
  ["kubeadm's own error", '[preflight] Error: no such file or directory', 'repeat', []],
] as const)("Slipway finds the cause of a failed kubeadm in the Machine's logs: %s", (_what, output, action, reasons) => {
  expect(judgeLastWords(`curl: (7) Failed to connect\n${output}\n`)).toEqual({ action, reasons });
});
