import { closeSync, fstatSync, openSync, readFileSync, readSync } from 'node:fs';

/** Returns the fields of the JSON object in a file; none if the file is missing or has other content. */
export function readJsonFields(path: string): Readonly<Record<string, unknown>> {
  try {
    return { ...JSON.parse(readFileSync(path, 'utf8')) };
  } catch {
    return {};
  }
}

export function readTail(path: string, bytes: number): Buffer {
  const file = openSync(path, 'r');
  try {
    const tail = Buffer.alloc(bytes);
    return tail.subarray(0, readSync(file, tail, 0, bytes, Math.max(0, fstatSync(file).size - bytes)));
  } finally {
    closeSync(file);
  }
}

/** Returns the last lines of a log, for an error message; "" if it cannot be read. A log can be too large to read whole. */
export function lastLogLines(log: string, count = Infinity): string {
  try {
    const tail = readTail(log, 64 * 1024).toString();
    return tail.trimEnd().split('\n').slice(-count).join('\n');
  } catch {
    return '';
  }
}
