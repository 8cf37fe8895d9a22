import { z } from 'zod';
import { integer, object, text } from './fields.ts';
import { headOf, status } from './metadata.ts';

const replicas = integer({ min: 0, max: 10_000, expected: 'use a number of Machines' });

export const clusterMirrorSchema = object({
  ...headOf('ClusterMirror'),
  spec: object({
    clusterName: text().describe('Name of the Cluster.'),
    changes: z
      .array(
        object({
          name: text().describe('Name of the KubeadmControlPlane or of a MachineDeployment.'),
          minReplicas: replicas.describe('Fewest replicas that kubectl may ask for.'),
          maxReplicas: replicas.describe('Most replicas that kubectl may ask for.'),
        }),
      )
      .optional()
      .describe('What kubectl may scale, and whose Machines it may delete. All else is read-only.'),
  }),
  status,
});
