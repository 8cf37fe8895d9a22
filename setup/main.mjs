#!/usr/bin/env node
// @ts-check
// Prepares a host for Slipway. Starts before any package is installed, so it imports one only after it has installed them.
import { mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { parseSetupArguments, usage } from './arguments.mjs';
import { removeLeftContainers } from './docker-cli.mjs';
import { checkSystem } from './preflight.mjs';
import { exitCodes, SetupProblem } from './problems.mjs';
import { Progress, seconds } from './progress.mjs';
import { endAllCommands } from './run-command.mjs';
import { runSteps } from './run-steps.mjs';
import { planSteps, removeLeftWork } from './steps.mjs';
import { packagesPresent } from './npm-packages.mjs';
import { checkout, isComplete, survey } from './survey.mjs';
import { readVariable } from '../api/environment.mjs';
import { listUpstream } from '../api/upstream.mjs';
import { readChecksum, resolveImage } from '../config/upstream.mjs';
import { withLock } from '../config/lock.mjs';
import { cacheDir, platformOf, softwareDir } from '../config/tool-paths.mjs';
import { serverParts } from './part-companions.mjs';
import { chooseSource, isPresent } from './part-sources.mjs';

/** Milliseconds to wait for the lock that another set-up holds. A first set-up can take this long on two cores. */
const lockWaitMs = 60 * 60_000;

/** @param {number} holder */
function onWait(holder) {
  process.stderr.write(`set-up: waiting for another set-up (process ${holder})\n`);
}

/** @param {number} holder */
function busy(holder) {
  return new SetupProblem({
    code: exitCodes.busy,
    what: `another set-up (process ${holder}) is still running`,
    unchanged: 'nothing was started',
    next: ['wait for it, or end it'],
  });
}

async function mustCompileServer() {
  const choices = await Promise.all(
    serverParts(platformOf())
      .filter((part) => !isPresent(part))
      .map(chooseSource),
  );
  return choices.some(({ source }) => source === 'build');
}

/**
 * True if upstream's sites answer, so that hosts need no software file. That cannot be asked before the npm packages are there.
 * @param {import('./arguments.mjs').SetupArguments} wanted
 */
async function leavesSoftware({ mayLeaveSoftware, kubernetesVersion: version }) {
  if (!mayLeaveSoftware || readVariable('SLIPWAY_SOFTWARE') === 'file' || !(await packagesPresent(checkout))) return false;
  const { files, images } = listUpstream({ version, architecture: 'amd64' });
  const once = { triesOnce: true };
  const asked = [...files.map((file) => readChecksum(file, once)), ...images.map((image) => resolveImage(image, 'amd64', once))];
  return (await Promise.allSettled(asked)).every(({ status }) => status === 'fulfilled');
}

/** @param {readonly string[]} argv */
async function main(argv) {
  const wanted = parseSetupArguments(argv);
  if (wanted.help) {
    process.stdout.write(`${usage}\n`);
    return exitCodes.ok;
  }
  checkSystem({ platform: process.platform, arch: process.arch, node: process.versions.node });
  const started = performance.now();
  if (wanted.forDemo && wanted.only.has('server') && (await mustCompileServer())) return exitCodes.incomplete;
  const ofEachVersion = new Set([...wanted.only].filter((scope) => scope === 'image' || scope === 'tools'));
  /** @type {readonly import('./survey.mjs').Target[]} */
  const targets = [
    wanted,
    ...wanted.otherVersions.map((kubernetesVersion) => ({ ...wanted, only: ofEachVersion, kubernetesVersion })),
    ...((await leavesSoftware(wanted)) ? [] : wanted.software).map(({ version, architecture }) => ({
      only: new Set(/** @type {const} */ ([])),
      forDemo: false,
      isLean: wanted.isLean,
      ...(version.startsWith('v') ? { kubernetesVersion: version } : { kubernetesVersion: wanted.kubernetesVersion, runtime: version }),
      hostsArch: architecture,
    })),
  ];
  const found = await Promise.all(targets.map(survey));
  if (wanted.check) {
    const lines = found.flatMap((one) =>
      one.lines.map(({ name, present, detail }) => `${present ? 'present' : 'missing'}  ${name.padEnd(20)} ${detail}\n`),
    );
    // Removes duplicate lines from the report, because all Kubernetes versions share the load balancer's image.
    process.stdout.write([...new Set(lines)].join(''));
    return found.every(isComplete) ? exitCodes.ok : exitCodes.incomplete;
  }
  // Compose mounts this folder, also if it stays empty.
  if (wanted.mayLeaveSoftware) await mkdir(softwareDir(), { recursive: true });
  if (found.every(isComplete)) {
    process.stderr.write(`set-up: everything is there (${seconds(performance.now() - started)})\n`);
    return exitCodes.ok;
  }
  await mkdir(cacheDir(), { recursive: true });
  await withLock({ path: join(cacheDir(), 'setup.lock'), waitMs: lockWaitMs, onWait, busy }, async () => {
    await removeLeftWork();
    // npm runs once, because it leaves out some of the locked packages if the user has set NODE_ENV=production.
    let hasNpmRun = false;
    for (const target of targets) {
      if (target.hostsArch !== undefined && hasNpmRun && (await leavesSoftware(wanted))) continue;
      for (let looksAgain = true; looksAgain;) {
        // Checks again what is missing, because another set-up that held the lock may have installed everything.
        const now = await survey(target);
        const plan = await planSteps({ ...now, packages: now.packages || hasNpmRun }, target.kubernetesVersion);
        if (now.engine?.state === 'ready') await removeLeftContainers();
        const progress = new Progress({ total: plan.steps.length });
        for (const line of plan.steps.length === 0 ? [] : plan.estimate) progress.line(`set-up: ${line}`);
        await runSteps(plan.steps, { run: ({ title, run }) => progress.step(title, run), endOthers: endAllCommands });
        hasNpmRun ||= !now.packages;
        ({ looksAgain } = plan);
      }
    }
    process.stderr.write(`set-up: done in ${seconds(performance.now() - started)}\n`);
  });
  return exitCodes.ok;
}

for (const signal of /** @type {const} */ (['SIGINT', 'SIGTERM'])) {
  process.once(signal, () => {
    endAllCommands();
    process.stderr.write('\nset-up: stopped; finished parts are kept, run it again to go on\n');
    process.exit(exitCodes.cancelled);
  });
}

try {
  process.exitCode = await main(process.argv.slice(2));
} catch (error) {
  if (!(error instanceof SetupProblem)) throw error;
  process.stderr.write(`${error.render()}\n`);
  process.exitCode = error.code;
}
