// @ts-check
import { haproxyImage, nodeImage } from '../api/versions.mjs';
import { removeReplacedImages } from './docker-cli.mjs';
import { makeBaseImage } from './base-image.mjs';
import { makeLoadBalancerImage } from './load-balancer-image.mjs';
import { makeMachineImage } from './machine-image.mjs';
import { stepName } from './part-steps.mjs';
import { step } from './step.mjs';

/**
 * @param {{found: import('./survey.mjs').Survey, release: import('../api/versions.mjs').KubernetesRelease}} wanted
 */
export function planImages({ found, release }) {
  const { machineParts: parts } = found;
  const arch = parts[0]?.platform.split('-')[1] ?? 'amd64';
  const base = step({
    name: 'base',
    title: "Debian with a machine's packages",
    run: (log, detail) => makeBaseImage({ log, detail }),
  });
  const machine = step({
    name: 'machine-image',
    after: ['base', ...parts.map(stepName)],
    title: `machine image ${nodeImage(release.kubernetes)}`,
    run: (log, detail) => replaceImage(() => makeMachineImage({ release, arch, parts, log, detail })),
  });
  const loadBalancer = step({
    name: 'load-balancer-image',
    after: ['base'],
    title: `load balancer image ${haproxyImage}`,
    run: (log, detail) => replaceImage(() => makeLoadBalancerImage({ log, detail })),
  });
  return [...(found.machineImage ? [] : [base, machine]), ...(found.loadBalancerImage ? [] : [loadBalancer])];
}

/** @param {() => Promise<void>} make */
async function replaceImage(make) {
  await make();
  await removeReplacedImages();
}
