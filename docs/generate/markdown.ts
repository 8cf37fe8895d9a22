/** Escapes a text for a cell of a Markdown table. */
export function cell(text: string): string {
  return text.replaceAll(/\s+/g, ' ').replaceAll('|', String.raw`\|`);
}

/** Formats a text as code in a table's cell, where only the vertical bar needs an escape. */
export function code(text: string): string {
  return text === '' ? '' : `\`${text.replaceAll('|', String.raw`\|`)}\``;
}

function line(cells: readonly string[]): string {
  return `|${cells.map((text) => (text === '' ? ' |' : ` ${text} |`)).join('')}`;
}

export function table(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [line(head), `|${'---|'.repeat(head.length)}`, ...rows.map(line)].map((each) => `${each}\n`).join('');
}

/** Returns a generated Markdown page. A note at its top tells readers to edit the source (`from`) instead. */
export function page(title: string, { from, parts }: { readonly from: string; readonly parts: readonly string[] }): string {
  return [`# ${title}\n`, `<!-- Generated from ${from} by "npm run docs". Edit the source, not this file. -->\n`, ...parts].join('\n');
}
