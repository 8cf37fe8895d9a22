import type { SimulatedCluster } from '../../../simulator/rules/state.ts';
import { writerPod, writingMachines } from '../writer.ts';
import { serving, type Deed } from './world.ts';

/** Judges that the writer never runs twice, and that Slipway takes its Pod from a host only with proof that the host has stopped it. */
export class WriterJudge {
  readonly faults: string[] = [];
  /** Machines that a person has switched off and vouched for. */
  readonly #vouched = new Set<string>();
  /** The writer's Pods in all backups. */
  readonly #backedUp = new Set<string | undefined>();
  #isExcused = false;

  witness({ operation, before, after }: Deed): void {
    const pod = writerPod(before);
    if (operation === 'takeSnapshot') this.#backedUp.add(pod?.name);
    const host = before.machines.find(({ name }) => name === pod?.node);
    const isKept = writerPod(after)?.name === pod?.name && after.machines.some(({ name }) => name === host?.name);
    if (host === undefined || isKept || this.#isExcused) return;
    const isUnknown = !host.power.on && host.lacksPowerCommand === true && !this.#vouched.has(host.name);
    if (isUnknown || writingMachines(after).includes(host.name)) {
      this.faults.push(`rule 9: ${operation} has taken the writer from ${host.name} without proof that it has stopped`);
    }
  }

  look({ overlaps = [] }: SimulatedCluster): void {
    if (!this.#isExcused) this.faults.push(...overlaps.map((overlap) => `rule 9: ${overlap}`));
  }

  noteVouch(machine: string): void {
    this.#vouched.add(machine);
  }

  noteReturn(machine: string): void {
    this.#vouched.delete(machine);
  }

  /** A person who deletes the writer's Node makes Kubernetes start it elsewhere, whatever Slipway does. */
  noteDeletedNode(cluster: SimulatedCluster, node: string): void {
    this.#isExcused ||= writerPod(cluster)?.node === node;
  }

  /** A backup from before the writer's last move starts it on its old Node, before its present kubelet has read the restored API. */
  beginRecovery(cluster: SimulatedCluster | undefined): void {
    this.#isExcused ||= cluster !== undefined && [...this.#backedUp].some((name) => name !== writerPod(cluster)?.name);
  }
}

/** True if no Node is out of service, and the writer runs where the API says. Without a worker it runs nowhere. */
export function isWriterWell(cluster: SimulatedCluster): boolean {
  const [pod, hasWorker] = [writerPod(cluster), serving(cluster).some(({ role }) => role === 'worker')];
  const runs = pod === undefined || !hasWorker || writingMachines(cluster).includes(pod.node ?? '');
  return runs && cluster.nodes.every(({ outOfService }) => !outOfService);
}
