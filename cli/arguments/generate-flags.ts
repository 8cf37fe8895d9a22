import { Option, type Command } from 'commander';
import { defined } from '../../api/defined.ts';
import { NAME_LENGTHS } from '../../api/limits.ts';
import type { ManifestProblem } from '../../api/read/manifest-problem.ts';
import type { Wrong } from '../../api/validation/wrong.ts';
import { versions } from '../../api/versions.mjs';
import { UsageError } from '../../client/errors.ts';
import { countArgument, endpointArgument, collectArgument } from '../flags.ts';
import { FAILS_WITH_MACHINE } from '../../api/own-endpoint.ts';
import { CLOUDS, isCloud, type CloudName } from '../../api/generate/clouds.ts';
import type { GenerateOptions } from '../../api/generate/manifest.ts';

export type GenerateFlags = {
  readonly kubernetesVersion: string;
  readonly controlPlaneMachineCount?: number;
  readonly workerMachineCount: number;
  readonly targetNamespace?: string;
  readonly long?: true;
  readonly apiVersion?: 'v1beta1' | 'v1beta2';
  readonly infrastructure?: 'docker' | 'ssh' | CloudName;
  readonly parameter?: readonly string[];
  readonly controlPlaneEndpoint?: { readonly host: string; readonly port?: number };
  readonly virtualAddress?: string;
};

/** Adds the flags for generating a manifest. Their names are those of clusterctl. */
export function addGenerateFlags(command: Command): Command {
  return command
    .option('--kubernetes-version <version>', 'Kubernetes version', versions.kubernetes)
    .option(
      '--control-plane-machine-count <count>',
      'number of control-plane Machines; must be odd (default: 1, in a cloud 3)',
      countArgument(1),
    )
    .option('--worker-machine-count <count>', 'number of worker Machines', countArgument(0), 0)
    .option('--target-namespace <namespace>', 'namespace of the objects in the manifest')
    .addOption(
      new Option(
        '-i, --infrastructure <provider>',
        "where the machines come from: docker creates containers, ssh uses your own hosts, and a cloud's manifest refers to HCLOUD_TOKEN or PROXMOX_TOKEN",
      )
        .choices(['docker', 'ssh', ...Object.keys(CLOUDS)])
        .default('docker'),
    )
    .option('--parameter <name=value>', 'with a cloud: a parameter of its provisioner; may be repeated', collectArgument)
    .addOption(
      new Option(
        '--virtual-address <address>',
        "with ssh or proxmox: an unused IPv4 address that the control planes hold as the cluster's endpoint",
      ).conflicts('controlPlaneEndpoint'),
    )
    .option(
      '--control-plane-endpoint <host[:port]>',
      'with ssh, instead of --virtual-address: address of your own load balancer for the API servers',
      endpointArgument,
    );
}

/**
 * Returns a valid manifest as YAML.
 * @throws UsageError that names each flag with an invalid value
 */
export async function generateFrom(name: string, { targetNamespace: namespace, ...given }: GenerateFlags): Promise<string> {
  const cloud = readCloud(given);
  const flags = {
    ...given,
    ...defined({ cloud }),
    infrastructure: isCloud(given.infrastructure) ? 'ssh' : (given.infrastructure ?? 'docker'),
    controlPlaneMachineCount: given.controlPlaneMachineCount ?? (cloud === undefined ? 1 : 3),
  };
  if (flags.virtualAddress !== undefined && flags.infrastructure !== 'ssh') {
    throw new UsageError({ what: '--virtual-address is only for clusters on hosts', next: ['add --infrastructure ssh'] });
  }
  if (
    flags.infrastructure === 'ssh' &&
    flags.controlPlaneMachineCount > 1 &&
    (cloud === undefined || !CLOUDS[cloud.name].balances) &&
    (flags.virtualAddress ?? flags.controlPlaneEndpoint) === undefined
  ) {
    throw new UsageError({
      what: `with ${flags.controlPlaneMachineCount} control planes ${FAILS_WITH_MACHINE}`,
      next: [
        "add --virtual-address with an unused address of the hosts' network",
        'or add --control-plane-endpoint with your own load balancer',
      ],
    });
  }
  // The manifest generator is imported lazily, because loading YAML and the schemas would delay messages about wrong flags.
  const { generateManifest, InvalidGenerateOptionsError } = await import('../../api/generate/manifest.ts');
  try {
    const isLong = flags.long === true || flags.apiVersion === 'v1beta1';
    const generate = isLong ? generateManifest : (await import('../../api/generate/short-manifest.ts')).generateShortManifest;
    return generate({ ...flags, name, ...defined({ namespace }) });
  } catch (error) {
    if (error instanceof InvalidGenerateOptionsError) throw wrongFlags(error.problems, flags);
    throw error;
  }
}

