import { Document, isMap, isSeq } from 'yaml';
import { defined } from '../defined.ts';
import { apiVersionOf } from '../kinds.ts';
import { BUILT_IN_RULES } from '../remediation.ts';
import { writeSeconds } from '../validation/durations.ts';

const HEAD = ` What begins a repair: a signal that lasts for as long as "after" says, and the action that is tried first
 (restart, reprovision, breakfix; ignore: none). Add it to the cluster's manifest, and change what is to be different:
 a rule that is taken out is the built-in one again. "remediation: off" has nothing repaired.
 "nodeProblemDetector: {}" has Nodes tell what only their machines know, such as KernelDeadlock.`;

/**
 * Returns the built-in remediation rules as a RemediationPolicy with one line for each signal. Applying it unchanged
 * changes nothing.
 */
export const generateRemediationPolicy = ({ cluster, namespace }: { readonly cluster: string; readonly namespace?: string }): string => {
  const document = new Document({
    apiVersion: apiVersionOf('RemediationPolicy'),
    kind: 'RemediationPolicy',
    metadata: { name: cluster, ...defined({ namespace }) },
    spec: {
      clusterName: cluster,
      remediation: 'on',
      rules: BUILT_IN_RULES.map(({ signal, rung, afterSeconds }) => ({ signal, action: rung, after: writeSeconds(afterSeconds) })),
    },
  });
  document.commentBefore = HEAD;
  const rules = document.getIn(['spec', 'rules']);
  for (const rule of isSeq(rules) ? rules.items : []) if (isMap(rule)) rule.flow = true;
  return document.toString({ indentSeq: false, lineWidth: 0, flowCollectionPadding: false });
};
