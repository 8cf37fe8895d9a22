/** Quotes a word for a shell if necessary, because users copy suggested commands and remote commands run in a shell. */
export function shellWord(word: string): string {
  return /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`;
}
