import { checkExpression } from '../cel-expression.ts';
import { DEFAULT_CHECK_TIMEOUT_MS } from '../cluster-check.ts';
import { checkAtLeast, checkDuration, writeSeconds } from '../validation/durations.ts';
import { checkNamespace } from '../validation/names.ts';
import { checkThat, conflictsWith } from '../validation/wrong.ts';
import { addWrong, object, text } from './fields.ts';
import { labelSelector } from './label-selector.ts';
import { headOf, status } from './metadata.ts';

const checkApiVersion = checkThat(/^([a-z0-9][-a-z0-9.]{0,252}\/)?[a-z][-a-z0-9]{0,62}$/, {
  message: 'is not an API version',
  expected: 'write it as the objects do, such as "v1" or "apps/v1"',
});

const checkKind = checkThat(/^[A-Za-z][-A-Za-z0-9]{0,62}$/, {
  message: 'is not a kind',
  expected: 'write it as the objects do, such as "Deployment"',
});

/** Accepts more than DNS names, because some kinds have names such as "system:node". */
const checkAnyName = checkThat(/^[^\s/%,=\\]{1,253}$/, {
  message: 'is not the name of an object',
  expected: 'write one name, without its namespace',
});

/** Schema of Slipway's ClusterCheck kind. */
export const clusterCheckSchema = object({
  ...headOf('ClusterCheck'),
  spec: object({
    clusterName: text().describe('Name of the Cluster.'),
    objects: object({
      apiVersion: text(checkApiVersion).describe('API version of the objects, such as `apps/v1`.'),
      kind: text(checkKind).describe('Kind of the objects. It may be a custom resource.'),
      namespace: text(checkNamespace).optional().describe('Default: all namespaces.'),
      name: text(checkAnyName).optional().describe('Name of an object that must exist. Not together with `selector`.'),
      selector: labelSelector().optional().describe('Selects objects by their labels. The check passes if there are none.'),
    }).superRefine(({ name, selector }, context) => {
      if (name !== undefined && selector !== undefined) addWrong(context, ['selector'], conflictsWith('name'));
    }),
    expression: text(checkExpression).describe('CEL expression that must be true for every `object`.'),
    timeout: text(checkDuration, checkAtLeast(1000, 'one second', '10m'))
      .optional()
      .meta({ description: 'How long a Machine waits for the check to pass.', default: writeSeconds(DEFAULT_CHECK_TIMEOUT_MS / 1000) }),
  }),
  status,
});
