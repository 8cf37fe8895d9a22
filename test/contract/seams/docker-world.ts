import Docker from 'dockerode';
import { createContractWorld, type ContractWorld } from './world.ts';

/** Creates the fixture of the contract tests with real Docker, SSH, kubeadm, etcdctl and Kubernetes. */
export const createDockerWorld = (): Promise<ContractWorld> =>
  createContractWorld({
    inMemory: false,
    simulatorAccess: '/nonexistent/simulator-access.json',
    powerOff: async (_cluster, machine) => void (await new Docker().getContainer(machine.name).kill()),
  });
