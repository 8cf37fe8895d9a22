import { INFRASTRUCTURE_CLUSTERS, MACHINE_TEMPLATES } from '../kinds.ts';
import { isMap, problemAt, valueAt, type Path } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import type { Resource } from '../read/read-resources.ts';

type Backend = 'docker' | 'inMemory' | 'ssh';

/**
 * Checks that all machines of a cluster have the same backend, because containers, hosts and simulated machines cannot
 * reach each other.
 */
export const checkBackends = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const cluster = resources.find(({ kind }) => INFRASTRUCTURE_CLUSTERS.some((one) => one === kind));
  if (cluster === undefined) return [];
  const expected = backendOf(cluster, ['spec', 'backend']);
  return resources
    .filter(({ kind }) => MACHINE_TEMPLATES.some((one) => one === kind))
    .flatMap((template) => {
      const path: Path = ['spec', 'template', 'spec', 'backend'];
      const found = backendOf(template, path);
      if (found === expected) return [];
      return [
        problemAt(template.document, template.kind === 'DevMachineTemplate' && expected !== 'ssh' ? [...path, found] : ['kind'], {
          message: `its machines are ${descriptions[found]}, but ${cluster.kind} ${cluster.name} says ${descriptions[expected]}`,
          expected:
            found === 'ssh' || expected === 'ssh'
              ? 'use an SSHCluster together with SSHMachineTemplates, or neither'
              : 'use one backend for the whole cluster',
        }),
      ];
    });
};

const backendOf = ({ kind, document }: Resource, path: Path): Backend => {
  if (kind === 'SSHCluster' || kind === 'SSHMachineTemplate') return 'ssh';
  const backend = valueAt(document, path);
  return isMap(backend) && backend['inMemory'] !== undefined && backend['inMemory'] !== null ? 'inMemory' : 'docker';
};

const descriptions: Readonly<Record<Backend, string>> = { docker: 'Docker containers', inMemory: 'in memory', ssh: 'hosts over SSH' };
