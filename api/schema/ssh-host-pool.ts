import { z } from 'zod';
import { DEFAULT_HOST } from '../defaults.ts';
import { apiVersionOf } from '../kinds.ts';
import { LIMITS } from '../limits.ts';
import { checkFingerprint, checkHostAddress, checkHostKey, checkLogin } from '../validation/hosts.ts';
import { checkFailureDomain } from '../validation/labels.ts';
import { checkObjectName } from '../validation/names.ts';
import { checkComponent, checkRepositoryUri, checkSigningKey, checkSuite } from '../validation/package-repository.ts';
import type { Check } from '../validation/wrong.ts';
import { addWrong, integer, list, object, text } from './fields.ts';
import { labels, objectMeta, status } from './metadata.ts';

const names = (check: typeof checkSuite) => list(text(check), { max: LIMITS.packageSuites, key: (name) => name });

/**
 * Schema of an apt source. It has fields of its own instead of apt's format, which has options that Slipway could not
 * support.
 */
const packageRepository = object({
  uri: text(checkRepositoryUri).describe('`http://`, `https://`, or `file://` for a folder of the host.'),
  suites: names(checkSuite)
    .optional()
    .describe("Unless set: the host's own release, `bookworm` or `noble`. `./` is a repository that is one folder."),
  components: names(checkComponent).optional().describe('Unless set: `main`; of Ubuntu `universe` as well.'),
  signingKey: text(checkSigningKey)
    .optional()
    .describe(
      "The public key that it is signed with, as `gpg --armor --export` prints it. Unless set: those that the host's apt trusts already, which is enough for a mirror of its distribution.",
    ),
}).superRefine(({ suites = [], components }, context) => {
  const areFolders = suites.length > 0 && suites.every((suite) => suite.endsWith('/'));
  if (areFolders && components !== undefined) {
    addWrong(context, { reason: 'Forbidden', message: 'a suite that is a folder has no components', expected: 'leave them out' }, [
      'components',
    ]);
  }
});

const checkArgument: Check<string> = (value) =>
  value === '' || value.includes('\0') ? { message: 'must be a word', expected: 'write an argument of the program' } : undefined;

const port = integer({ min: 1, max: 65_535, expected: 'use a port such as 22' }).optional();
const sshKeySecretRef = object({ name: text(checkObjectName) }).optional();

const command = list(text(checkArgument), { max: LIMITS.powerArguments }).superRefine((words, context) => {
  if (words.length === 0) {
    addWrong(context, { reason: 'Required value', message: 'must not be empty', expected: 'name a program, and its arguments one by one' });
  }
});
const power = object({
  on: command.describe('Switches a host on, as in `[ipmitool, -H, "{name}-bmc", -f, /etc/slipway/bmc-password, power, "on"]`.'),
  off: command.optional().describe('Cuts its power: what restarts a host that does not answer any more.'),
  status: command.optional().describe('Prints whether it is on. Without it a host that does not answer is never taken for switched off.'),
}).optional();

const host = object({
  name: text(checkObjectName).optional().describe('As `slipway host list` and a load balancer call it. Unless set: its address.'),
  address: text(checkHostAddress).describe('An address or a name, by which a worker of Slipway reaches it.'),
  port: port.describe("Unless set: the pool's."),
  user: text(checkLogin).optional().describe("Unless set: the pool's."),
  hostKey: text(checkHostKey)
    .optional()
    .describe(
      'The line of its `/etc/ssh/ssh_host_ed25519_key.pub`, or what `ssh-keyscan -t ed25519` prints of it. No other key is accepted then.',
    ),
  hostKeyFingerprint: text(checkFingerprint).optional().describe('In place of the key: `SHA256:…`, as `ssh-keygen -lf` prints it.'),
  failureDomain: text(checkFailureDomain).optional().describe('What it has in common with hosts that would fail with it.'),
  labels: labels.optional().describe('For the `hostSelector` of an SSHMachineTemplate.'),
  power: power.describe("Unless set: the pool's."),
  sshKeySecretRef: sshKeySecretRef.describe("Unless set: the pool's."),
}).superRefine(({ hostKey, hostKeyFingerprint }, context) => {
  if (hostKey === undefined || hostKeyFingerprint === undefined) return;
  addWrong(context, { reason: 'Forbidden', message: 'there is a hostKey already', expected: 'keep one of them' }, ['hostKeyFingerprint']);
});

/** Slipway's own kind: hosts on which clusters can be created. They belong to the installation, not to one cluster. */
export const sshHostPoolSchema = object({
  apiVersion: z.literal(apiVersionOf('SSHHostPool')),
  kind: z.literal('SSHHostPool'),
  metadata: objectMeta(checkObjectName),
  spec: object({
    user: text(checkLogin)
      .optional()
      .meta({ description: 'root, or somebody who may use sudo without a password.', default: DEFAULT_HOST.user }),
    port: port.meta({ description: "sshd's.", default: DEFAULT_HOST.port }),
    sshKeySecretRef: sshKeySecretRef.describe(
      'A Secret of the manifest, of the type `kubernetes.io/ssh-auth`: the private key for the first login is its `ssh-privatekey`. Stored encrypted.',
    ),
    power: power.describe(
      "Programs on the worker's host, run without a shell; `{name}` and `{address}` are those of the host. No password stands here: name a file that the program reads.",
    ),
    packageRepository: packageRepository
      .optional()
      .describe(
        "Where apt gets what hosts lack, such as containerd. It is used alone, and the host's own sources stay as they are. Unless set: those.",
      ),
    hosts: list(host, { max: LIMITS.hosts }),
  }),
  status,
});

export type SSHHostPoolManifest = z.output<typeof sshHostPoolSchema>;
