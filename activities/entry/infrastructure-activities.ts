import { defined } from '../../api/defined.ts';
import { sshReach, type MachinePlaces } from '../../domain/network/reach.ts';
import type { Machine } from '../../domain/state/machine.ts';
import { cancellationSignal, reportProgress } from '../runtime/progress.ts';
import type { PlacesRequest } from '../seams/addresses.ts';
import type { ClusterScope, MachineTask } from '../seams/cluster-scope.ts';
import type { MachineReference } from '../seams/machines.ts';
import type { Services } from '../services/services.ts';
import { sshTarget } from '../ssh/ssh-target.ts';
import { onHostQueue } from '../runtime/placement.ts';

type ProvisionedMachine = MachineTask & { readonly serviceSubnets: readonly string[] };

const firstStartMs = 180_000;

/** Claims SSH ports or hosts for Machines, and creates their infrastructure. Each activity is idempotent. */
export function createInfrastructureActivities({ provider, secrets, waitForSsh }: Services) {
  const ensureMachine = async (task: ProvisionedMachine): Promise<void> => {
    const { cluster, machine, serviceSubnets } = task;
    // Generates only SSH keys. Certificate authorities are created with the cluster's infrastructure, as the manifest may provide them.
    const sshAuthorizedKey = await secrets.ensureSshKey(cluster);
    const hostKey = await secrets.ensureHostKey(cluster.uid, machine.uid);
    await provider.machines.ensure(
      {
        ...machineOf(task),
        role: machine.role,
        owner: machine.owner,
        version: machine.version,
        address: machine.address,
        ...sshReach(machine),
        ...defined({ failureDomain: machine.failureDomain }),
        spec: machine.infrastructure,
        serviceSubnets,
        sshAuthorizedKey,
        sshHostKey: hostKey.privateKey,
      },
      cancellationSignal(),
    );
  };

  const untilReachable = async (task: MachineTask, timeoutMs: number): Promise<void> => {
    await waitForSsh(sshTarget(task), {
      signal: cancellationSignal(),
      timeoutMs,
      onProgress: (waitingFor) => reportProgress({ phase: 'waiting for the Machine', waitingFor }),
    });
  };

  return onHostQueue({
    async claimPlaces(request: PlacesRequest): Promise<MachinePlaces> {
      return provider.addresses.claimPlaces(request);
    },
    ensureMachine,
    /** Creates a Machine and waits until it answers over SSH with its pinned host key. */
    async provisionMachine(task: ProvisionedMachine): Promise<void> {
      await ensureMachine(task);
      // The SSH timeout is half that of the waitForSsh activity, because Temporal gives this activity twice as many attempts.
      await untilReachable(task, 90_000);
    },
    waitForSsh: (task: MachineTask): Promise<void> => untilReachable(task, firstStartMs),
  });
}

export function machineOf({ cluster, allocation, machine }: MachineTask): ClusterScope & MachineReference {
  return { cluster, allocation, ...machineReference(machine) };
}

export function machineReference({ name, uid }: Machine): MachineReference {
  return { machine: name, machineUid: uid };
}
