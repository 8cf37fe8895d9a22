// @ts-check
/** Errors that stop set-up. Each has an exit code and says what the user can do. */
import { existsSync } from 'node:fs';
import { isCheckout } from '../config/checkout.mjs';

/** Exit codes of `node setup/main.mjs`. docs/setup.md explains them to users. */
export const exitCodes = Object.freeze({
  ok: 0,
  /** Exit code if `--check` found something missing. */
  incomplete: 1,
  usage: 2,
  unsupportedSystem: 10,
  docker: 11,
  go: 12,
  disk: 13,
  registry: 14,
  busy: 15,
  step: 16,
  checksum: 17,
  browser: 18,
  postgresql: 19,
  shellcheck: 20,
  cancelled: 130,
});

/** A problem outside of Slipway that the user can solve. */
export class SetupProblem extends Error {
  /**
   * @param {{code: number, what: string, unchanged: string, next: readonly string[], cause?: unknown}} problem what
   *   failed and where; what was left as it was; what to do, one step a line
   */
  constructor({ code, what, unchanged, next, cause }) {
    super(what, cause === undefined ? undefined : { cause });
    this.name = 'SetupProblem';
    this.code = code;
    this.unchanged = unchanged;
    this.next = next;
  }

  /** Returns the complete error message for the terminal. */
  render() {
    return [
      `error: ${this.message}`,
      `  unchanged: ${this.unchanged}`,
      ...this.next.map((line, index) => `  ${index === 0 ? 'next:' : '     '}      ${line}`),
    ].join('\n');
  }
}

/** Command that starts set-up again. */
export const again = isCheckout ? 'npm run setup' : 'slipway setup';

/** The command that starts set-up again, in a form to which users can append flags. */
export const withFlags = isCheckout ? `${again} --` : again;

/**
 * @param {string} what
 * @param {readonly string[]} next
 */
export function dockerProblem(what, next) {
  return new SetupProblem({
    code: exitCodes.docker,
    what,
    unchanged: 'nothing was installed or started',
    next: [...next, `then run: ${again}`],
  });
}

const checkDownloads = 'check https_proxy and no_proxy, or name a mirror in SLIPWAY_MIRROR, or';

/**
 * @param {{found: string | undefined, minimum: string, why: string}} facts `why` has the URL and the cause of the failed download
 */
export function goProblem({ found, minimum, why }) {
  return new SetupProblem({
    code: exitCodes.go,
    what: `some programs must be built, but Go ${found === undefined ? 'is not installed' : `${found} is too old`}, and its release cannot be downloaded: ${why}`,
    unchanged: 'nothing was built',
    next: [checkDownloads, `install Go ${minimum} or later and put it on PATH (check: go version)`, `then run: ${again}`],
  });
}

/**
 * @param {{where: string, freeBytes: number, neededBytes: number}} facts
 */
export function diskProblem({ where, freeBytes, neededBytes }) {
  return new SetupProblem({
    code: exitCodes.disk,
    what: `${where} has ${gigabytes(freeBytes)} free, and set-up needs ${gigabytes(neededBytes)} on that disk`,
    unchanged: 'nothing was built or started',
    next: [
      'free some space (docker image prune, go clean -cache), or',
      'point SLIPWAY_CACHE, GOCACHE and GOMODCACHE at a larger disk',
      `then run: ${again}`,
    ],
  });
}

/**
 * @param {{registry: string, evidence: string}} facts
 */
export function registryProblem({ registry, evidence }) {
  return new SetupProblem({
    code: exitCodes.registry,
    what: `${registry} refused or did not answer: ${evidence}`,
    unchanged: 'what was built before is kept; nothing else was changed',
    next: ['check the network, the proxy settings and the mirror that this client uses', `then run: ${again}`],
  });
}

/**
 * @param {{name: string, version: string, why: string | undefined, log: string, installer: 'pip' | 'micromamba'}} facts
 */
export function packageProblem({ name, version, why, log, installer }) {
  return new SetupProblem({
    code: exitCodes.registry,
    what: `${name} ${version} cannot be downloaded: ${why}; and ${installer} ${existsSync(log) ? `is missing or failed (see ${log})` : 'is missing'}`,
    unchanged: 'what was built before is kept; nothing else was changed',
    next: [checkDownloads, `install ${installer} and check its mirror, or put ${name} ${version} on PATH`, `then run: ${again}`],
  });
}

/**
 * @param {{step: string, evidence: string, log: string | undefined, cause?: unknown}} facts
 */
export function stepProblem({ step, evidence, log, cause }) {
  return new SetupProblem({
    code: exitCodes.step,
    what: `${step} failed: ${evidence}`,
    unchanged: 'finished parts are kept; the unfinished one leaves nothing behind',
    next: [...(log === undefined ? [] : [`the whole output: ${log}`]), `to go on from here: ${again}`],
    cause,
  });
}

/** @param {number} bytes */
function gigabytes(bytes) {
  return `${(bytes / 1e9).toFixed(1)} GB`;
}
