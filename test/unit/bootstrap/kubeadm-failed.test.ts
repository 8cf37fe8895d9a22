import { expect, test } from 'vitest';
import { KubeadmFailedError } from '../../../activities/kubeadm/errors.ts';

const linesOf = (exitCode: number, stdout: string, stderr: string): readonly string[] =>
  new KubeadmFailedError({ machine: 'a', command: 'kubeadm init', result: { exitCode, stdout, stderr } }).message.split('\n');

const initialized = `Your Kubernetes control-plane has initialized successfully!

  kubeadm join 192.0.2.1:6443 --token <value withheld> \\
\t--control-plane

Then you can join any number of worker nodes by running the following on each as root:

kubeadm join 192.0.2.1:6443 --token <value withheld> \\
\t--discovery-token-ca-cert-hash sha256:00`;
const joined = "This node has joined the cluster:\n* …\n\nRun 'kubectl get nodes' on the control-plane to see this node join the cluster.";

test.for([initialized, joined])("the error has kubeadm's last phase and what followed, but not its text of success (%#)", (success) => {
  const stdout = `[certs] Generating\n[addons] Applied\n\n${success}\nfrom postKubeadmCommands\n`;
  expect(linesOf(1, stdout, 'not found\n').slice(1)).toEqual(['[addons] Applied', 'from postKubeadmCommands', 'not found']);
});

test('the error has no colour codes, nor a token that follows one', () => {
  const lines = linesOf(1, '\u001b[0;37mOS\u001b[0m: \u001b[0;32mLinux\u001b[0m', '\u001b[1mabcdef.0123456789abcdef');
  expect(lines.slice(1)).toEqual(['OS: Linux', '[removed: bootstrap token]']);
});

test('after a timeout, the first line names the setting', () => {
  expect(linesOf(124, '', '')[0]).toMatch(/timed out.*controlPlaneComponentHealthCheckSeconds/);
});
