import { describe, expect, test } from 'vitest';
import { changesBetween } from './support/changes.ts';
import { parseGood, problemsIn } from './support/parse-good.ts';
import { setSpec, writeManifest } from './support/small-manifest.ts';

const policy = (nodeProblemDetector: unknown): string => writeManifest(setSpec('RemediationPolicy', { nodeProblemDetector }));

/** A log monitor in the format of node-problem-detector's configuration files. */
const log = {
  plugin: 'filelog',
  pluginConfig: { timestamp: '^.{15}', message: '(?i)disk: (.*)', timestampFormat: 'Jan _2 15:04:05' },
  logPath: '/var/log/disk.log',
  lookback: '5m',
  bufferSize: 10,
  source: 'disk-monitor',
  metricsReporting: true,
  conditions: [{ type: 'DiskIsSlow', reason: 'DiskIsFast', message: 'the disk is fast' }],
  rules: [
    { type: 'temporary', reason: 'DiskRetries', pattern: 'retry \\d+' },
    { type: 'permanent', condition: 'DiskIsSlow', reason: 'DiskIsSlow', pattern: '.* took \\d+ s' },
  ],
};
const program = {
  ...log,
  plugin: 'custom',
  pluginConfig: { invoke_interval: '30s', timeout: '5s', max_output_length: 80, concurrency: 3 },
  rules: [
    { type: 'permanent', condition: 'DiskIsSlow', reason: 'DiskIsSlow', path: '/opt/disk.sh', args: ['--limit', '3'], timeout: '3s' },
  ],
};

describe('node-problem-detector in a RemediationPolicy', () => {
  test.for<readonly [what: string, written: unknown, expected: unknown]>([
    ['is off if nodeProblemDetector is omitted', undefined, undefined],
    ['is off if nodeProblemDetector is null', null, undefined],
    ['is on, without extra monitors, if nodeProblemDetector is {}', {}, { monitors: [] }],
    ['accepts a monitor that reads a log', { monitors: [log] }, { monitors: [log] }],
    ['accepts a monitor that runs a program', { monitors: [program] }, { monitors: [program] }],
  ])('node-problem-detector %s', ([, written, expected]) => {
    expect(parseGood(policy(written)).cluster.remediation?.problemDetector).toEqual(expected);
  });

  test('adding node-problem-detector changes existing Machines in place', () => {
    expect(changesBetween(parseGood(policy(undefined)).cluster, parseGood(policy({})).cluster)).toEqual([
      { field: 'RemediationPolicy(Cluster/demo).spec.nodeProblemDetector', from: undefined, to: { monitors: [] }, effect: 'nodes' },
    ]);
  });

  test.for<readonly [what: string, monitor: object, path: string, expected: string]>([
    ['a log plugin that needs a C library', { ...log, plugin: 'journald' }, 'plugin', 'use "kmsg", "filelog" or "custom"'],
    ['a log monitor without logPath', { ...log, logPath: undefined }, 'logPath', 'add it: the path of the log'],
    [
      'a log monitor without a timestamp format',
      { ...log, pluginConfig: { timestamp: '^.{15}', message: '(.*)' } },
      'pluginConfig.timestampFormat',
      'add it: the monitor needs it to parse log lines',
    ],
    [
      'a rule for a condition that the monitor does not declare',
      { ...log, conditions: [] },
      'rules[1].condition',
      'add it there, with reason and message for a healthy Node',
    ],
    [
      'a pattern that Go does not support',
      { ...log, rules: [{ type: 'temporary', reason: 'Odd', pattern: '(?!well)' }] },
      'rules[0].pattern',
      'write the pattern without lookahead, lookbehind and backreferences',
    ],
    [
      'an invalid pattern',
      { ...log, rules: [{ type: 'temporary', reason: 'Odd', pattern: '(' }] },
      'rules[0].pattern',
      'close each bracket, and write "\\(" for a bracket of the text itself',
    ],
    [
      'a custom monitor without the path of its program',
      { ...program, rules: [{ type: 'temporary', reason: 'Odd' }] },
      'rules[0].path',
      'add it: the path of a program on the Machine',
    ],
    [
      'a monitor name that contains a path',
      { ...log, source: '../passwd' },
      'source',
      'write lowercase letters, digits, "-" and ".", such as "disk-monitor"',
    ],
  ])('for node-problem-detector, %s is refused', ([, monitor, path, expected]) => {
    expect(problemsIn(policy({ monitors: [monitor] }))).toMatchObject([{ path: `spec.nodeProblemDetector.monitors[0].${path}`, expected }]);
  });
});

test.each([
  [
    'would be missing on new Machines causes a warning',
    '/opt/disk.sh',
    [expect.stringMatching(/rules\[0\]\.path: Not found: .*new Machines of KubeadmControlPlane demo-cp, .* do not have this program/)],
  ],
  ['is in /usr/bin causes no warning', '/usr/bin/true', []],
])('a node-problem-detector monitor whose program %s', (_what, path, expected) => {
  const monitor = { ...program, rules: [{ ...program.rules[0], path }] };
  expect(parseGood(policy({ monitors: [monitor] })).warnings).toEqual(expected);
});
