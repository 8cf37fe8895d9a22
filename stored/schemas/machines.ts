import { z } from 'zod';
import type { ClusterAllocation, NamedEndpoint } from '../../domain/network/cluster-network.ts';
import type { OrderedPlace } from '../../domain/network/reach.ts';
import type { BreakfixTicket } from '../../domain/state/breakfix.ts';
import type { Machine, MachineDeletion, MachineUpgrade } from '../../domain/state/machine.ts';
import { machineRole, taint } from './common.ts';
import { machineInfrastructure } from './machine-template.ts';
import { flag, lines, objectOf, texts } from './parts.ts';

const machineUpgrade = objectOf<MachineUpgrade>()({
  version: z.string(),
  template: z.string(),
  again: flag,
  settings: z.strictObject({ parts: texts, changed: lines }).exactOptional(),
});

const orderedPlace = objectOf<OrderedPlace>()({ pool: z.string(), labels: texts, providerID: z.string().exactOptional() });

const machineDeletion = objectOf<MachineDeletion>()({
  actor: z.string(),
  at: z.number(),
  reason: z.string().exactOptional(),
  keep: flag,
  beside: flag,
});

export const machine = objectOf<Machine>()({
  sshPort: z.number(),
  ssh: z.strictObject({ host: z.string(), user: z.string(), hostKey: z.string().exactOptional() }).exactOptional(),
  name: z.string(),
  namedByTemplate: flag,
  uid: z.string(),
  role: machineRole,
  owner: z.string(),
  version: z.string(),
  template: z.string().exactOptional(),
  parts: texts.exactOptional(),
  configuredAt: z.number().exactOptional(),
  upgrading: machineUpgrade.exactOptional(),
  upgradedAt: z.number().exactOptional(),
  renewedAt: z.number().exactOptional(),
  infrastructure: machineInfrastructure,
  etcd: z.string().exactOptional(),
  failureDomain: z.string().exactOptional(),
  address: z.string(),
  ordered: orderedPlace.exactOptional(),
  runsSlipway: flag,
  phase: z.enum(['Pending', 'Provisioning', 'Provisioned', 'Bootstrapping', 'Joined', 'Running', 'Deleting']),
  deletion: machineDeletion.exactOptional(),
  formerClaims: lines.exactOptional(),
  annotations: texts.exactOptional(),
  removedAnnotations: lines.exactOptional(),
  conditionTaints: z.array(taint).exactOptional(),
  createdAt: z.number(),
  phaseSince: z.number(),
  returnsTo: z.enum(['Joined', 'Running']).exactOptional(),
  drained: flag,
  takenBack: flag,
  postponed: flag,
  madeInVain: flag,
  cordonedForPatch: flag,
  patchEndedAt: z.number().exactOptional(),
  hostImage: z.string().exactOptional(),
  runtime: z.string().exactOptional(),
  failedImage: z.string().exactOptional(),
  reinstalledAt: z.number().exactOptional(),
  restartedToLeaveAt: z.number().exactOptional(),
  returnedAt: z.number().exactOptional(),
});

export const breakfixTicket = objectOf<BreakfixTicket>()({
  machine,
  since: z.number(),
  actor: z.string(),
  reason: z.string(),
  journal: lines.exactOptional(),
  hasOldKeys: flag,
});

const namedEndpoint = objectOf<NamedEndpoint>()({
  host: z.string(),
  port: z.number(),
  onControlPlanes: z.strictObject({ virtualRouterID: z.number() }).exactOptional(),
  loadBalancer: z.strictObject({ hosts: lines, virtualRouterID: z.number() }).exactOptional(),
});

export const clusterAllocation = objectOf<ClusterAllocation>()({
  host: z.string(),
  subnet: z.string().exactOptional(),
  gateway: z.string().exactOptional(),
  loadBalancerAddress: z.string(),
  loadBalancerPort: z.number().exactOptional(),
  loadBalancer: z.strictObject({ hosts: lines, virtualRouterID: z.number(), virtualAddress: z.string().exactOptional() }).exactOptional(),
  apiServerHostPort: z.number(),
  encryptsPods: flag,
  apiServerHost: z.string().exactOptional(),
  onControlPlanes: z.strictObject({ virtualRouterID: z.number() }).exactOptional(),
  formerEndpoints: z.array(z.strictObject({ host: z.string(), port: z.number() })).exactOptional(),
  move: z.strictObject({ others: z.array(namedEndpoint), hasOldClients: flag }).exactOptional(),
});
