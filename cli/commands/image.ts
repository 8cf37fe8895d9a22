import type { Command } from 'commander';
import { abilitiesOf } from '../../api/provider-abilities.ts';
import { checkImageReference } from '../../api/validation/images.ts';
import { ConflictError, NotFoundError, NotSupportedError, UsageError } from '../../client/errors.ts';
import { fetchCluster } from '../../client/temporal/clusters.ts';
import { runWorkflow } from '../../client/temporal/run-workflow.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import type { ClusterState } from '../../domain/state/cluster-state.ts';
import { hasJoined } from '../../domain/state/machine.ts';
import { servingHost } from '../../domain/state/serving-host.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { collectArgument, reasonFlag } from '../flags.ts';
import { writeStory, writeSuccess, writeWarning } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';

type LoadFlags = { readonly cluster: string; readonly machine?: readonly string[] };

/** Timeout for one Machine. Images may have gigabytes, and a host may have a slow line. */
const timeoutMs = 60 * 60_000;
const unchanged = 'nothing was loaded';

export function register(command: Command): void {
  command.description("Manages the container images on a cluster's machines.");
  command
    .command('load')
    .summary('load images from Docker into the machines of a running cluster')
    .description(
      "Copies images from the worker's Docker engine to the machines, one at a time, so that Pods need no registry.\n" +
        'Machines that are created later do not get them; preLoadImages in the manifest does that.',
    )
    .argument('<image...>', 'NAME or NAME:TAG')
    .requiredOption('--cluster <name>', 'the cluster')
    .option('--machine <names>', 'only these machines, separated by commas; can be repeated', collectArgument)
    .option(...reasonFlag)
    .action(async (args: readonly string[], flags: LoadFlags) => {
      const images = [...new Set(args.map(withTag))];
      await withTemporal((session) => loadImages(session, images, flags));
    });
}

/** Returns NAME:TAG. Without a tag Docker would export every tag of that name. @throws UsageError */
function withTag(image: string): string {
  // Docker exports an image without its name if it is given by ID or digest, and no Pod could then refer to it.
  if (checkImageReference(image) !== undefined || /^sha256:|@/.test(image)) {
    throw new UsageError({ what: `"${image}" is not an image's NAME or NAME:TAG`, unchanged, next: ['docker image ls'] });
  }
  return /:[^/]+$/.test(image) ? image : `${image}:latest`;
}

async function loadImages(session: TemporalSession, images: readonly string[], flags: LoadFlags): Promise<void> {
  const state = await fetchCluster(session, flags.cluster);
  const { machines, skipped, ...scope } = chooseMachines(state, flags.machine);
  for (const { name, phase } of skipped) writeWarning(`Machine ${name} is ${phase}, and does not get the images`);
  for (const [index, machine] of machines.entries()) {
    const remaining = machines.slice(index).map(({ name }) => name);
    await runWorkflow(session, {
      type: 'loadImages',
      idPrefix: `${clusterWorkflowId(flags.cluster)}/machine/${machine.name}/load-images`,
      input: { ...scope, host: servingHost(state), machine, images },
      timeoutMs,
      where: `Machine ${machine.name}`,
      unchanged: `the images are not loaded into ${remaining.join(', ')}`,
    });
    writeSuccess(`loaded ${images.join(', ')} into ${machine.name}`);
  }
  writeStory('Machines that are created later do not get these images, unless preLoadImages in their template lists them.');
  if (images.some((image) => image.endsWith(':latest'))) {
    writeStory('Pods pull an image with the tag "latest" anyway, unless they set imagePullPolicy: IfNotPresent.');
  }
}

/**
 * Chooses the Machines that get the images: those that --machine names, or else all that have joined the cluster.
 * @throws NotSupportedError, NotFoundError, ConflictError
 */
export function chooseMachines({ identity: cluster, allocation, desired, machines: all }: ClusterState, flags?: readonly string[]) {
  if (!abilitiesOf(desired.controlPlane.infrastructure).hasShell) {
    throw new NotSupportedError({ what: `cluster ${cluster.name} is simulated: it runs no containers`, unchanged });
  }
  const next = [`slipway get machines --cluster ${cluster.name}`];
  const names = flags?.flatMap((flag) => flag.split(','));
  for (const name of names ?? []) {
    const machine = all.find((each) => each.name === name);
    if (machine === undefined) {
      throw new NotFoundError({ what: `there is no Machine "${name}" in cluster ${cluster.name}`, unchanged, next });
    }
    if (!hasJoined(machine)) throw new ConflictError({ what: `Machine ${name} is ${machine.phase}, not Running`, unchanged, next });
  }
  const wanted = all.filter(({ name }) => names?.includes(name) ?? true);
  const machines = wanted.filter(hasJoined);
  if (allocation === undefined || machines.length === 0) {
    throw new ConflictError({ what: `cluster ${cluster.name} has no running Machine`, unchanged, next });
  }
  return { cluster, allocation, machines, skipped: wanted.filter((machine) => !hasJoined(machine)) };
}
