import { expect, test } from 'vitest';
import { parse } from 'yaml';
import type { ProblemMonitor } from '../../../../api/problem-monitors.ts';
import { BUILT_IN_RULES } from '../../../../api/remediation.ts';
import { checkGoPattern } from '../../../../api/validation/go-patterns.ts';
import { builtInMonitors } from '../../../../domain/node/built-in-monitors.ts';
import { renderProblemDetector, withoutMissing } from '../../../../domain/node/problem-detector.ts';

const node = { name: 'demo-md-0-x', hasOwnKernel: true };
const disk: ProblemMonitor = {
  plugin: 'custom',
  source: 'disk-monitor',
  conditions: [{ type: 'DiskIsSlow', reason: 'DiskIsFast', message: 'the disk is fast' }],
  rules: [{ type: 'permanent', condition: 'DiskIsSlow', reason: 'DiskIsSlow', path: '/opt/disk.sh' }],
};
const contentOf = (setup: ReturnType<typeof renderProblemDetector>, path: string): string =>
  setup.files.find((file) => file.path === path)?.content ?? '';

test("every permanent condition of node-problem-detector's built-in monitors has a remediation rule", () => {
  const known = BUILT_IN_RULES.map(({ signal }) => signal);
  for (const { conditions, rules } of builtInMonitors(node)) {
    const types = conditions.map(({ type }) => type);
    expect(types.filter((type) => !known.includes(`${type}=True`))).toEqual([]);
    expect(rules.filter(({ type, condition = '' }) => type === 'permanent' && !types.includes(condition))).toEqual([]);
    expect(rules.map(({ pattern = '' }) => checkGoPattern(pattern)).filter((wrong) => wrong !== undefined)).toEqual([]);
  }
});

test.each([
  ['KernelDeadlock', 'INFO: task containerd-shim:4711 blocked for more than 120 seconds.'],
  ['ReadonlyFilesystem', 'EXT4-fs (sda1): Remounting filesystem read-only'],
  ['XfsShutdown', 'XFS (sdb1): Corruption of in-memory data detected.  Shutting down filesystem'],
  ['CperHardwareErrorFatal', '{1}[Hardware Error]: event severity: fatal'],
])("node-problem-detector's built-in monitors recognize %s in the log line: %s", (condition, line) => {
  const rules = builtInMonitors(node).flatMap((monitor) => monitor.rules);
  // node-problem-detector matches a pattern up to the end of the line.
  const found = rules.filter(({ pattern }) => pattern !== undefined && new RegExp(`${pattern}$`).test(line));
  expect(found.map((rule) => rule.condition)).toContain(condition);
});

test("a user's monitor for node-problem-detector runs beside the built-in ones, or replaces the one with the same name", () => {
  const beside = renderProblemDetector({ monitors: [disk] }, node);
  expect(beside.mark).toContain(
    '--config.custom-plugin-monitor=/etc/node-problem-detector/disk-monitor.json,/etc/node-problem-detector/service-monitor.json',
  );
  expect(beside.mark).toContain('--config.system-log-monitor=/etc/node-problem-detector/kernel-monitor.json');
  expect(parse(contentOf(beside, '/etc/node-problem-detector/disk-monitor.json'))).toEqual(disk);
  const instead = renderProblemDetector({ monitors: [{ ...disk, source: 'kernel-monitor' }] }, node);
  expect(instead.mark).not.toContain('system-log-monitor');
});

test('a node-problem-detector monitor whose program is missing on a Machine is left out there, and the others run', () => {
  const other = {
    ...disk,
    source: 'gpu-monitor',
    rules: [{ ...disk.rules[0], type: 'temporary' as const, reason: 'Gpu', path: '/opt/gpu.sh' }],
  };
  const wanted = { monitors: [disk, other] };
  expect(renderProblemDetector(wanted, node).findMissing).toBe(
    "[ -e '/opt/disk.sh' ] || printf '%s\\n' '/opt/disk.sh'\n[ -e '/opt/gpu.sh' ] || printf '%s\\n' '/opt/gpu.sh'",
  );
  expect(withoutMissing(wanted, ['/opt/gpu.sh'])).toEqual({
    detector: { monitors: [disk] },
    leftOut: ['monitor gpu-monitor does not run: the Machine has no /opt/gpu.sh'],
  });
  expect(renderProblemDetector({ monitors: [] }, node).findMissing).toBe('');
});

test("node-problem-detector's fingerprint changes with its configuration, and is written after all other files", () => {
  const [one, other] = [renderProblemDetector({ monitors: [] }, node), renderProblemDetector({ monitors: [disk] }, node)];
  expect(one.mark).not.toBe(other.mark);
  expect(one.files.at(-1)?.content).toBe(one.mark);
});

test("node-problem-detector's files list its condition types, so that they can be removed from the Node later", () => {
  const types = contentOf(renderProblemDetector({ monitors: [disk] }, node), '/etc/node-problem-detector/conditions').split('\n');
  expect(types).toContain('DiskIsSlow');
});

test("node-problem-detector reports under its Node's name", () => {
  expect(renderProblemDetector({ monitors: [] }, node).mark).toContain('--hostname-override=demo-md-0-x ');
});

test.each([
  [true, { plugin: 'kmsg', logPath: '/dev/kmsg' }],
  [false, { plugin: 'filelog', logPath: '/var/log/kern.log' }],
])(
  'node-problem-detector reads /dev/kmsg if the machine has its own kernel, else /var/log/kern.log (own kernel: %s)',
  (hasOwnKernel, log) => {
    const setup = renderProblemDetector({ monitors: [] }, { ...node, hasOwnKernel });
    expect(parse(contentOf(setup, '/etc/node-problem-detector/kernel-monitor.json'))).toMatchObject(log);
  },
);
