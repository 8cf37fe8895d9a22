const maxLineLength = 400;

/**
 * Returns the last `count` non-blank lines of a command's output, trimmed at the end and cut after `maxLineLength` characters. Does not
 * remove secrets; the error classes that quote the output do that.
 */
export function lastLines(text: string, count: number): string {
  return text
    .split('\n')
    .map((line) => line.trimEnd())
    .filter((line) => line !== '')
    .slice(-count)
    .map((line) => (line.length > maxLineLength ? `${line.slice(0, maxLineLength)} …` : line))
    .join('\n');
}
