import { setTimeout as delay } from 'node:timers/promises';
import { msToTs } from '@temporalio/common/time';
import { messageOf, NeedsAdministratorError, SetupError } from '../errors.ts';
import { searchAttributes } from './search-attributes.ts';
import { withDeadline, type TemporalSession } from './session.ts';

const READY_TIMEOUT_MS = 30_000;
const RETENTION = '30 days';
// Values of temporal.api.enums.v1.IndexedValueType.
const indexedValueTypes = { Keyword: 2, Bool: 5 } as const;

/**
 * Waits until Temporal's namespace answers, and adds the search attributes that Slipway's workflows need. `retain` also
 * sets how long histories are kept; use it only for Slipway's own server.
 */
export async function prepareNamespace(session: TemporalSession, options: { readonly retain: boolean }): Promise<void> {
  await untilNamespaceAnswers(session);
  if (options.retain) {
    await withDeadline(session, () =>
      session.connection.workflowService.updateNamespace({
        namespace: session.target.namespace,
        config: { workflowExecutionRetentionTtl: msToTs(RETENTION) },
      }),
    );
  }
  await ensureSearchAttributes(session);
}

/** Waits for the namespace, because the development server accepts connections before its namespace can be read. */
async function untilNamespaceAnswers(session: TemporalSession): Promise<void> {
  const { namespace, address } = session.target;
  const deadline = Date.now() + READY_TIMEOUT_MS;
  for (;;) {
    try {
      await withDeadline(session, () => session.connection.workflowService.describeNamespace({ namespace }), 5_000);
      return;
    } catch (cause) {
      if (Date.now() > deadline) {
        throw new SetupError({
          what: `Temporal's namespace "${namespace}" does not answer`,
          where: address,
          next: ['check TEMPORAL_NAMESPACE', 'slipway status'],
          cause,
        });
      }
      await delay(100);
    }
  }
}

async function ensureSearchAttributes(session: TemporalSession): Promise<void> {
  const { namespace } = session.target;
  const operator = session.connection.operatorService;
  try {
    const present = await withDeadline(session, () => operator.listSearchAttributes({ namespace }));
    const missing = Object.entries(searchAttributes).filter(([name]) => present.customAttributes[name] === undefined);
    if (missing.length === 0) return;
    await withDeadline(session, () =>
      operator.addSearchAttributes({
        namespace,
        searchAttributes: Object.fromEntries(missing.map(([name, type]) => [name, indexedValueTypes[type]])),
      }),
    );
  } catch (cause) {
    const flags = Object.entries(searchAttributes).map(([name, type]) => `--name ${name} --type ${type}`);
    throw new NeedsAdministratorError({
      what: `Slipway's search attributes cannot be registered in Temporal: ${messageOf(cause)}`,
      where: `${session.target.address}, namespace ${namespace}`,
      unchanged: 'no worker was started',
      next: [
        "as Temporal's administrator, run:",
        ...flags.map((flag) => `temporal operator search-attribute create --namespace ${namespace} ${flag}`),
      ],
      cause,
    });
  }
}
