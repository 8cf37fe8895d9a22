import type { ManifestProblem } from '../read/manifest-problem.ts';
import { type Resource, ofKind } from '../read/read-resources.ts';
import type { Wrong } from './wrong.ts';
import { problemsAt } from '../read/manifest-document.ts';

export const checkMirrorRules = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const owners = [...ofKind(resources, 'KubeadmControlPlane'), ...ofKind(resources, 'MachineDeployment')].map(({ name }) => name);
  const unknown: Wrong = {
    message: 'is no KubeadmControlPlane or MachineDeployment of the manifest',
    expected: `use one of ${owners.join(', ')}`,
  };
  const twice: Wrong = { message: 'is listed twice', expected: 'keep one entry' };
  const crossed: Wrong = { message: 'is less than minReplicas', expected: 'swap them' };
  return ofKind(resources, 'ClusterMirror').flatMap(({ document, manifest }) =>
    (manifest?.spec.changes ?? []).flatMap(({ name, minReplicas, maxReplicas }, index, all) => {
      const at = (field: string, isWrong: boolean, wrong: Wrong) =>
        problemsAt(document, ['spec', 'changes', index, field], isWrong ? wrong : undefined);
      return [
        ...at('name', !owners.includes(name), unknown),
        ...at('name', all.findIndex((other) => other.name === name) < index, twice),
        ...at('maxReplicas', maxReplicas < minReplicas, crossed),
      ];
    }),
  );
};
