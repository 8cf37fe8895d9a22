// @ts-check
/** Plans the steps for everything that is missing, after checking that each of them is possible. */
import { readdir, rm } from 'node:fs/promises';
import { availableParallelism, loadavg } from 'node:os';
import { join } from 'node:path';
import { cacheDir, platformOf, softwareDir } from '../config/tool-paths.mjs';
import { releaseOf, versions } from '../api/versions.mjs';
import { browserFacts, requireInstallable } from './browser.mjs';
import { docker, findOrPull } from './docker-cli.mjs';
import { decideEngine, engineFacts, provideEngine } from './docker-engine.mjs';
import { describeEstimate, estimateSeconds } from './estimate.mjs';
import { buildInTurn, containerGo, findGo } from './go-toolchain.mjs';
import { planImages } from './image-steps.mjs';
import { installPackages } from './npm-packages.mjs';
import { chooseSources, planParts } from './part-steps.mjs';
import { postgresqlFacts, requirePostgresqlInstallable } from './postgresql.mjs';
import { checkDisks, measureDisks, neededBytes } from './preflight.mjs';
import { measureSlowness } from './measure-speed.mjs';
import { gnuTriplet } from './go-build.mjs';
import { foldersOnPath, isProgram } from './run-command.mjs';
import { writeSoftwareFile } from './software-file.mjs';
import { again, exitCodes, goProblem, SetupProblem } from './problems.mjs';
import { step } from './step.mjs';
import { checkout } from './survey.mjs';
import { installDebianPackages } from './apt.mjs';

/** @typedef {import('./survey.mjs').Survey} Survey */
/** @typedef {import('./go-toolchain.mjs').Go} Go */
/** @typedef {import('./parts.mjs').Part} Part */
/** @typedef {import('./step.mjs').Step} Step */

/** Estimates above this number of seconds are refined by measuring the host's speed. */
const worthMeasuring = 90;

/**
 * @typedef {object} Plan
 * @property {readonly Step[]} steps
 * @property {readonly string[]} estimate lines that say how long the steps take on this host, and why
 * @property {boolean} looksAgain true if the rest must be surveyed and planned after these steps
 */

/**
 * @param {Survey} found
 * @param {string} kubernetesVersion
 * @returns {Promise<Plan>}
 * @throws {SetupProblem} if one of the steps is impossible on this host; nothing has been changed then
 */
export async function planSteps(found, kubernetesVersion) {
  const release = releaseOf(kubernetesVersion);
  const { engine } = found;
  const decision = engine === undefined ? 'use' : decideEngine(await engineFacts(engine));
  // Set-up cannot list images until Docker runs, so it only starts Docker now and plans the remaining steps afterwards.
  if (decision === 'start') {
    return { steps: [engineStep(decision)], estimate: [], looksAgain: true };
  }
  if (!found.postgresql) requirePostgresqlInstallable(postgresqlFacts());
  if (!found.shellcheck) requireShellcheckInstallable(postgresqlFacts());
  if (!found.browser) requireInstallable(browserFacts());
  const missing = [...found.missingMachineParts, ...found.missingTools];
  const sources = await chooseSources(missing);
  const toBuild = missing.filter((part) => sources.get(part) === 'build');
  const go = await planGo({ toBuild, engineReady: engine && engine.state === 'ready' });
  const compiler = go.isInContainer ? [] : planCompiler(toBuild);
  const images = !found.machineImage || !found.loadBalancerImage;
  const purpose = toBuild.length > 0 ? `building ${toBuild.map(({ name }) => name).join(', ')}` : 'making the images';
  if (missing.length > 0 || images) {
    const disks = await measureDisks(engine?.state === 'ready' ? engine.root : '/var/lib/docker');
    checkDisks({ disks, neededBytes: neededBytes({ builds: toBuild.length > 0, images }), purpose });
  }

  const steps = [
    ...(found.packages ? [] : [step({ name: 'npm', title: 'npm packages', run: (log) => installPackages({ checkout, log }) })]),
    ...(decision === 'install' ? [engineStep(decision)] : []),
    ...compiler,
    ...planParts({ sources, go: go.provide }),
    ...planImages({ found, release }),
    ...(found.missingSoftware === undefined ? [] : [softwareStep(found.missingSoftware)]),
    ...(found.postgresql ? [] : [packageStep('postgresql', 'PostgreSQL for tests', 'postgresql')]),
    ...(found.shellcheck ? [] : [packageStep('shellcheck', 'ShellCheck for tests', 'shellcheck')]),
    ...(found.browser ? [] : [packageStep('browser', 'browser for tests', 'chromium')]),
  ];
  const cores = availableParallelism();
  const seconds = estimateSeconds(steps, cores);
  const slowness = seconds < worthMeasuring ? 1 : await measureSlowness(cores);
  const estimate = describeEstimate(seconds * slowness, {
    cores,
    load: loadavg()[0] ?? 0,
    built: names(toBuild.filter(({ released }) => released.length > 0)),
    alwaysBuilt: names(toBuild.filter(({ released }) => released.length === 0)),
    fetched: names(missing.filter((part) => !toBuild.includes(part))),
  });
  return { steps, estimate, looksAgain: false };
}

