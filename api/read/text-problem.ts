import { defined } from '../defined.ts';
import type { ManifestProblem } from './manifest-problem.ts';
import type { Wrong } from '../validation/wrong.ts';

/** Creates a problem that concerns a manifest file's text, such as its encoding, rather than a field. */
export const problemOfText = ({
  source,
  document = 1,
  position = { line: 1, column: 1 },
  wrong: { reason = 'Syntax error', ...wrong },
}: {
  readonly source: string | undefined;
  readonly document?: number;
  readonly position?: { readonly line: number; readonly column: number };
  readonly wrong: Wrong;
}): ManifestProblem => ({ ...defined({ source }), document, path: '', ...position, reason, ...wrong });
