import { Document, isMap, isSeq } from 'yaml';
import { defined } from '../defined.ts';
import { apiVersionOf } from '../kinds.ts';
import { BUILT_IN_RULES } from '../remediation.ts';
import { writeSeconds } from '../validation/durations.ts';

const HEAD = ` Each rule starts a remediation when its signal has lasted for "after". "action" is tried first
 (restart, reprovision, breakfix; ignore: none). Add this document to the cluster's manifest, and change the rules.
 A rule that you remove falls back to the built-in one. "remediation: off" turns automatic remediation off.
 "nodeProblemDetector: {}" makes Nodes report faults that only their machines can see, such as KernelDeadlock.`;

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
      rules: BUILT_IN_RULES.map(({ signal, action, afterSeconds }) => ({ signal, action, after: writeSeconds(afterSeconds) })),
    },
  });
  document.commentBefore = HEAD;
  const rules = document.getIn(['spec', 'rules']);
  for (const rule of isSeq(rules) ? rules.items : []) if (isMap(rule)) rule.flow = true;
  return document.toString({ indentSeq: false, lineWidth: 0, flowCollectionPadding: false });
};
