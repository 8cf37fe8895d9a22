import { abilitiesOf } from '../../api/provider-abilities.ts';
import type { DesiredCluster } from '../../api/desired-cluster.ts';
import { toolPath } from '../../node-image/tool-paths.mjs';
import { renderNext } from '../render/next.ts';
import { shellWord } from '../render/shell-word.ts';
import { writeStory } from '../terminal.ts';

/** Prints the commands that a user typically needs after creating a cluster. */
export function tellNextCommands(
  { name: cluster, controlPlane }: Pick<DesiredCluster, 'name' | 'controlPlane'>,
  options: { readonly underWay?: boolean } = {},
): void {
  const access = abilitiesOf(controlPlane.infrastructure).hasApi
    ? [
        `slipway get kubeconfig ${cluster} -f ${cluster}.kubeconfig`,
        `${shellWord(toolPath('kubectl'))} --kubeconfig ${cluster}.kubeconfig get nodes -o wide`,
      ]
    : [];
  const commands =
    options.underWay === true
      ? [`slipway watch cluster ${cluster}`, `slipway describe cluster ${cluster}`]
      : [`slipway describe cluster ${cluster}`, ...access, `slipway delete cluster ${cluster}`];
  writeStory(renderNext(commands));
}
