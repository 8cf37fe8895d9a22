import type { Writable } from 'node:stream';
import { DefaultLogger, type LogEntry } from '@temporalio/worker';
import pino from 'pino';
import { defined } from '../api/defined.ts';
import { scrub } from '../domain/secrets/scrub.ts';
import { printableJson } from '../domain/printable.ts';

const methods = { TRACE: 'trace', DEBUG: 'debug', INFO: 'info', WARN: 'warn', ERROR: 'error' } as const;

/** Bytes of log lines that may wait for a reader that has stopped reading. */
const MOST_WAITING_BYTES = 1024 * 1024;

/** Creates a logger that writes one JSON line per event. Removes secrets, because users share logs. */
export function createLogger(destination: pino.DestinationStream = droppingLines(process.stderr)): DefaultLogger {
  const sink = pino({ base: null, timestamp: pino.stdTimeFunctions.isoTime }, destination);
  return new DefaultLogger('INFO', (entry: LogEntry) => {
    const meta: Readonly<Record<string, unknown>> = JSON.parse(scrub(JSON.stringify(entry.meta ?? {}, describeErrors)));
    sink[methods[entry.level]]({ ...subjectOf(meta), meta }, scrub(entry.message));
  });
}

/**
 * Returns a destination that drops the lines that `stream` cannot take, as on a full disk, and logs their number once it can. pino's own
 * destination would end the process, or keep every line in memory.
 */
export function droppingLines(stream: Writable): pino.DestinationStream {
  let dropped = 0;
  stream.on('error', () => undefined);
  return {
    write(given) {
      const line = printableJson(given);
      if (stream.writableLength > MOST_WAITING_BYTES) return void (dropped += 1);
      const before = dropped;
      dropped = 0;
      const note = { level: 40, time: new Date().toISOString(), meta: { lines: before }, msg: 'log lines could not be written' };
      // The note begins on a new line, because a full disk may have taken half of the line before it.
      stream.write(before === 0 ? line : `\n${JSON.stringify(note)}\n${line}`, (error) => {
        if (error) dropped += before + 1;
      });
    },
  };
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
