import { DefaultLogger, type LogEntry } from '@temporalio/worker';
import pino from 'pino';
import { defined } from '../api/defined.ts';
import { scrub } from '../domain/secrets/scrub.ts';

const methods = { TRACE: 'trace', DEBUG: 'debug', INFO: 'info', WARN: 'warn', ERROR: 'error' } as const;

/** Creates a logger that writes one JSON line per event. Removes secrets, because users share logs. */
export function createLogger(destination: pino.DestinationStream = pino.destination(2)): DefaultLogger {
  const sink = pino({ base: null, timestamp: pino.stdTimeFunctions.isoTime }, destination);
  return new DefaultLogger('INFO', (entry: LogEntry) => {
    const meta: Readonly<Record<string, unknown>> = JSON.parse(scrub(JSON.stringify(entry.meta ?? {}, describeErrors)));
    sink[methods[entry.level]]({ ...subjectOf(meta), meta }, scrub(entry.message));
  });
}

/** Returns the fields by which users filter the log. The IDs of a cluster's workflows begin with "cluster/NAME". */
function subjectOf(meta: Readonly<Record<string, unknown>>) {
  const [cluster, operation, workflow] = ['cluster', 'operation', 'workflowId'].map((name) => meta[name]).map(textOf);
  return defined({ cluster: cluster ?? /^cluster\/([^/]+)/.exec(workflow ?? '')?.[1], operation, workflow });
}

function textOf(value: unknown): string | undefined {
  return typeof value === 'string' && value !== '' ? value : undefined;
}

function describeErrors(_key: string, value: unknown): unknown {
  if (value instanceof Error) return `${value.name}: ${value.message}`;
  return typeof value === 'bigint' ? String(value) : value;
}
