// @ts-check
/** Plans the steps for everything that is missing, after checking that each of them is possible. */
import { readdir, rm } from 'node:fs/promises';
import { availableParallelism, loadavg, homedir } from 'node:os';
import { join } from 'node:path';
import { cacheDir, platformOf } from '../config/tool-paths.mjs';
import { releaseOf, versions } from '../api/versions.mjs';
import { browserFacts, requireInstallable } from './browser.mjs';
import { decideEngine, engineFacts, provideEngine } from './docker-engine.mjs';
import { findApt } from './download-debian.mjs';
import { describeEstimate, estimateBytes, estimateSeconds } from './estimate.mjs';
import { findGo, goRelease } from './go-toolchain.mjs';
import { planImages } from './image-steps.mjs';
import { installPackages } from './npm-packages.mjs';
import { chooseSources, planParts, stepName } from './part-steps.mjs';
import { postgresqlFacts, requirePostgresqlInstallable } from './postgresql.mjs';
import { checkDisks, measureDisks } from './preflight.mjs';
import { measureSlowness } from './measure-speed.mjs';
import { gnuTriplet } from './go-build.mjs';
import { whyUnavailable } from './releases.mjs';
import { foldersOnPath, isProgram } from './run-command.mjs';
import { writeSoftwareFile } from './software-file.mjs';
import { again, exitCodes, goProblem, SetupProblem } from './problems.mjs';
import { step } from './step.mjs';
import { checkout } from './survey.mjs';
import { installDebianPackages } from './apt.mjs';
import { isHiddenFromSnap } from './docker-cli.mjs';

/** @typedef {import('./survey.mjs').Survey} Survey */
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
  const engineRoot = engine?.state === 'ready' ? engine.root : undefined;
  const decision = engine === undefined ? 'use' : decideEngine(await engineFacts(engine));
  const npm = found.packages ? [] : [step({ name: 'npm', title: 'npm packages', run: (log) => installPackages({ checkout, log }) })];
  // Set-up can neither judge the engine nor list its images until Docker runs, so it plans the remaining steps afterwards.
  if (decision !== 'use') return { steps: [engineStep(decision), ...npm], estimate: [], looksAgain: true };
  if (!found.postgresql) requirePostgresqlInstallable(postgresqlFacts());
  if (!found.shellcheck) requireShellcheckInstallable(postgresqlFacts());
  if (!found.browser) requireInstallable(browserFacts());
  if (found.missingSoftware !== undefined && found.missingSoftware.runtime === undefined) await findApt();
  // `chooseSources` needs the npm packages, so the other steps are planned after those. Only the base image is built beside them.
  if (!found.packages) {
    const first = [...npm, ...planImages({ found, release }).filter(({ name }) => name === 'base')];
    checkDisks(await measureDisks(estimateBytes(first), { go: (await findGo()).caches, engine: engineRoot }));
    return { steps: first, estimate: [], looksAgain: true };
  }
  // On Linux, the host's etcd is also that of Machines.
  const missing = [...new Map([...found.missingMachineParts, ...found.missingTools].map((part) => [stepName(part), part])).values()];
  const sources = await chooseSources(missing);
  const toBuild = missing.filter((part) => sources.get(part)?.source === 'build');
  const { needsGo, caches } = await planGo(toBuild);

  const steps = [
    ...planCompiler(toBuild),
    ...planParts(sources, { needsGo }),
    ...planImages({ found, release }),
    ...(found.missingSoftware === undefined ? [] : [softwareStep(found.missingSoftware)]),
    ...(found.postgresql ? [] : [packageStep('postgresql', 'PostgreSQL for tests', 'postgresql')]),
    ...(found.shellcheck ? [] : [packageStep('shellcheck', 'ShellCheck for tests', 'shellcheck')]),
    ...(found.browser ? [] : [packageStep('browser', 'browser for tests', 'chromium')]),
  ];
  if (engine?.state === 'ready' && !found.machineImage && isHiddenFromSnap(engine.root, { cache: cacheDir(), home: homedir() })) {
    throw new SetupProblem({
      code: exitCodes.docker,
      what: `Docker is installed as a snap, which cannot read ${cacheDir()}`,
      unchanged: 'nothing was downloaded or built',
      next: ['export SLIPWAY_CACHE="$HOME/slipway-cache"   (also in your shell\'s profile)', `then run: ${again}`],
    });
  }
  checkDisks(await measureDisks(estimateBytes(steps), { go: caches, engine: engineRoot }));
  const cores = availableParallelism();
  const seconds = estimateSeconds(steps, cores);
  const slowness = seconds < worthMeasuring ? 1 : await measureSlowness(cores);
  const estimate = describeEstimate(seconds * slowness, {
    cores,
    load: loadavg()[0] ?? 0,
    failures: [...sources.values()].flatMap(({ why }) => why ?? []),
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
    after: wanted.parts.map(stepName),
    title: `software for hosts, ${wanted.runtime ?? wanted.release.kubernetes} on ${wanted.arch}, in ${wanted.folder}`,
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
  const order = ['base', 'load-balancer-image', 'compiler', 'postgresql', 'shellcheck', 'browser'];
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
 * Finds out whether Go must be downloaded, and where its caches are.
 * Builds run on the host, because a container would need Docker, and the proxy, its CA and GOPROXY a second time.
 * @param {readonly Part[]} toBuild
 * @throws {SetupProblem} if Go is needed and cannot be downloaded
 */
async function planGo(toBuild) {
  const { go, found, caches } = await findGo();
  const needsGo = toBuild.length > 0 && go === undefined;
  const why = needsGo ? await whyUnavailable(goRelease(), platformOf()) : undefined;
  if (why !== undefined) throw goProblem({ found, minimum: versions.go, why });
  return { needsGo, caches };
}
