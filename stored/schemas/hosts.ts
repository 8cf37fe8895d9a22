import { z } from 'zod';
import type { HostPower, HostReinstall, JumpHost, PackageRepository } from '../../api/host-pool.ts';
import type { Probe } from '../../api/probe.ts';
import { hostNeeds, type HostCheck, type HostFinding } from '../../domain/hosts/host-finding.ts';
import type {
  FormerMachine,
  Host,
  HostClaim,
  HostNote,
  HostQuarantine,
  HostSummary,
  HostUse,
  MadeMachine,
  OrderedHost,
} from '../../domain/hosts/host.ts';
import { clusterIdentity, machineRole } from './common.ts';
import { sshKeySchema } from './keys.ts';
import { exactly, flag, lines, objectOf, texts } from './parts.ts';
import type { SoftwareChoice } from '../../domain/hosts/software-source.ts';

const jumpHost = objectOf<JumpHost>()({ address: z.string(), port: z.number(), user: z.string(), hostKey: z.string() });

const hostSummary = objectOf<HostSummary>()({
  at: z.number(),
  nodeAddress: z.string(),
  system: z.string(),
  architecture: z.string(),
  cpus: z.number(),
  memoryMiB: z.number(),
  diskMiB: z.number(),
  machineId: z.string(),
  image: z.string().exactOptional(),
  lacksWireGuard: flag,
});

const hostPower = objectOf<HostPower>()({ on: lines, off: lines.exactOptional(), status: lines.exactOptional() });

const hostReinstall = objectOf<HostReinstall>()({ command: lines, timeoutMs: z.number() });

export const packageRepository = objectOf<PackageRepository>()({
  uri: z.string(),
  suites: lines.exactOptional(),
  components: lines.exactOptional(),
  signingKey: z.string().exactOptional(),
});

const hostUse = objectOf<HostUse>()({
  cluster: z.strictObject({ name: z.string(), uid: z.string() }),
  role: z.enum(['control-plane', 'worker', 'load-balancer']),
});

const hostCheck = exactly<HostCheck>()(
  z.enum([
    'ssh',
    'firewall',
    'network',
    'cluster',
    'address',
    'architecture',
    'cgroups',
    'clock',
    'cpu',
    'disk',
    'dns',
    'host-key',
    'host-name',
    'jump-host',
    'kernel',
    'machine-id',
    'memory',
    'ports',
    'power',
    'pull',
    'reach',
    'selinux',
    'sudo',
    'swap',
    'system',
    'tools',
    'tunnel',
  ]),
);

const hostFinding = objectOf<HostFinding>()({
  check: hostCheck,
  severity: z.enum(['failure', 'warning']),
  message: z.string(),
  next: z.string(),
  prevents: z.array(z.enum(hostNeeds)).exactOptional(),
});

const hostNote = objectOf<HostNote>()({ at: z.number(), actor: z.string(), reason: z.string() });

const formerMachine = objectOf<FormerMachine>()({ cluster: clusterIdentity, machine: z.string(), authorities: lines.exactOptional() });

const hostQuarantine = objectOf<HostQuarantine>()({
  at: z.number(),
  actor: z.string(),
  reason: z.string(),
  was: formerMachine.exactOptional(),
  reinstall: z.enum(['failed', 'running']).exactOptional(),
  isReused: flag,
});

const orderedHost = objectOf<OrderedHost>()({
  spec: z.string(),
  cluster: z.string(),
  machineId: z.string(),
  providerID: z.string().exactOptional(),
  since: z.number(),
  nodeLabels: texts,
  isBastion: flag,
});

export const host = objectOf<Host>()({
  name: z.string(),
  pool: z.string(),
  address: z.string(),
  port: z.number(),
  nodeAddress: z.string().exactOptional(),
  user: z.string(),
  ownKey: z.string().exactOptional(),
  hostKey: z.string(),
  jumpHost: jumpHost.exactOptional(),
  failureDomain: z.string().exactOptional(),
  labels: texts,
  facts: hostSummary.exactOptional(),
  power: hostPower.exactOptional(),
  reinstall: hostReinstall.exactOptional(),
  reinstalledAt: z.number().exactOptional(),
  formerHostKeys: lines.exactOptional(),
  switchedOffAt: z.number().exactOptional(),
  packageRepository: packageRepository.exactOptional(),
  reuseForControlPlane: z.literal(false).exactOptional(),
  formerUses: z.array(hostUse).exactOptional(),
  volumeFiles: z
    .strictObject({ cluster: z.strictObject({ name: z.string(), uid: z.string() }), folders: lines, heirs: lines.exactOptional() })
    .exactOptional(),
  findings: z.array(hostFinding).exactOptional(),
  cordoned: hostNote.exactOptional(),
  quarantined: hostQuarantine.exactOptional(),
  firewallBehind: z.strictObject({ reason: z.string(), retryAt: z.number().exactOptional() }).exactOptional(),
  outage: z.strictObject({ at: z.number(), actor: z.string(), reason: z.string(), isUnknown: flag }).exactOptional(),
  ordered: orderedHost.exactOptional(),
});

const madeMachine = objectOf<MadeMachine>()({
  uid: z.string(),
  role: machineRole,
  owner: z.string(),
  version: z.string(),
  failureDomain: z.string().exactOptional(),
});

export const hostClaim = objectOf<HostClaim>()({
  cluster: clusterIdentity,
  machine: z.string().exactOptional(),
  made: madeMachine.exactOptional(),
  at: z.number(),
});

export const probe = exactly<Probe>()(
  z.union([
    z.strictObject({
      type: z.literal('ping'),
      initialDelaySeconds: z.number(),
      periodSeconds: z.number(),
      timeoutSeconds: z.number(),
      failureThreshold: z.number(),
    }),
    z.strictObject({
      type: z.literal('tcpSocket'),
      port: z.number(),
      initialDelaySeconds: z.number(),
      periodSeconds: z.number(),
      timeoutSeconds: z.number(),
      failureThreshold: z.number(),
    }),
    z.strictObject({
      type: z.literal('httpGet'),
      scheme: z.enum(['HTTP', 'HTTPS']),
      port: z.number(),
      path: z.string(),
      httpHeaders: z.array(z.strictObject({ name: z.string(), value: z.string() })),
      initialDelaySeconds: z.number(),
      periodSeconds: z.number(),
      timeoutSeconds: z.number(),
      failureThreshold: z.number(),
    }),
  ]),
);

/** The SSH host keys for the reinstall that began at `at`. */
export const hostCommands = objectOf<Pick<Host, 'power' | 'reinstall'>>()({
  power: hostPower.exactOptional(),
  reinstall: hostReinstall.exactOptional(),
});

export const hostKeys = z.strictObject({ at: z.number(), firstHostKey: sshKeySchema, hostKey: sshKeySchema });

/** The new address of a host that has moved. */
export const hostMove = z.strictObject({ host: z.string(), port: z.int() });

const digest = z.string().regex(/^[0-9a-f]{64}$/);
const blob = z.strictObject({ url: z.string(), digest, bytes: z.int().exactOptional(), tokenUrl: z.string().exactOptional() });
const image = z.strictObject({ name: z.string(), digest, index: z.string(), manifest: z.string(), blobs: z.array(blob).readonly() });

export const softwareChoice: z.ZodType<SoftwareChoice> = z.strictObject({
  pinned: z.strictObject({ files: z.record(z.string(), digest), images: z.array(image).readonly() }).exactOptional(),
});