/** @throws UsageError if a parameter that the cloud needs is missing */
function readCloud({ infrastructure: name, parameter = [], virtualAddress }: GenerateFlags): GenerateOptions['cloud'] {
  if (!isCloud(name)) {
    if (parameter.length > 0) throw new UsageError({ what: '--parameter is only for clouds', next: ['add --infrastructure with one'] });
    return undefined;
  }
  const { needs, balances } = CLOUDS[name];
  const refuse = (what: string, next: string) => new UsageError({ what, next: [next, `docs/${name}.md has an example`] });
  if (balances && virtualAddress !== undefined) throw refuse(`the endpoint at ${name} is its load balancer`, 'leave out --virtual-address');
  const parameters = readParameters(parameter, refuse);
  const missing = needs.find((needed) => !(needed in parameters));
  if (missing !== undefined) throw refuse(`${name} needs the parameter ${missing}`, `add --parameter ${missing}=…`);
  return { name, parameters };
}

/** Parses the values of --parameter. */
export function readParameters(texts: readonly string[], refuse = (what: string, next: string) => new UsageError({ what, next: [next] })) {
  const entries = texts.map((text) => {
    const [, key, value] = /^(\w+)=(.+)$/.exec(text) ?? [];
    if (key === undefined || value === undefined) throw refuse('--parameter needs a name and a value', 'write it as in --parameter cpu=4');
    const isList = /^(nodes|nameServers|sshNetworks)$/.test(key) || (key === 'serverType' && value.includes(','));
    return [key, isList ? value.split(',') : /^(cpu|vlan)$/.test(key) && /^\d+$/.test(value) ? Number(value) : value] as const;
  });
  return Object.fromEntries(entries);
}

export type ClusterFlags = { readonly cluster: string; readonly targetNamespace?: string };

/**
 * Returns the name and namespace of the cluster for which documents are generated.
 * @throws UsageError that names the flag with an invalid value
 */
export async function readClusterFlags({
  cluster,
  targetNamespace: namespace,
}: ClusterFlags): Promise<{ readonly cluster: string; readonly namespace?: string }> {
  const { checkName, checkNamespace } = await import('../../api/validation/names.ts');
  refuseWrong('--cluster', checkName(NAME_LENGTHS.cluster)(cluster));
  if (namespace !== undefined) refuseWrong('--target-namespace', checkNamespace(namespace));
  return { cluster, ...defined({ namespace }) };
}

/** @throws UsageError if a check has found something wrong with the value of a flag */
export function refuseWrong(flag: string, wrong: Wrong | undefined): void {
  if (wrong !== undefined) throw new UsageError({ what: `${flag}: ${wrong.message}`, next: [wrong.expected] });
}

/**
 * Reports validation errors of the generated manifest as errors of the flags that caused them, because the user has not seen the manifest.
 */
function wrongFlags(problems: readonly ManifestProblem[], given: GenerateFlags): UsageError {
  const wrong = problems.map((problem) => ({ ...problem, flag: flagOf(problem, given) }));
  const state = ({ flag, reason, value, message }: (typeof wrong)[number]): string =>
    [flag, reason, value ?? '', message].filter((part) => part !== '').join(': ');
  return new UsageError({
    what: wrong.map(state).join('; '),
    unchanged: 'nothing was started',
    next: wrong.map(({ flag, expected }) => (wrong.length === 1 ? expected : `${flag}: ${expected}`)),
  });
}

function flagOf({ kind, path }: ManifestProblem, { virtualAddress }: GenerateFlags): string {
  if (path.startsWith('spec.controlPlaneEndpoint')) return virtualAddress === undefined ? '--control-plane-endpoint' : '--virtual-address';
  const flags: Readonly<Record<string, string>> = {
    'metadata.name': 'NAME',
    'metadata.namespace': '--target-namespace',
    'spec.version': '--kubernetes-version',
    'spec.replicas': kind === 'KubeadmControlPlane' ? '--control-plane-machine-count' : '--worker-machine-count',
  };
  return flags[path] ?? `${kind ?? 'the manifest'} ${path}`;
}
