import { afterAll, beforeAll, describe } from 'vitest';
import { createHostInfrastructure } from '../../../activities/hosts/infrastructure.ts';
import { createContractWorld, type ContractWorld } from '../../contract/seams/world.ts';
import { describeAddresses } from '../../contract/provider/addresses.contract.ts';
import { describeImages } from '../../contract/provider/images.contract.ts';
import { describeMachines } from '../../contract/provider/machines.contract.ts';
import { docker } from '../../e2e/harness/docker.ts';
import { withSmallImage } from '../small-image.ts';
import { lendHosts } from './lend-hosts.ts';
import { startTestHosts, type TestHosts } from './test-hosts.ts';

/** Runs the providers' shared contract tests against the provider for SSH hosts. */
describe('the provider for SSH hosts', () => {
  let lent: TestHosts;
  beforeAll(async () => void (lent = await startTestHosts({ count: 4, label: 'provider' })));
  afterAll(() => lent.remove());

  const create = (): Promise<ContractWorld> =>
    createContractWorld({
      inMemory: false,
      simulatorAccess: '/nonexistent/simulator-access.json',
      endpoint: { host: '192.0.2.1', port: 6443 },
      hosts: (access) => lendHosts(access.inventory, lent),
      third: (isDeleted, access) => createHostInfrastructure({ ...access, host: 'local', isDeleted }),
      powerOff: async (_cluster, { ssh }) => {
        const host = lent.hosts.find(({ address }) => address === ssh?.host);
        await docker.getContainer(host?.name ?? '').kill();
      },
    });
  describeAddresses(create);
  describeMachines(create);
  describeImages(create, withSmallImage('hosts'));
});
