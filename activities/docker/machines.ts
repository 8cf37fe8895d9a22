import type Dockerode from 'dockerode';
import { defined } from '../../api/defined.ts';
import type { MachineRequest, Machines, ObservedMachine } from '../seams/machines.ts';
import type { DockerContext } from './alive-clusters.ts';
import { releaseClaims } from './claims.ts';
import { authorizedKeysPath, buildMachineContainer, machineFiles } from './container-spec.ts';
import { removeOwned } from './delete.ts';
import { endedContainers } from './ended-containers.ts';
import { callEngine } from './engine.ts';
import { ensureContainer, inspectContainer, listContainers, startContainer } from './ensure-container.ts';
import { execInContainer } from './exec.ts';
import { assertOwnedByMachine, machineLabels, ownedBy, readMachineLabels } from './labels.ts';
import { ensureClusterNetwork } from './network.ts';

/** Seconds between asking a container's processes to stop and killing them. */
const graceSeconds = 5;

/** Runs Machines as containers of one Docker engine. */
export function createDockerMachines({ docker, store, host, alive, limitsOf }: DockerContext): Machines {
  return {
    async ensure(request, signal) {
      return alive.whileAlive(request.cluster, async (): Promise<ObservedMachine> => {
        const [limits, before] = await Promise.all([
          limitsOf(request.cluster, signal),
          inspectContainer(docker, request.machine, signal),
          ensureClusterNetwork(docker, request, signal),
        ]);
        const spec = buildMachineContainer(request, limits);
        await ensureContainer({ docker, spec, labels: machineLabels(request), files: machineFiles(request), signal });
        if (before !== undefined) await authorizeKey(docker, request, signal);
        const { machine, machineUid, role, owner, version, address, sshPort, failureDomain } = request;
        return { machine, machineUid, role, owner, version, address, sshPort, ...defined({ failureDomain }), state: 'running' };
      });
    },
    async restart(request, signal) {
      const { machine: name, since } = request;
      const found = await inspectContainer(docker, name, signal);
      if (found === undefined) return;
      assertOwnedByMachine(found.Config.Labels, request);
      const container = docker.getContainer(name);
      const { Running: isRunning, Paused: isPaused, StartedAt: startedAt } = found.State;
      if (!isRunning) {
        await startContainer(container, name, signal);
        return;
      }
      if (new Date(startedAt).getTime() > since && !isPaused) return;
      // The engine cannot stop a paused container.
      if (isPaused) await callEngine(`unpause container ${name}`, signal, (options) => container.unpause(options));
      await callEngine(`restart container ${name}`, signal, (options) => container.restart({ t: graceSeconds, ...options }));
    },
    async delete({ cluster, machine, machineUid, madeAgain }, signal) {
      await removeOwned({ docker, cluster, machineUid, signal });
      // Releases the Machine's SSH port, unless the Machine will be recreated under the same name (`madeAgain`).
      if (madeAgain !== true) await releaseClaims({ store, kind: 'ports', host }, cluster.uid, (claim) => claim.name === machine);
    },
    async list(cluster, signal) {
      const containers = await listContainers(docker, ownedBy(cluster), signal);
      const machines = containers.flatMap(({ Labels, State }): readonly ObservedMachine[] => {
        const machine = readMachineLabels(Labels);
        // Created, exited, paused and restarting containers count as stopped.
        return machine === undefined ? [] : [{ ...machine, state: State === 'running' ? 'running' : 'stopped' }];
      });
      return machines.sort((a, b) => a.machine.localeCompare(b.machine, 'en'));
    },
    ends: (signal) => endedContainers(docker, signal),
  };
}

/** Appends `sshAuthorizedKey` to the container's authorized_keys if it is missing, for a recovery from a backup older than a key rotation. */
async function authorizeKey(docker: Dockerode, { machine, sshAuthorizedKey }: MachineRequest, signal: AbortSignal): Promise<void> {
  const script = `missing=$(printf '%s\\n' "$KEYS" | grep -vxFf "$FILE") || exit 0; printf '\\n%s\\n' "$missing" >>"$FILE"`;
  await execInContainer({
    docker,
    container: docker.getContainer(machine),
    what: `authorize the cluster's SSH key in container ${machine}`,
    command: ['sh', '-c', script],
    variables: { KEYS: sshAuthorizedKey, FILE: authorizedKeysPath },
    signal,
  });
}
