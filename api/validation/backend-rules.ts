import { INFRASTRUCTURE_CLUSTERS, MACHINE_TEMPLATES } from '../kinds.ts';
import { isMap, problemAt, valueAt, type Path } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import type { Resource } from '../read/read-resources.ts';

type Backend = 'docker' | 'inMemory' | 'ssh' | 'openStack';

/** Beginning of the names of the kinds that only one backend uses. */
const OWN_KINDS: Readonly<Partial<Record<Backend, string>>> = { ssh: 'SSH', openStack: 'OpenStack' };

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
      const own = OWN_KINDS[expected] ?? OWN_KINDS[found];
      return [
        problemAt(template.document, template.kind === 'DevMachineTemplate' && own === undefined ? [...path, found] : ['kind'], {
          message: `its machines are ${descriptions[found]}, but ${cluster.kind} ${cluster.name} says ${descriptions[expected]}`,
          expected:
            own === undefined
              ? 'use one backend for the whole cluster'
              : `use an ${own}Cluster together with ${own}MachineTemplates, or neither`,
        }),
      ];
    });
};

const backendOf = ({ kind, document }: Resource, path: Path): Backend => {
  if (kind === 'SSHCluster' || kind === 'SSHMachineTemplate') return 'ssh';
  if (kind === 'OpenStackCluster' || kind === 'OpenStackMachineTemplate') return 'openStack';
  const backend = valueAt(document, path);
  return isMap(backend) && backend['inMemory'] !== undefined && backend['inMemory'] !== null ? 'inMemory' : 'docker';
};

const descriptions: Readonly<Record<Backend, string>> = {
  docker: 'Docker containers',
  inMemory: 'in memory',
  ssh: 'hosts over SSH',
  openStack: 'servers of OpenStack',
};
