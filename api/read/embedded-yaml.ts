import { LineCounter } from 'yaml';
import type { Wrong } from '../validation/wrong.ts';
import { findCause } from './yaml-documents.ts';
import { describeSyntaxError } from './yaml-errors.ts';
import { composeDocuments, type StreamLimits } from './yaml-stream.ts';
import { toValues } from './yaml-values.ts';

export type EmbeddedYaml = {
  /** Values of the documents that are not empty. Incomplete if there is an error. */
  readonly values: readonly unknown[];
  /** The first error, with its line in the embedded file. */
  readonly error: Wrong | undefined;
  /** Slips that kubectl tolerates, such as a repeated key. */
  readonly warnings: readonly Wrong[];
};

/** The limits are high, because CustomResourceDefinitions are large and deeply nested. */
const LIMITS: StreamLimits = { depth: 500, values: 100_000, schema: 'kubectl' };

/** Parses a YAML file that a manifest holds as a value, as kubectl would. Problems never quote the text, because it may hold secrets. */
export const readEmbeddedYaml = (text: string, mostValues = LIMITS.values): EmbeddedYaml => {
  const lines = new LineCounter();
  const withLine = (offset: number, wrong: Wrong): Wrong => ({
    ...wrong,
    message: `in its line ${lines.linePos(offset).line}, ${wrong.message}`,
  });
  const refuse = (offset: number, wrong: Wrong): EmbeddedYaml => ({ values: [], error: withLine(offset, wrong), warnings: [] });
  const composed = composeDocuments(text, lines, { ...LIMITS, values: mostValues });
  if ('stopped' in composed) return refuse(composed.stopped.offset, composed.stopped.wrong);
  const [first] = composed.documents.flatMap(({ errors }) => errors).toSorted((a, b) => a.pos[0] - b.pos[0]);
  if (first !== undefined) {
    const cause = findCause(text, first.pos[0]);
    return refuse(cause?.offset ?? first.pos[0], cause?.wrong ?? describeSyntaxError(first.code));
  }
  const [errors, warnings]: [Wrong[], Wrong[]] = [[], []];
  const options = {
    toPosition: () => ({ line: 1, column: 1 }),
    find: (offset: number, wrong: Wrong) => void errors.push(withLine(offset, wrong)),
    warn: (offset: number, wrong: Wrong) => void warnings.push(withLine(offset, wrong)),
    // The budget is twice the limit on YAML values, because expanding aliases adds values.
    budget: { nodes: 2 * mostValues, depth: LIMITS.depth },
  };
  const values = composed.documents.map((parsed) => toValues({ parsed, ...options }).value);
  return { values: values.filter((value) => value !== null), error: errors[0], warnings };
};
