import { z } from 'zod';
import { SAFEGUARDS, type SafeguardName } from '../safeguards.ts';
import { integer, object, text } from './fields.ts';
import { headOf, status } from './metadata.ts';

const safeguard = (name: SafeguardName) => z.boolean().optional().meta({ description: SAFEGUARDS[name], default: true });

/** Slipway's own kind: switches the protections of a cluster on or off. A field that is left out keeps its value in an existing cluster. */
export const clusterSafeguardsSchema = object({
  ...headOf('ClusterSafeguards'),
  spec: object({
    clusterName: text().describe('Name of the Cluster.'),
    auditLog: safeguard('auditLog'),
    secretsEncryption: safeguard('secretsEncryption'),
    secretsKey: integer({ min: 0, max: 1000, expected: 'use a number from 0 to 1000' }).optional().meta({
      description:
        'Number of the key that encrypts Secrets. A new number makes a new key and rewrites all Secrets; 0 stores them unencrypted.',
      default: 1,
    }),
    noProfiling: safeguard('noProfiling'),
    podSecurity: safeguard('podSecurity'),
    tenantPools: safeguard('tenantPools'),
    kubeletServingCertificates: safeguard('kubeletServingCertificates'),
    privateFiles: safeguard('privateFiles'),
    nodeLimits: safeguard('nodeLimits'),
    networkPolicies: safeguard('networkPolicies'),
  }),
  status,
});
