import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect } from 'vitest';
import { parseAllDocuments } from 'yaml';
import type { HostAndPort } from '../../../domain/network/reach.ts';
import { readInside } from '../../e2e/harness/docker.ts';
import type { Installation } from '../../e2e/harness/installation.ts';
import type { Interruption } from '../../e2e/harness/interruptions.ts';
import { kubectlFor } from '../../e2e/harness/kubectl.ts';
import { note } from '../../e2e/harness/note.ts';
import { writeSentinels } from '../../e2e/harness/sentinels.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import { getMachines } from '../../e2e/harness/views.ts';
import { walkKills } from '../../e2e/harness/walk-kills.ts';
import { applyObjects, makeLocalVolume, readerOf, untilPodRuns } from '../../e2e/harness/workload.ts';
import type { TestHosts } from './test-hosts.ts';

export type FullHouse = Awaited<ReturnType<typeof createFullHouse>>;

/** Creates a cluster with one worker that takes all the hosts. Its worker and its first control plane have a Pod with a local volume. */
export async function createFullHouse(
  installation: Installation,
  lent: TestHosts,
  { version, endpoint }: { readonly version: string; readonly endpoint?: HostAndPort },
) {
  const cluster = installation.clusterName('full');
  const [keyFile, manifest] = [join(installation.home.root, 'owner-key'), join(installation.home.root, 'cluster.yaml')];
  await writeFile(keyFile, lent.key.privateKey, { mode: 0o600 });
  const addHost = (address: string, ...flags: readonly string[]) => [
    'host',
    'add',
    address,
    '--user',
    lent.user,
    '--key-file',
    keyFile,
    ...flags,
  ];
  for (const { address } of lent.hosts) await installation.succeed(addHost(address, '--trust-on-first-use'));

  const apply = async (kubernetes: string): Promise<void> => {
    const generate = [
      'generate',
      'cluster',
      '--long',
      cluster,
      '--infrastructure',
      'ssh',
      '--worker-machine-count',
      '1',
      '--kubernetes-version',
      kubernetes,
    ];
    // Pauses the schedule, so that the test decides which backup is the newest.
    const documents = parseAllDocuments(await installation.succeed(generate));
    const ofKind = (kind: string) => documents.find((each) => each.get('kind') === kind);
    ofKind('BackupSchedule')?.setIn(['spec', 'paused'], true);
    ofKind('KubeadmControlPlane')?.setIn(['spec', 'replicas'], lent.hosts.length - 1);
    if (endpoint !== undefined) ofKind('Cluster')?.setIn(['spec', 'controlPlaneEndpoint'], { host: endpoint.host, port: endpoint.port });
    await writeFile(manifest, documents.map(String).join('---\n'));
    await installation.succeed(['apply', '-f', manifest, '--yes']);
  };
  await apply(version);

  const kubectl = await kubectlFor(installation, cluster);
  const machines = (await getMachines(installation, cluster)).map(({ name, role, address }) => ({
    name,
    role,
    address,
    host: lent.hosts.find((host) => host.address === address)?.name ?? '',
  }));
  const controlPlanes = machines.filter(({ role }) => role === 'control-plane');
  const holders = [...controlPlanes.slice(0, 1), ...machines.filter(({ role }) => role === 'worker')];
  for (const { name, host } of holders) await applyObjects(installation, kubectl, [await makeLocalVolume(name, host), ...readerOf(name)]);
  for (const { name } of holders) await untilPodRuns(kubectl, name, name);
  await writeSentinels(kubectl);

  return {
    cluster,
    kubectl,
    controlPlanes,
    holders,
    addHost,
    apply,
    /** Returns a line for each Node with its name, UID, version and readiness. */
    async nodes(): Promise<readonly string[]> {
      const line = '{.metadata.name} {.metadata.uid} {.status.nodeInfo.kubeletVersion} {.status.conditions[?(@.type=="Ready")].status}';
      return (await kubectl('get', 'nodes', '-o', `jsonpath={range .items[*]}${line}{"\\n"}{end}`)).trim().split('\n');
    },
    /** Waits until the Pods see the files in their volumes, and returns the IDs of their processes. */
    untilVolumesRead: (on = holders): Promise<readonly string[]> =>
      Promise.all(
        on.map(async ({ name, host }) => {
          const read = () =>
            readInside(host, `for id in $(pgrep -x probe); do grep -qx ${name} /proc/$id/root/data/rows && echo $id; done; true`);
          await untilTrue(`the Pod on ${name} to see its data`, async () => (await read()).trim() !== '');
          await untilPodRuns(kubectl, name, name);
          return read();
        }),
      ),
    /** Runs `slipway recover`, kills the worker in each of these activities, and returns what the command has printed. */
    async recover(killedIn: readonly string[], ...flags: readonly string[]): Promise<string> {
      const kills = killedIn.map((type): Interruption => ({ type, place: 'during', signal: 'SIGKILL', afterMs: 200 }));
      const command = ['recover', `cluster/${cluster}`, '--yes', '-o', 'wide', ...flags];
      expect(await walkKills(installation, kills, () => installation.succeed(command, { silenceMs: 5 * 60_000 }))).toHaveLength(
        kills.length,
      );
      const { stderr = '' } = installation.transcript.at(-1) ?? {};
      note(stderr);
      return stderr;
    },
  };
}
