// @ts-check
/**
 * Finds out what is installed and what is missing. Changes nothing, and takes a fraction of a second if nothing is
 * missing.
 */
import { release as kernelRelease } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { hostParts, machineParts, softwareParts } from './parts.mjs';
import { platformOf, softwareDir } from '../config/tool-paths.mjs';
import { haproxyImage, nodeImage, releaseOf, versions } from '../api/versions.mjs';
import { findBrowser } from './browser.mjs';
import { contentHash } from './content-hash.mjs';
import { engineState, imageContent } from './docker-cli.mjs';
import { loadBalancerContent } from './load-balancer-image.mjs';
import { leanParts, machineContent } from './machine-image.mjs';
import { packagesPresent } from './npm-packages.mjs';
import { releasedPoliciesPart } from './part-companions.mjs';
import { runtimeParts } from './part-runtime.mjs';
import { isPresent } from './part-sources.mjs';
import { findPostgresql } from './postgresql.mjs';
import { findCurrentFile, leanSoftwareDir } from './software-file.mjs';
import { foldersOnPath, isProgram, tryCommand } from './run-command.mjs';

/** @typedef {import('./parts.mjs').Part} Part */

export const checkout = fileURLToPath(new URL('..', import.meta.url)).replace(/\/$/, '');

/**
 * @typedef {object} Survey
 * @property {boolean} packages true if the npm packages are installed
 * @property {import('./docker-cli.mjs').EngineState | undefined} engine undefined if this set-up needs no engine
 * @property {readonly Part[]} missingTools
 * @property {boolean} postgresql true if installed or not requested
 * @property {boolean} shellcheck true if installed or not requested
 * @property {boolean} browser true if installed or not requested
 * @property {boolean} machineImage true if up to date or not requested
 * @property {boolean} loadBalancerImage true if up to date or not requested
 * @property {readonly Part[]} machineParts all parts of the Machine image
 * @property {readonly Part[]} missingMachineParts missing parts of the Machine image or software file; empty if that is up to date
 * @property {import('./software-file.mjs').Wanted | undefined} missingSoftware
 * @property {readonly {name: string, present: boolean, detail: string}[]} lines output of --check
 */

/**
 * What `survey` checks. With `hostsArch`, it also checks the software file for hosts of that architecture: Kubernetes', or that of `runtime`.
 * @typedef {Pick<import('./arguments.mjs').SetupArguments, 'only' | 'forDemo' | 'isLean' | 'kubernetesVersion'> & {check?: boolean, hostsArch?: string, runtime?: string}} Target
 */

/**
 * @param {Target} wanted
 * @returns {Promise<Survey>}
 */
export async function survey({ only, forDemo, isLean, kubernetesVersion, hostsArch, runtime, check = false }) {
  const release = releaseOf(kubernetesVersion);
  const engineNeeded = only.has('docker') || only.has('image');
  const [packages, engine] = await Promise.all([
    only.has('packages') ? packagesPresent(checkout) : true,
    engineNeeded ? engineState() : undefined,
  ]);
  // The worker asks for helm when it needs it, and the demo verifies no backup.
  const server = ['temporal-server', 'ui-server'];
  const later = ['helm', 'kubernetes', ...server, ...(forDemo ? ['etcd'] : [])];
  const tools = describeParts(
    hostParts({ release, platform: platformOf() }).filter(({ name }) =>
      [...only].some(
        (scope) =>
          scope === name ||
          (scope === 'kube-apiserver' && ['etcd', 'kubernetes'].includes(name)) ||
          (scope === 'server' && server.includes(name)) ||
          (scope === 'tools' && !later.includes(name)),
      ),
    ),
  );
  const postgresql = only.has('postgresql') ? findPostgresql() : undefined;
  const shellcheck = foldersOnPath(process.env).some((folder) => isProgram(join(folder, 'shellcheck')));
  const browser = only.has('browser') ? findBrowser() : undefined;
  const ready = engine?.state === 'ready';
  const arch = ready ? engine.arch : (platformOf().split('-')[1] ?? 'amd64');
  const images = only.has('image');
  const allParts = images ? machineParts({ release, arch, ...(await ownParts()) }) : [];
  const parts = isLean ? leanParts(allParts) : allParts;
  // With `isLean`, an existing image that has all parts counts as up to date too.
  const machineContents = () => [allParts, parts].map((each) => machineContent({ release, arch, parts: each }));
  const [machineImage, loadBalancerImage] = images
    ? await Promise.all([
        ready ? isCurrent(nodeImage(kubernetesVersion), machineContents()) : Promise.resolve(false),
        ready ? isCurrent(haproxyImage, [loadBalancerContent()]) : Promise.resolve(false),
      ])
    : [true, true];
  const software = hostsArch === undefined ? undefined : await surveySoftware({ release, arch: hostsArch, runtime }, isLean);
  const ofImage = machineImage || !ready || check ? parts : await preferReleased(parts, engine);
  const described = describeParts([...(machineImage ? [] : ofImage), ...(software?.missing?.parts ?? [])]);
  return {
    packages,
    engine,
    postgresql: postgresql !== undefined || !only.has('postgresql'),
    shellcheck: shellcheck || !only.has('shellcheck'),
    browser: browser !== undefined || !only.has('browser'),
    missingTools: tools.filter(({ present }) => !present).map(({ part }) => part),
    machineImage,
    loadBalancerImage,
    machineParts: ofImage,
    missingSoftware: software?.missing,
    missingMachineParts: described.filter(({ present }) => !present).map(({ part }) => part),
    lines: [
      ...(only.has('packages') ? [{ name: 'npm packages', present: packages, detail: 'node_modules' }] : []),
      ...(engine === undefined ? [] : [{ name: 'Docker engine', present: ready, detail: describeEngine(engine) }]),
      ...[...tools, ...described].map(({ part, present }) => ({ name: part.name, present, detail: part.version })),
      ...(images ? [{ name: 'machine image', present: machineImage, detail: nodeImage(kubernetesVersion) }] : []),
      ...(images ? [{ name: 'load balancer image', present: loadBalancerImage, detail: haproxyImage }] : []),
      ...(software === undefined ? [] : [software.line]),
      ...(only.has('postgresql')
        ? [{ name: 'PostgreSQL for tests', present: postgresql !== undefined, detail: postgresql ?? 'postgresql' }]
        : []),
      ...(only.has('shellcheck') ? [{ name: 'ShellCheck for tests', present: shellcheck, detail: 'shellcheck' }] : []),
      ...(only.has('browser') ? [{ name: 'browser for tests', present: browser !== undefined, detail: browser ?? 'chromium' }] : []),
    ],
  };
}

