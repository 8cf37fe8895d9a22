import { execFileSync } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { moveNodeScript } from '../../../../domain/hosts/move-node-script.ts';
import { fakePrograms } from '../../../fake-programs.ts';
import { scratchOfTest } from '../../../scratch.ts';

const withAddress = (address: string): string => `KUBELET_KUBEADM_ARGS="--node-ip=${address} --node-labels=a=b"\n`;

test("after a host's address has changed, the kubelet's node address is updated if one is set, and the kubelet restarts once", () => {
  const folder = scratchOfTest();
  const [flags, log] = [join(folder, 'flags.env'), join(folder, 'log')];
  const env = fakePrograms({ systemctl: `echo "$@" >>${log}` });
  writeFileSync(log, '');
  const move = (written: string): string => {
    writeFileSync(flags, written);
    execFileSync('/bin/sh', ['-c', moveNodeScript('192.0.2.1', flags)], { env });
    return readFileSync(flags, 'utf8');
  };
  expect(move(withAddress('192.0.2.11'))).toBe(withAddress('192.0.2.1'));
  expect(move(withAddress('192.0.2.1'))).toBe(withAddress('192.0.2.1'));
  expect(move('KUBELET_KUBEADM_ARGS=""\n')).toBe('KUBELET_KUBEADM_ARGS=""\n');
  expect(readFileSync(log, 'utf8')).toBe('restart kubelet\n');
});
