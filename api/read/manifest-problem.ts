/** Categories of manifest problems: those of Kubernetes' field errors, and Slipway's own for files and warnings. */
export type ProblemReason =
  | 'Invalid value'
  | 'Required value'
  | 'Unsupported value'
  | 'Duplicate value'
  | 'Forbidden'
  | 'Not found'
  | 'Too long'
  | 'Unknown field'
  | 'Unused document'
  | 'Syntax error'
  | 'Not used'
  | 'Insecure'
  | 'Ends soon'
  | 'Differs';

export type ManifestProblem = {
  /** Name of the manifest file that has the problem. */
  readonly source?: string;
  /** Position of the document in the file, from 1. Empty documents are not counted. */
  readonly document: number;
  readonly kind?: string;
  readonly name?: string;
  /** Path of the field, for example "spec.replicas"; "" for the whole document. */
  readonly path: string;
  /** Line of the problem in the file, counted from 1. */
  readonly line: number;
  /** Column of the problem in its line, counted from 1. */
  readonly column: number;
  readonly reason: ProblemReason;
  /** The value as the user wrote it, with strings in quotes; "(hidden)" if the field may hold a secret. */
  readonly value?: string;
  /** Message that tells the user what is wrong with the value. */
  readonly message: string;
  /** How the user can correct the value, as an instruction. */
  readonly expected: string;
};

/**
 * Returns a problem as one line in the style of Kubernetes' field errors:
 * `demo.yaml:42:13: KubeadmControlPlane/demo: spec.replicas: Invalid value: 2: must be odd: …; use 1, 3, 5 or 7`
 */
export const describeProblem = (problem: ManifestProblem): string => {
  const place = `${problem.source ?? `document ${problem.document}`}:${problem.line}:${problem.column}`;
  const owner = problem.kind === undefined ? [] : [problem.name === undefined ? problem.kind : `${problem.kind}/${problem.name}`];
  const field = problem.path === '' ? [] : [problem.path];
  const value = problem.value === undefined ? [] : [problem.value];
  return `${[place, ...owner, ...field, problem.reason, ...value, problem.message].join(': ')}; ${problem.expected}`;
};

/** Sorts problems by file and position, so that the user can correct each file from top to bottom. */
export const sortProblems = (problems: readonly ManifestProblem[]): readonly ManifestProblem[] =>
  [...problems].sort(
    (a, b) =>
      compareText(a.source ?? '', b.source ?? '') ||
      a.line - b.line ||
      a.column - b.column ||
      compareText(a.path, b.path) ||
      compareText(a.message, b.message),
  );

const compareText = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);
