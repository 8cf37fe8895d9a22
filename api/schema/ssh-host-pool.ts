import { DEFAULT_HOST, DEFAULT_HOST_TIMEOUTS } from '../defaults.ts';
import { LIMITS } from '../limits.ts';
import { checkBetween, checkDuration } from '../validation/durations.ts';
import { checkFingerprint, checkHostAddress, checkHostKey, checkLogin, checkNodeAddress, checkNodeNetwork } from '../validation/hosts.ts';
import { checkFailureDomain } from '../validation/labels.ts';
import { checkObjectName } from '../validation/names.ts';
import { checkComponent, checkRepositoryUri, checkSigningKey, checkSuite } from '../validation/package-repository.ts';
import { addWrong, checked, integer, list, notEmpty, object, text } from './fields.ts';
import { headOf, labels, status } from './metadata.ts';
import { probe } from './probe.ts';
import { checkArgument, provisioner } from './provisioner.ts';
import { checkThat, conflictsWith, missing } from '../validation/wrong.ts';
import { z } from 'zod';

const names = (check: typeof checkSuite) => list(text(check), { max: LIMITS.packageSuites, key: (name) => name });

/** Schema of an apt source. It has separate fields, because apt's one-line syntax allows options that Slipway cannot support. */
const packageRepository = object({
  uri: text(checkRepositoryUri).describe('`http://`, `https://`, or `file://` for a folder of the host.'),
  suites: names(checkSuite).optional().describe("Default: the host's own release, `bookworm` or `noble`. Use `./` for a flat repository."),
  components: names(checkComponent).optional().describe('Default: `main`, and on Ubuntu also `universe`.'),
  signingKey: text(checkSigningKey)
    .optional()
    .describe(
      "The repository's signing key, as `gpg --armor --export` prints it. Default: the keys that the host's apt trusts, which is enough for a mirror of its distribution.",
    ),
}).superRefine(({ suites = [], components }, context) => {
  const areFolders = suites.length > 0 && suites.every((suite) => suite.endsWith('/'));
  if (areFolders && components !== undefined) {
    addWrong(context, ['components'], {
      reason: 'Forbidden',
      message: 'a suite that is a folder has no components',
      expected: 'leave them out',
    });
  }
});

const port = integer({ min: 1, max: 65_535, expected: 'use a port such as 22' }).optional();
const sshKeySecretRef = object({ name: text(checkObjectName) }).optional();

const command = checked(
  list(text(checkArgument), { max: LIMITS.powerArguments }),
  notEmpty('write a list: the program first, then each argument'),
);
const power = object({
  on: command.describe('Switches a host on, as in `[ipmitool, -H, "{name}-bmc", -f, /etc/slipway/bmc-password, power, "on"]`.'),
  off: command.optional().describe('Switches a host off. Slipway uses it to restart a host that does not answer.'),
  status: command.optional().describe('Prints whether a host is on. Without it, Slipway never assumes that a silent host is switched off.'),
}).optional();

const reinstall = object({
  command: command.describe("The program and its arguments. It gets cloud-init's user data for the new system on standard input."),
  timeout: text(checkDuration, checkBetween('1s', '6h'))
    .optional()
    .meta({ description: 'How long the program and the first boot may take together.', default: DEFAULT_HOST_TIMEOUTS.reinstall }),
}).optional();

