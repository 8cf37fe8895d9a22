// @ts-check
/** Plans the set-up steps that download or build missing programs. */
import { versions } from '../api/versions.mjs';
import { buildInTurn, provideGo } from './go-toolchain.mjs';
import { chooseSource, obtainPart, sourceNames } from './part-sources.mjs';
import { step } from './step.mjs';

/** @typedef {import('./parts.mjs').Part} Part */
/** @typedef {ReadonlyMap<Part, import('./part-sources.mjs').Choice>} Sources */

/**
 * @param {readonly Part[]} missing
 * @returns {Promise<Sources>}
 */
export async function chooseSources(missing) {
  /** @type {(part: Part) => Promise<[Part, import('./part-sources.mjs').Choice]>} */
  const choose = async (part) => [part, comesWith(part, missing) ? { source: 'host' } : await chooseSource(part)];
  return new Map(await Promise.all(missing.map(choose)));
}

/**
 * True if a component needs no build of its own because another build produces it, as Kubernetes' build produces kubectl.
 * @param {Part} part
 * @param {readonly Part[]} others
 */
function comesWith({ alsoIn, version, platform }, others) {
  return others.some((other) => other.name === alsoIn && other.version === version && other.platform === platform);
}

/**
 * Plans a set-up step for each missing component, such as etcd. The steps run in parallel, but only one compiles at a time.
 * @param {Sources} sources
 * @param {{needsGo: boolean}} host `needsGo` adds the download of Go as a step. Otherwise a build that replaces a failed download gets it
 */
export function planParts(sources, { needsGo }) {
  /** @type {Promise<import('./go-toolchain.mjs').Go> | undefined} */
  let toolchain;
  const go = (/** @type {(text: string) => void} */ detail) => (toolchain ??= provideGo(detail).then(buildInTurn));
  const goStep = step({ name: 'go', title: `Go ${versions.go}, ${sourceNames.release}`, run: (_, detail) => go(detail) });
  const steps = [...sources].map(([part, choice]) => {
    const { name, version, platform, alsoIn } = part;
    return step({
      name: stepName(part),
      after: [
        ...(choice.source === 'build' ? ['go', 'compiler'] : []),
        ...(alsoIn !== undefined && comesWith(part, [...sources.keys()]) ? [stepName({ name: alsoIn, platform })] : []),
      ],
      title: `${version.startsWith('v') ? `${name} ${version}` : name}, ${sourceNames[choice.source]}`,
      cost: `${name}/${choice.source}`,
      run: (log, detail, warn) => obtainPart({ part, ...choice, go, log, detail, warn }),
    });
  });
  return needsGo ? [goStep, ...steps] : steps;
}

/**
 * The name has the platform, because macOS gets etcd both for itself and for Machines.
 * @param {Pick<Part, 'name' | 'platform'>} part
 */
export function stepName({ name, platform }) {
  return `${name}-${platform}`;
}
