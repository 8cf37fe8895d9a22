import pc from 'picocolors';
import type { Reporter } from '../client/reporter.ts';
import { printable } from '../domain/printable.ts';

export type Colors = ReturnType<typeof pc.createColors>;

type Stream = { readonly isTTY?: boolean };

/**
 * Returns the colours for one stream. picocolors itself checks only stdout, but messages go to stderr. NO_COLOR
 * (https://no-color.org) overrides all other settings.
 */
export function colorsFor(stream: Stream): Colors {
  const { env } = process;
  const refused = (env['NO_COLOR'] ?? '') !== '';
  const forced = (env['FORCE_COLOR'] ?? '') !== '' && env['FORCE_COLOR'] !== '0';
  const terminal = stream.isTTY === true && env['TERM'] !== 'dumb';
  return pc.createColors(!refused && (forced || terminal));
}

/** Returns whether a stream is a terminal with cursor movement, so that the CLI can redraw its progress tree in place. */
export function isLiveTerminal(stream: Stream): boolean {
  return stream.isTTY === true && process.env['TERM'] !== 'dumb' && (process.env['CI'] ?? '') === '';
}

/** Returns whether the CLI can prompt the user, which needs a terminal on both stdin and stderr. */
export function canAsk(): boolean {
  return process.stdin.isTTY && process.stderr.isTTY;
}

/** Writes a table, a log or other text to stdout. */
export function writeData(text: string): void {
  writeDocument(withOnlyColors(text, process.stdout));
}

/** Writes a manifest or another document to stdout as it is. Its format does the escaping. */
export function writeDocument(text: string): void {
  process.stdout.write(text.endsWith('\n') ? text : `${text}\n`);
}

/** The codes of bold, dim and the colours that Slipway uses, and of their ends. */
// oxlint-disable-next-line no-control-regex -- these are the terminal's codes
const ownColors = /(\u001B\[(?:1|2|22|3[12369])m)/;

/** Escapes all that a terminal would interpret, because any message may quote a Node, a host, a chart or a provisioner. */
function withOnlyColors(text: string, stream: Stream): string {
  if (!colorsFor(stream).isColorSupported) return printable(text);
  return text
    .split(ownColors)
    .map((part, index) => (index % 2 === 0 ? printable(part) : part))
    .join('');
}

/** Amount of output on stderr: only errors (-q), messages without routine progress, all messages, or also each request (-v). */
export type Verbosity = 'quiet' | 'brief' | 'normal' | 'verbose';

let verbosity: Verbosity = 'normal';

/** Sets the verbosity for the rest of the process. */
export function setVerbosity(chosen: Verbosity): void {
  verbosity = chosen;
}

export function currentVerbosity(): Verbosity {
  return verbosity;
}

/** Writes a message for users to stderr, unless -q is set. */
export function writeStory(text: string): void {
  if (verbosity !== 'quiet') writeProblem(text);
}

export function writeSuccess(text: string): void {
  writeStory(`${colorsFor(process.stderr).green('✓')} ${text}`);
}

export function writeWarning(text: string): void {
  writeStory(`${colorsFor(process.stderr).yellow('!')} ${text}`);
}

/** Writes a part of an error to stderr, even if -q is set. */
export function writeProblem(text: string): void {
  process.stderr.write(withOnlyColors(text.endsWith('\n') ? text : `${text}\n`, process.stderr));
}

/** Writes details of a request to stderr, only if -v is set. */
export function writeTrace(text: string): void {
  if (verbosity === 'verbose') writeProblem(colorsFor(process.stderr).dim(text));
}

/** Prints the client's messages. */
export const terminalReporter: Reporter = { trace: writeTrace, waiting: writeStory, success: writeSuccess, warning: writeWarning };
