/** Text that replaces a manifest's secret in command output. */
const REMOVED = "[removed: the manifest's]";

/** Minimum length of a secret's line that is removed from output. Shorter lines such as "fi" or "exit 3" occur everywhere. */
const shortestLine = 8;
/** First and last line of a PEM block. They are kept, because scrub() needs them to find other keys in the text. */
const armor = /^-----(?:BEGIN|END) [A-Z0-9 ]+-----$/;
const word = /[^\s'"`=:;,()<>|&]{8,}/g;

/**
 * Returns a function that removes a manifest's secrets from output, because the manifest's own commands run on Machines
 * and may print them. It searches for their text, while scrub() recognizes secrets by their form.
 */
export function createKnownSecretFilter(secrets: readonly string[]): (text: string) => string {
  // Replaces the longest secrets first, so that a secret is removed whole even if another secret is its prefix.
  const parts = [...new Set(secrets.flatMap(partsOf))].toSorted((a, b) => b.length - a.length);
  return (text) => parts.reduce((rest, part) => rest.replaceAll(part, REMOVED), text);
}

function partsOf(secret: string): readonly string[] {
  const lines = secret.split('\n').map((line) => line.trim());
  // Also matches a secret's lines without quotes, because a shell with `set -x` prints commands that way.
  const printed = [...lines, ...lines.map((line) => line.replaceAll(/['"]/g, ''))];
  return [...printed.filter((line) => line.length >= shortestLine && !armor.test(line)), ...(secret.match(word) ?? []).filter(looksMade)];
}

/** True for words that look generated, such as "hunter2hunter2" or "S3cret99!", but not for "kubernetes" or "sha256sum". */
function looksMade(text: string): boolean {
  if (!/\d/.test(text) || !/[a-z]/i.test(text)) return false;
  return text.length >= 12 || /[^\w./-]/.test(text) || (/[a-z]/.test(text) && /[A-Z]/.test(text));
}