/**
 * @param {Omit<import('./software-file.mjs').Wanted, 'parts' | 'folder'>} software
 * @param {boolean} isLean
 */
async function surveySoftware({ release, arch, runtime }, isLean) {
  const parts = runtime === undefined ? softwareParts({ release, arch, ...(await ownParts()) }) : runtimeParts(runtime, `linux-${arch}`);
  const wanted = {
    release,
    arch,
    runtime,
    ...(isLean ? { parts: leanParts(parts), folder: leanSoftwareDir() } : { parts, folder: softwareDir() }),
  };
  const path = await findCurrentFile(wanted);
  const line = { name: 'software for hosts', present: path !== undefined, detail: path ?? `${runtime ?? release.kubernetes}, ${arch}` };
  return { line, missing: path === undefined ? wanted : undefined };
}

/**
 * Takes upstream's kube-network-policies instead of compiling Slipway's, if the engine's kernel can run it.
 * @param {readonly Part[]} parts
 * @param {{kernel: string}} engine
 */
async function preferReleased(parts, { kernel }) {
  const changed = parts.find(({ name }) => name === 'kube-network-policies');
  if (changed === undefined || isPresent(changed)) return parts;
  const look = ['-c', 'gzip -dc /proc/config.gz || cat "/boot/config-$(uname -r)"'];
  const inEngine = ['run', '--rm', `debian:${versions.debian}-slim`, 'sh', ...look];
  const config = await (kernel === kernelRelease() ? tryCommand('sh', look) : tryCommand('docker', inEngine, { timeoutMs: 300_000 }));
  return /^CONFIG_NFT_QUEUE=[ym]$/m.test(config ?? '') ? parts.with(parts.indexOf(changed), releasedPoliciesPart(changed.platform)) : parts;
}

/**
 * @param {string} reference
 * @param {readonly Promise<string>[]} accepted digests of the image's inputs
 */
async function isCurrent(reference, accepted) {
  const [content, ...digests] = await Promise.all([imageContent(reference), ...accepted]);
  return digests.some((digest) => digest === content);
}

/** @param {Survey} found */
export function isComplete(found) {
  return found.lines.every(({ present }) => present);
}

/** @param {readonly Part[]} parts */
function describeParts(parts) {
  return parts.map((part) => ({ part, present: isPresent(part) }));
}

/** Returns digests of the sources of probe and pause, the two Go programs in this repository. The digests serve as their versions. */
async function ownParts() {
  const base = fileURLToPath(new URL('../node-image', import.meta.url));
  const [probe, pause] = await Promise.all(['probe', 'pause'].map((folder) => contentHash({ base, paths: [folder], values: 1 })));
  return { probe: probe ?? '', pause: pause ?? '' };
}

/** @param {import('./docker-cli.mjs').EngineState} engine */
function describeEngine(engine) {
  if (engine.state === 'ready') return `${engine.version}, ${engine.os}-${engine.arch}`;
  return engine.state === 'no-client' ? 'the docker command is not installed' : engine.evidence;
}
