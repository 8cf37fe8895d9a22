const maxLineLength = 400;

/**
 * Returns the last `count` lines of a command's output that are not blank, without trailing white space, each cut after
 * `maxLineLength` characters. Does not remove secrets; the classes of errors do that.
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
