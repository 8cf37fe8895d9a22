import { join } from 'node:path';
import { beforeAll, describe } from 'vitest';
import { createSimulatorClient } from '../../../activities/simulator/client.ts';
import { describeAddresses } from '../../contract/provider/addresses.contract.ts';
import { describeEndpoint } from '../../contract/provider/endpoint.contract.ts';
import { describeImages } from '../../contract/provider/images.contract.ts';
import { describeMachines } from '../../contract/provider/machines.contract.ts';
import { describeRunningCluster } from '../../contract/seams/running-cluster.contract.ts';
import { describeUpgrade } from '../../contract/seams/upgrade.contract.ts';
import { createContractWorld } from '../../contract/seams/world.ts';
import { scratchOfFile } from '../../scratch.ts';
import { startSimulator } from '../../start-simulator.ts';
import { unlessItHangs } from '../../workflow/simulator-calls.ts';

/** Runs the contract tests against the simulator. docker.test.ts and test/full/seams.test.ts run them with real machines. */
describe('simulated machines', () => {
  const simulatorAccess = join(scratchOfFile(), 'access.json');
  // The simulator runs at 50 times real time. Any faster, and a busy host could miss the 40 simulated seconds for which a Node stays Ready
  // after a kubeadm reset.
  beforeAll(() => startSimulator(simulatorAccess, 50));

  const create = async () => {
    const client = createSimulatorClient({ accessFile: simulatorAccess });
    return createContractWorld({
      inMemory: true,
      simulatorAccess,
      powerOff: async ({ uid }, { name }) => {
        await client.send('control/setPower', { cluster: uid, machine: name, on: false }, unlessItHangs());
      },
    });
  };
  describeAddresses(create);
  describeEndpoint(create);
  describeMachines(create);
  describeImages(create, { image: 'slipway-test/small:v1', carried: [] });
  describeRunningCluster(create);
  describeUpgrade(create);
});
