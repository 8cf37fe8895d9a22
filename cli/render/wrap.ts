import { segment, type Line, type Style } from './text.ts';

/** Text that can be wrapped. `lead` begins its first line, and the other lines are indented by as many columns. */
export type Paragraph = {
  readonly lead: string;
  readonly text: string;
  readonly style?: Style;
  /** True if `text` is a command, which may end with three spaces and a remark in parentheses. */
  readonly isCommand?: true;
};

/** Matches a command that a sentence suggests after a colon or "with", or else a word. The placeholder "(new 1)" is part of a Machine's name. */
const sentenceParts = /( *)(?:((?<=: | with )(?:npx )?slipway [a-z].*?(?=; |, or | {3}\(|$))|((?:\(new \d+\)|\S)+))/g;
const commandParts = /( *)(?:(^.+?(?= {3}\(|$))|(\S+))/g;
const shellWords = /(?:'[^']*'|"[^"]*"|\S)+/g;

/** Breaks paragraphs into lines of at most `width` columns. Only a single word of a command can be longer, so that it can be copied. */
export function wrap(paragraphs: readonly Paragraph[], width: number): readonly Line[] {
  return paragraphs.flatMap(({ lead, text, style, isCommand }) =>
    text
      .split('\n')
      .flatMap((line) => fill(line.matchAll(isCommand ? commandParts : sentenceParts), width - lead.length))
      .map((line, index) => [segment(`${index === 0 ? lead : ' '.repeat(lead.length)}${line}`, style)]),
  );
}

function fill(parts: Iterable<RegExpExecArray>, width: number): readonly string[] {
  const lines = [''];
  for (const [spaced, , command, word = ''] of parts) {
    const last = lines.pop() ?? '';
    if (last.length + spaced.length <= width) lines.push(last + spaced);
    else lines.push(...(last === '' ? [] : [last]), ...(command === undefined ? breakWord(word, width) : breakCommand(command, width)));
  }
  return lines;
}

/** Breaks a field's path or a JSON value after a comma or dot, if it has one. */
function breakWord(word: string, width: number): readonly string[] {
  return word.match(new RegExp(`.{1,${width}}$|.{1,${width - 1}}[,.]|.{${width}}`, 'gu')) ?? [];
}

/** Breaks a command with backslashes, so that a shell reads the lines as one. */
function breakCommand(command: string, width: number): readonly string[] {
  if (command.length <= width) return [command];
  const [program = '', ...words] = command.match(shellWords) ?? [];
  const lines = [program];
  for (const word of words) {
    const last = lines.pop() ?? '';
    lines.push(...(`${last} ${word} \\`.length <= width ? [`${last} ${word}`] : [`${last} \\`, `  ${word}`]));
  }
  return lines;
}