const checkImageUrl = checkThat(/^(?:https?:\/\/[^\s/?#@]+(?:\/[^\s?#]*)?|file:\/\/\/[^\s?#]*)$/, {
  message: 'is not the address of an ostree repository',
  expected: 'write one such as "https://images.example.com/repo", without a login',
});
const checkCommit = checkThat(/^[0-9a-f]{64}$/, {
  message: 'is not the checksum of a commit',
  expected: 'write the 64 characters that "ostree rev-parse BRANCH" prints',
});

const image = object({
  url: text(checkImageUrl).describe('Address of the ostree repository, from which the hosts download.'),
  commit: text(checkCommit).describe('Checksum of the commit. It proves the content, so the repository needs no signature.'),
  timeout: text(checkDuration, checkBetween('1m', '1h')).optional().meta({
    description: "How long a host may take from the start of its boot until its Node is Ready and the cluster's checks pass.",
    default: DEFAULT_HOST_TIMEOUTS.image,
  }),
});

const jumpHost = object({
  address: text(checkHostAddress).describe("IP address or DNS name at which Slipway's worker reaches the jump host."),
  port: port.meta({ description: 'SSH port of the jump host.', default: DEFAULT_HOST.port }),
  user: text(checkLogin).optional().describe("Needs TCP forwarding, but no shell. Default: the pool's."),
  hostKey: text(checkHostKey).optional().describe('As for a host. Required with a `provisioner`.'),
  hostKeyFingerprint: text(checkFingerprint).optional().describe('As for a host.'),
  sshKeySecretRef: sshKeySecretRef.describe("Default: each host's key. Required with a `provisioner`."),
}).superRefine(refuseBothHostKeys);

const host = object({
  name: text(checkObjectName)
    .optional()
    .describe("Name of the host in `slipway host list` and in a load balancer's hosts. Default: its address."),
  address: text(checkHostAddress).describe("IP address or DNS name at which Slipway's worker reaches the host."),
  nodeAddress: text(checkNodeAddress)
    .optional()
    .describe("The host's IPv4 address for etcd, the kubelet and flannel. It overrides the pool's `nodeNetwork`."),
  port: port.describe("Default: the pool's."),
  user: text(checkLogin).optional().describe("Default: the pool's."),
  hostKey: text(checkHostKey)
    .optional()
    .describe(
      "The line of the host's `/etc/ssh/ssh_host_ed25519_key.pub`, or the output of `ssh-keyscan -t ed25519`. Slipway then accepts no other key.",
    ),
  hostKeyFingerprint: text(checkFingerprint)
    .optional()
    .describe('Fingerprint instead of the host key: `SHA256:…`, as `ssh-keygen -lf` prints it.'),
  failureDomain: text(checkFailureDomain).optional().describe('Name of a group of hosts that can fail together, such as a rack.'),
  labels: labels.optional().describe('For the `hostSelector` of an SSHMachineTemplate.'),
  power: power.describe("Default: the pool's."),
  reinstall: reinstall.describe("Default: the pool's."),
  sshKeySecretRef: sshKeySecretRef.describe("Default: the pool's."),
}).superRefine(refuseBothHostKeys);

function refuseBothHostKeys(
  { hostKey, hostKeyFingerprint }: { readonly hostKey?: unknown; readonly hostKeyFingerprint?: unknown },
  context: Parameters<typeof addWrong>[0],
): void {
  if (hostKey === undefined || hostKeyFingerprint === undefined) return;
  addWrong(context, ['hostKeyFingerprint'], conflictsWith('hostKey'));
}

/** Slipway's own kind: hosts on which clusters can be created. They belong to the installation, not to one cluster. */
export const sshHostPoolSchema = object({
  ...headOf('SSHHostPool'),
  spec: object({
    user: text(checkLogin)
      .optional()
      .meta({ description: 'root, or a user who may run sudo without a password.', default: DEFAULT_HOST.user }),
    port: port.meta({ description: 'SSH port of the hosts.', default: DEFAULT_HOST.port }),
    sshKeySecretRef: sshKeySecretRef.describe(
      'Names a Secret of the manifest. Its `ssh-privatekey` is the key for the first login. Stored encrypted.',
    ),
    power: power.describe(
      "Programs that run on the worker's host, without a shell. Slipway fills in the host's `{name}` and `{address}`. Do not write passwords here: name a file that the program reads.",
    ),
    reinstall: reinstall.describe("Installs a host's system anew when its Machine is reprovisioned. It is run like `power`."),
    image: image.optional().describe("The system that the hosts of this manifest's cluster should run. A change is rolled out."),
    packageRepository: packageRepository
      .optional()
      .describe(
        "The only apt repository from which Slipway installs missing packages, such as containerd. The host's own sources are not changed. Hosts with dnf or zypper then get no packages. Default: the host's own sources.",
      ),
    reuseForControlPlane: z.boolean().optional().meta({
      description: 'If false, a host that was a worker or served another cluster gets no control plane until it is installed anew.',
      default: true,
    }),
    livenessProbes: list(probe, { max: LIMITS.probes })
      .optional()
      .describe("Probes that the worker sends to the address of each of the pool's hosts that runs a Machine."),
    nodeNetwork: text(checkNodeNetwork)
      .optional()
      .describe(
        "Kubernetes uses each host's address in this network, such as `10.0.0.0/24`. A provisioner's existing machines keep theirs. Default: `address` if the host has it, else that of its default route.",
      ),
    jumpHost: jumpHost.optional().describe('An SSH server through which Slipway reaches the hosts and their API servers.'),
    provisioner: provisioner.optional().describe('A program that makes and removes machines when clusters need them.'),
    hosts: list(host, { max: LIMITS.hosts }).optional(),
  }).superRefine((spec, context) => {
    for (const field of ['hostKey', 'sshKeySecretRef'] as const) {
      if (spec.provisioner === undefined || spec.jumpHost === undefined || spec.jumpHost[field] !== undefined) continue;
      addWrong(context, ['jumpHost', field], missing('write it: the jump host of a pool with a provisioner needs it'));
    }
    if (spec.reinstall !== undefined && spec.hosts === undefined && spec.provisioner !== undefined) {
      const expected = "leave it out: a reprovision replaces a provisioner's machine";
      addWrong(context, ['reinstall'], { reason: 'Forbidden', message: 'is only for listed hosts', expected });
    }
    if (spec.hosts !== undefined || spec.provisioner !== undefined) return;
    addWrong(context, ['hosts'], missing('list the hosts, or name a provisioner'));
  }),
  status,
});
