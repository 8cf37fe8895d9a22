import { expect, test } from 'vitest';
import { missingCapabilities } from '../../../activities/docker/capabilities.ts';

const status = (bounding: string): string =>
  `Name:\tcontainerd-shim\nCapEff:\t0000000000000000\nCapBnd:\t${bounding}\nCapAmb:\t0000000000000000\n`;

test.each([
  ['a process with all capabilities', '000001ffffffffff', '40\n', []],
  ['a host without CAP_SYS_RESOURCE', '000001fffeffffff', '40\n', ['CAP_SYS_RESOURCE']],
  ['a host that lacks several', '000001fffedfffff', '40\n', ['CAP_SYS_ADMIN', 'CAP_SYS_RESOURCE']],
  ['an older kernel, which has no PERFMON, BPF and CHECKPOINT_RESTORE', '0000003fffffffff', '37\n', []],
  ['a kernel with capabilities that have no name yet', '000003ffffffffff', '41\n', []],
])('the missing Linux capabilities are found in the bounding set of %s', (_, bounding, last, expected) => {
  expect(missingCapabilities(status(bounding), last)).toEqual(expected);
});

test.each([
  ['', '40\n'],
  ['cat: /proc/0/status: No such file or directory\n', '40\n'],
  [status('000001ffffffffff'), ''],
])('parsing Linux capabilities returns undefined if the process status %j or the highest capability number %j is invalid', (text, last) => {
  expect(missingCapabilities(text, last)).toBeUndefined();
});
