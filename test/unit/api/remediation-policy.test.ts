import { describe, expect, test } from 'vitest';
import { generateRemediationPolicy } from '../../../api/generate/remediation-policy.ts';
import { BUILT_IN_RULES } from '../../../api/remediation.ts';
import { changesBetween } from './support/changes.ts';
import { clusterOf, parseGood, problemsIn } from './support/parse-good.ts';
import { setSpec, writeManifest } from './support/small-manifest.ts';

const policy = (spec: object): string => writeManifest(setSpec('RemediationPolicy', spec));
const withPolicy = (spec: object) => parseGood(policy(spec)).cluster;
const withRule = (rule: object) => withPolicy({ rules: [rule] }).remediation?.rules;
const WITHOUT = clusterOf();

describe('RemediationPolicy', () => {
  test('the generated RemediationPolicy has the built-in rules, and gives the same cluster as a manifest without a policy', async () => {
    const text = generateRemediationPolicy({ cluster: 'demo' });
    await expect(text).toMatchFileSnapshot('../../golden/api/remediation-policy.yaml');
    expect(parseGood(`${text}---\n${writeManifest()}`)).toEqual({ cluster: WITHOUT, warnings: [] });
    for (const { signal } of BUILT_IN_RULES) expect(text).toContain(`signal: ${signal},`);
  });

  test.for<readonly [written: string, action: string, signal: string]>([
    ['Ready=Unknown', 'reprovision', 'Ready=Unknown'],
    ['MachineGone', 'ignore', 'MachineGone'],
    ['alert/Disk is slow', 'breakfix', 'alert/Disk is slow'],
    ['NodeGood=True', 'restart', 'NodeGood=True'],
    ['example.com/GpuLost', 'breakfix', 'example.com/GpuLost=True'],
  ])('a RemediationPolicy reads a rule for the signal %s', ([written, action, signal]) => {
    expect(withRule({ signal: written, action })).toEqual([{ signal, action, afterSeconds: 0 }]);
  });

  test('a RemediationPolicy reads the delay and the taint of a rule', () => {
    const taint = { key: 'example.com/disk', effect: 'NoSchedule' };
    expect(withRule({ signal: 'DiskPressure', action: 'breakfix', after: '1m30s', taint: { ...taint, value: '' } })).toEqual([
      { signal: 'DiskPressure=True', action: 'breakfix', afterSeconds: 90, taint },
    ]);
  });

  test("the order of a RemediationPolicy's rules makes no difference", () => {
    const rules = [
      { signal: 'B', action: 'restart' },
      { signal: 'A', action: 'restart' },
    ];
    expect(withPolicy({ rules })).toEqual(withPolicy({ rules: rules.toReversed() }));
  });

  test.for<readonly [written: unknown, isOff: boolean]>([
    ['off', true],
    [false, true],
    ['on', false],
    [true, false],
    [null, false],
    [undefined, false],
  ])('a RemediationPolicy can turn remediation off (spec.remediation: %j, off: %s)', ([remediation, isOff]) => {
    expect(withPolicy({ remediation }).remediation).toEqual(isOff ? { off: true } : undefined);
  });

  const rule = { signal: 'Ready=Unknown', action: 'restart' };
  const anyAction = '"restart", "reprovision", "breakfix" or "ignore"';
  const noRestart = 'use "reprovision", "breakfix" or "ignore"';
  test.for<readonly [what: string, rule: object, field: string, expected: string]>([
    ['a rule that restarts a Machine that is gone', { signal: 'MachineGone', action: 'restart' }, 'action', noRestart],
    ['a rule that restarts a Machine whose Node is gone', { signal: 'NodeGone', action: 'restart' }, 'action', noRestart],
    ['a rule that matches every healthy Node', { ...rule, signal: 'Ready' }, 'signal', 'use the status "False" or "Unknown"'],
    ['a signal in the wrong letter case', { ...rule, signal: 'ready=Unknown' }, 'signal', 'use "Ready"'],
    [
      'a mistyped signal',
      { ...rule, signal: 'MachineStoped' },
      'signal',
      'use "MachineStopped", or "MachineStoped=True" for a condition of that name',
    ],
    [
      'an alert in the wrong letter case',
      { ...rule, signal: 'alert/kubeNodeNotReady', action: 'ignore' },
      'signal',
      'use "alert/KubeNodeNotReady"',
    ],
    ['an alert without a name', { ...rule, signal: 'alert/' }, 'signal', 'write one such as "alert/KubeNodeNotReady"'],
    ['a status on a signal that is not a Node condition', { ...rule, signal: 'MachineStopped=True' }, 'signal', 'use "MachineStopped"'],
    ['an unknown status', { ...rule, signal: 'Ready=Maybe' }, 'signal', 'write "Ready=Unknown", with True, False or Unknown'],
    ['a rule without a signal', { ...rule, signal: '' }, 'signal', 'write one such as "Ready" or "KernelDeadlock"'],
    ['a rule without an action', { signal: 'Ready=Unknown' }, 'action', `add it: ${anyAction}`],
    ['an action that does not exist', { ...rule, action: 'pray' }, 'action', `use ${anyAction}`],
    ['a rule with "rung"', { signal: 'Own', rung: 'restart' }, 'rung', 'write action in its place'],
    ['an unknown field', { ...rule, colour: 'red' }, 'colour', 'use one of signal, action, after, taint'],
    ['a duration with an unknown unit', { ...rule, after: '5 parsecs' }, 'after', 'write a duration such as "90s", "10m" or "1h30m"'],
    [
      'a taint reserved by Kubernetes',
      { ...rule, taint: { key: 'node.kubernetes.io/unreachable', effect: 'NoSchedule' } },
      'taint.key',
      'use a domain of your own, such as "example.com/disk"',
    ],
  ])('in a RemediationPolicy, %s is refused', ([, wrong, field, expected]) => {
    expect(problemsIn(policy({ rules: [wrong] }))).toMatchObject([{ path: `spec.rules[0].${field}`, expected }]);
  });

  test.for<readonly [what: string, spec: object, path: string, expected: string]>([
    [
      'a signal named twice',
      {
        rules: [
          { signal: 'KernelDeadlock', action: 'restart' },
          { signal: 'KernelDeadlock=True', action: 'ignore' },
        ],
      },
      'spec.rules[1]',
      'keep one of them',
    ],
    [
      'one taint with two values',
      {
        rules: ['A', 'B'].map((value) => ({
          signal: value,
          action: 'ignore',
          taint: { key: 'example.com/sick', value, effect: 'NoSchedule' },
        })),
      },
      'spec.rules[1].taint.value',
      'use "A", or another key',
    ],
    ['a value of remediation that is neither on nor off', { remediation: 'half' }, 'spec.remediation', 'use "on" or "off"'],
    ['the name of another cluster', { clusterName: 'other' }, 'spec.clusterName', 'use "demo"'],
  ])('in a RemediationPolicy, %s is refused', ([, spec, path, expected]) => {
    expect(problemsIn(policy(spec))).toMatchObject([{ path, expected }]);
  });

  test('adding, changing or removing a RemediationPolicy replaces no Machine, and the plan lists its changed rules', () => {
    const changed = withPolicy({
      remediation: 'off',
      rules: [
        { signal: 'Ready=Unknown', action: 'restart', after: '60s' },
        { signal: 'Own', action: 'breakfix' },
      ],
    });
    const field = 'RemediationPolicy(Cluster/demo).spec';
    expect(changesBetween(WITHOUT, changed)).toEqual([
      { field: `${field}.remediation`, from: 'on', to: 'off', effect: 'record' },
      { field: `${field}.rules[Own=True]`, from: undefined, to: { action: 'breakfix', after: '0s' }, effect: 'record' },
      { field: `${field}.rules[Ready=Unknown].after`, from: '10s', to: '1m', effect: 'record' },
    ]);
    expect(changesBetween(changed, WITHOUT).map(({ effect }) => effect)).toEqual(['record', 'record', 'record']);
  });
});