/**
 * @param {import('./postgresql.mjs').PostgresqlFacts} facts
 * @throws {SetupProblem} if the user has to install it
 */
function requireShellcheckInstallable({ root, apt }) {
  if (root && apt) return;
  throw new SetupProblem({
    code: exitCodes.shellcheck,
    what: 'the tests need ShellCheck, and it is not installed',
    unchanged: 'nothing was installed or started',
    next: [apt ? 'sudo apt-get install shellcheck' : 'install ShellCheck (on macOS: brew install shellcheck)', 'then run: npm test'],
  });
}

/**
 * Plans the installation of a C compiler if a part needs one that is missing.
 * @param {readonly Part[]} toBuild
 * @throws {SetupProblem} if the user has to install it
 */
function planCompiler(toBuild) {
  const part = toBuild.find(({ build }) => build?.cLibrary !== undefined);
  if (part === undefined) return [];
  const triplet = gnuTriplet(part.platform);
  if (foldersOnPath().some((folder) => isProgram(join(folder, `${triplet}-gcc`)))) return [];
  const packages = part.platform === platformOf() ? ['gcc', 'libc6-dev'] : [part.platform.replace('linux', 'crossbuild-essential')];
  const { root, apt } = postgresqlFacts();
  if (root && apt) return [packageStep('compiler', `C compiler for ${part.name}`, ...packages)];
  throw new SetupProblem({
    code: exitCodes.go,
    what: `the release of ${part.name} cannot be downloaded, and its build needs ${triplet}-gcc, which is not installed`,
    unchanged: 'no software file for hosts was written',
    next: [`on Debian or Ubuntu: sudo apt-get install ${packages.join(' ')}`, `then run: ${again}; only clusters on hosts need this`],
  });
}

/** @param {import('./software-file.mjs').Wanted} wanted */
function softwareStep(wanted) {
  return step({
    name: 'software',
    after: names(wanted.parts),
    title: `software for hosts, ${wanted.release.kubernetes} on ${wanted.arch}, in ${softwareDir()}`,
    run: (log, detail) => writeSoftwareFile({ ...wanted, log, detail }),
  });
}

/** @param {'start' | 'install'} decision */
function engineStep(decision) {
  const title = `Docker engine: ${decision === 'start' ? 'starting' : 'installing and starting'}`;
  return step({ name: 'docker', title, run: (log, detail) => provideEngine({ decision, log, detail }) });
}

/**
 * @param {string} name
 * @param {string} title
 * @param {...string} packages
 */
function packageStep(name, title, ...packages) {
  // Waits for the earlier steps that may run apt-get, because only one apt-get can run at a time.
  const order = ['docker', 'base', 'load-balancer-image', 'compiler', 'postgresql', 'shellcheck', 'browser'];
  const after = order.slice(0, order.indexOf(name));
  return step({ name, after, title, run: (log, detail) => installDebianPackages({ packages, log, detail }) });
}

/** @param {readonly Part[]} parts */
function names(parts) {
  return parts.map(({ name }) => name);
}

/** Deletes temporary folders of killed set-ups from the cache. Must only run while holding the lock. */
export async function removeLeftWork() {
  const left = (await readdir(cacheDir())).filter((name) => name.startsWith('.work-'));
  await Promise.all(left.map((name) => rm(join(cacheDir(), name), { recursive: true, force: true })));
}

/**
 * Chooses a Go toolchain before any set-up step runs, so that a missing toolchain is reported early.
 * @param {{toBuild: readonly Part[], engineReady: boolean | undefined}} facts `engineReady` is undefined if nobody has asked Docker
 * @returns {Promise<{provide: () => Promise<Go>, isInContainer: boolean}>}
 */
async function planGo({ toBuild, engineReady }) {
  const { go, found } = await findGo(versions.go.minimum);
  const { image } = versions.go;
  const inTurn = buildInTurn(go ?? containerGo(image));
  if (go !== undefined) return { provide: async () => inTurn, isInContainer: false };
  const pullable = toBuild.length > 0 && engineReady !== false && (await findOrPull(image, { timeoutMs: 10 * 60_000 }));
  const problem = goProblem({ found, minimum: versions.go.minimum, parts: names(toBuild) });
  if (toBuild.length > 0 && !pullable) throw problem;
  const provide = async () => {
    // A download was unavailable, so the program must be built from source after all. Pulls the Go image for that build.
    if (!pullable) await docker(['pull', '--quiet', image]).catch(() => Promise.reject(problem));
    return inTurn;
  };
  return { provide, isInContainer: true };
}
