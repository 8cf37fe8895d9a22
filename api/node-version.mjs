// @ts-check
/** The oldest major version of Node.js that runs Slipway, as in `engines` of package.json. */
const oldestNode = 26;

/** Returns the error message for a Node.js that is too old, else undefined. Plain JavaScript, so that such a Node.js can run it. */
export function describeOldNode(version = process.versions.node) {
  if (Number.parseInt(version, 10) >= oldestNode) return undefined;
  return `Slipway needs Node.js ${oldestNode} or later, and this is ${version}: install a newer one from https://nodejs.org`;
}

/** Ends a program with the CLI's exit code for a host that lacks something, if Node.js is too old. */
export function exitOnOldNode() {
  const message = describeOldNode();
  if (message === undefined) return;
  process.stderr.write(`Error: ${message}\n`);
  process.exit(22);
}
