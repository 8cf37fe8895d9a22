import { z } from 'zod';
import { LIMITS } from '../limits.ts';
import { REMEDIATION_ACTIONS } from '../remediation.ts';
import { checkDuration } from '../validation/durations.ts';
import { checkSignal, checkTaint, normalizeSignal } from '../validation/signals.ts';
import { missing, type Wrong } from '../validation/wrong.ts';
import { addWrong, list, notSupported, object, text } from './fields.ts';
import { headOf, status } from './metadata.ts';
import { taintFields } from './node-registration.ts';
import { problemDetector } from './problem-detector.ts';

/** Converts a boolean to "on" or "off". Tools that follow YAML 1.1 write "on" and "off" as true and false. */
const readSwitch = (value: unknown): unknown => (typeof value === 'boolean' ? (value ? 'on' : 'off') : value);

/** Remediation signals for which a rule may not choose a restart, each with the reason. */
const NOT_RESTARTED: Readonly<Record<string, string>> = {
  MachineGone: 'the machine no longer exists, so it cannot be restarted',
  NodeGone: 'a restart alone would bring the Node back without its labels and taints',
};

const ACTIONS = z.enum([...REMEDIATION_ACTIONS, 'ignore']);

const rule = object({
  signal: text(checkSignal)
    .transform(normalizeSignal)
    .describe(
      'A condition of a Node with its status (`Ready=Unknown`; `=True` may be left out), `MachineStopped`, `MachineGone`, `NodeGone`, `APIServerDown`, `LivenessProbeFailed`, or an alert of Prometheus (`alert/KubeNodeNotReady`).',
    ),
  // Optional here, so that a later check can list the actions in its error.
  action: ACTIONS.optional().describe('What Slipway tries first; `ignore`: nothing.'),
  rung: notSupported('is now called action', 'write action in its place'),
  after: text(checkDuration).optional().meta({ description: 'How long the signal must last before the action begins.', default: '0s' }),
  taint: object(taintFields)
    .superRefine(({ key }, context) => addWrong(context, ['key'], checkTaint(key)))
    .optional()
    .describe('Taint that the Node has while the signal lasts.'),
})
  .transform(({ action, rung: _refused, ...others }, context) => {
    const refuse = (wrong: Wrong): never => {
      addWrong(context, ['action'], wrong);
      return z.NEVER;
    };
    if (action === undefined) return refuse(missing('add it: "restart", "reprovision", "breakfix" or "ignore"'));
    const message = action === 'restart' ? NOT_RESTARTED[others.signal] : undefined;
    if (message !== undefined) {
      return refuse({ reason: 'Unsupported value', message, expected: 'use "reprovision", "breakfix" or "ignore"' });
    }
    return { ...others, action };
  })
  .meta({ anyOf: [{ type: 'object', required: ['action'] }] });

type Tainting = { readonly taint?: { readonly key: string; readonly value?: string | undefined; readonly effect: string } | undefined };

/** Refuses rules that give different values to one taint, because a Node has only one taint for each key and effect. */
const checkTaintValues = (rules: readonly Tainting[], context: z.RefinementCtx): void => {
  const values = new Map<string, string>();
  for (const [index, { taint }] of rules.entries()) {
    if (taint === undefined) continue;
    const id = `${taint.key}:${taint.effect}`;
    const [value, before = value] = [taint.value ?? '', values.get(id)];
    values.set(id, before);
    if (value !== before) {
      addWrong(context, [index, 'taint', 'value'], {
        message: 'another rule gives this taint another value',
        expected: `use "${before}", or another key`,
      });
    }
  }
};

/** Slipway's own kind: which signals start a remediation, after what time, and which action comes first. */
export const remediationPolicySchema = object({
  ...headOf('RemediationPolicy'),
  spec: object({
    clusterName: text().describe('Name of the Cluster.'),
    remediation: z
      .preprocess(readSwitch, z.enum(['on', 'off']).optional())
      .meta({ enum: ['on', 'off', true, false], description: 'off: Slipway remediates no Machine automatically.', default: 'on' }),
    rules: list(rule, { max: LIMITS.remediationRules, key: ({ signal }) => signal })
      .superRefine(checkTaintValues)
      .optional()
      .describe('Each rule replaces the built-in rule for its signal. `slipway generate remediation-policy` prints the built-in rules.'),
    nodeProblemDetector: problemDetector
      .optional()
      .describe(
        'Runs node-problem-detector on each Machine, so that its conditions can start remediations. `{}` uses the built-in monitors.',
      ),
  }),
  status,
});
