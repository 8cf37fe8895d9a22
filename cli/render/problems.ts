import { sortProblems, type ManifestProblem } from '../../api/read/manifest-problem.ts';
import type { Colors } from '../terminal.ts';

/**
 * Returns all problems of a manifest in the order of the file, each on two lines:
 *   demo.yaml:42:13  KubeadmControlPlane/demo  spec.replicas: Invalid value: 2: must be odd
 *                    expected: 1, 3, 5 or 7
 */
export function renderProblems(problems: readonly ManifestProblem[], colors: Colors): string {
  const width = Math.max(0, ...problems.map((problem) => placeOf(problem).length));
  const lines = sortProblems(problems).flatMap((problem) => [
    `  ${colors.cyan(placeOf(problem).padEnd(width))}  ${colors.bold(ownerOf(problem))}  ${statementOf(problem)}\n`,
    `  ${' '.repeat(width)}  ${colors.dim('expected:')} ${problem.expected}\n`,
  ]);
  return lines.join('');
}

function placeOf(problem: ManifestProblem): string {
  return `${problem.source ?? 'manifest'}:${problem.line}:${problem.column}`;
}

function ownerOf(problem: ManifestProblem): string {
  const document = `document ${problem.document}`;
  if (problem.kind === undefined) return document;
  return `${problem.name === undefined ? problem.kind : `${problem.kind}/${problem.name}`} (${document})`;
}

function statementOf(problem: ManifestProblem): string {
  const parts = [problem.path, problem.reason, problem.value ?? '', problem.message];
  return parts.filter((part) => part !== '').join(': ');
}
