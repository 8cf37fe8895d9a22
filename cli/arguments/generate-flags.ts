import { Option, type Command } from 'commander';
import { defined } from '../../api/defined.ts';
import { NAME_LENGTHS } from '../../api/limits.ts';
import type { ManifestProblem } from '../../api/read/manifest-problem.ts';
import { versions } from '../../node-image/versions.mjs';
import { UsageError } from '../errors.ts';
import { countArgument, endpointArgument } from '../flags.ts';

export type GenerateFlags = {
  readonly kubernetesVersion: string;
  readonly controlPlaneMachineCount: number;
  readonly workerMachineCount: number;
  readonly targetNamespace?: string;
  readonly apiVersion?: 'v1beta1' | 'v1beta2';
  readonly infrastructure?: 'docker' | 'ssh';
  readonly controlPlaneEndpoint?: { readonly host: string; readonly port?: number };
};

/** Adds the flags for generating a manifest. Their names are those of clusterctl. */
export function addGenerateFlags(command: Command): Command {
  return command
    .option('--kubernetes-version <version>', 'Kubernetes version', versions.kubernetes)
    .addOption(
      new Option('--control-plane-machine-count <count>', 'number of control-plane Machines; must be odd')
        .argParser(countArgument(1))
        .default(1),
    )
    .addOption(new Option('--worker-machine-count <count>', 'Machines of the MachineDeployment').argParser(countArgument(0)).default(0))
    .option('--target-namespace <namespace>', 'namespace of the objects in the manifest')
    .addOption(
      new Option('-i, --infrastructure <provider>', 'where the machines come from: docker makes them, ssh takes hosts that you own')
        .choices(['docker', 'ssh'])
        .default('docker'),
    )
    .addOption(
      new Option(
        '--control-plane-endpoint <host[:port]>',
        "with ssh: address of the API servers' load balancer; needed for more than one control plane",
      ).argParser(endpointArgument),
    );
}

/**
 * Returns a valid manifest as YAML.
 * @throws UsageError that names each flag with an invalid value
 */
export async function generateFrom(name: string, flags: GenerateFlags): Promise<string> {
  // Loaded here and not at the start, because loading YAML and the schemas would delay messages about wrong flags.
  const { generateManifest, InvalidGenerateOptionsError } = await import('../../api/generate/manifest.ts');
  const {
    kubernetesVersion,
    controlPlaneMachineCount,
    workerMachineCount,
    targetNamespace,
    apiVersion,
    infrastructure,
    controlPlaneEndpoint,
  } = flags;
  try {
    return generateManifest({
      name,
      kubernetesVersion,
      controlPlaneMachineCount,
      workerMachineCount,
      ...defined({ namespace: targetNamespace, apiVersion, infrastructure, controlPlaneEndpoint }),
    });
  } catch (error) {
    if (error instanceof InvalidGenerateOptionsError) throw wrongFlags(error.problems);
    throw error;
  }
}

export type PolicyFlags = { readonly cluster: string; readonly targetNamespace?: string };

/**
 * Returns a RemediationPolicy as YAML.
 * @throws UsageError that names the flag with an invalid value
 */
export async function generatePolicyFrom({ cluster, targetNamespace: namespace }: PolicyFlags): Promise<string> {
  const { generateRemediationPolicy } = await import('../../api/generate/remediation-policy.ts');
  const { checkName, checkNamespace } = await import('../../api/validation/names.ts');
  for (const [flag, wrong] of [
    ['--cluster', checkName(NAME_LENGTHS.cluster)(cluster)],
    ['--target-namespace', namespace === undefined ? undefined : checkNamespace(namespace)],
  ] as const) {
    if (wrong !== undefined) throw new UsageError({ what: `${flag}: ${wrong.message}`, next: [wrong.expected] });
  }
  return generateRemediationPolicy({ cluster, ...defined({ namespace }) });
}

/** Converts problems of the generated manifest to problems of flags, because the user has not seen that manifest. */
function wrongFlags(problems: readonly ManifestProblem[]): UsageError {
  const wrong = problems.map((problem) => ({ ...problem, flag: flagOf(problem) }));
  const state = ({ flag, reason, value, message }: (typeof wrong)[number]): string =>
    [flag, reason, value ?? '', message].filter((part) => part !== '').join(': ');
  return new UsageError({
    what: wrong.map(state).join('; '),
    unchanged: 'nothing was started',
    next: wrong.map(({ flag, expected }) => (wrong.length === 1 ? expected : `${flag}: ${expected}`)),
  });
}

function flagOf({ kind, path }: ManifestProblem): string {
  if (path.startsWith('spec.controlPlaneEndpoint')) return '--control-plane-endpoint';
  switch (path) {
    case 'metadata.name':
      return 'NAME';
    case 'metadata.namespace':
      return '--target-namespace';
    case 'spec.version':
      return '--kubernetes-version';
    case 'spec.replicas':
      return kind === 'KubeadmControlPlane' ? '--control-plane-machine-count' : '--worker-machine-count';
    default:
      return `${kind ?? 'the manifest'} ${path}`;
  }
}
