import { INFRASTRUCTURE_CLUSTERS, MACHINE_TEMPLATES } from '../kinds.ts';
import { problemAt, valueAt, type Path } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import type { Resource } from '../read/read-resources.ts';

const BACKENDS = {
  docker: 'Docker containers',
  inMemory: 'in memory',
  SSH: 'hosts over SSH',
  OpenStack: 'servers of OpenStack',
};

/** Backends whose name is the prefix of their kinds, as in SSHCluster and OpenStackMachineTemplate. */
const WITH_OWN_KINDS = ['SSH', 'OpenStack'] as const;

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
      const own = [expected, found].find((backend) => WITH_OWN_KINDS.some((one) => one === backend));
      return [
        problemAt(template.document, template.kind === 'DevMachineTemplate' && own === undefined ? [...path, found] : ['kind'], {
          message: `its machines are ${BACKENDS[found]}, but ${cluster.kind} ${cluster.name} is for machines that are ${BACKENDS[expected]}`,
          expected:
            own === undefined
              ? 'use one backend for the whole cluster'
              : `use an ${own}Cluster together with ${own}MachineTemplates, or neither`,
        }),
      ];
    });
};

const backendOf = ({ kind, document }: Resource, path: Path): keyof typeof BACKENDS => {
  const inMemory = valueAt(document, [...path, 'inMemory']);
  return (
    WITH_OWN_KINDS.find((backend) => kind.startsWith(backend)) ?? (inMemory === undefined || inMemory === null ? 'docker' : 'inMemory')
  );
};
