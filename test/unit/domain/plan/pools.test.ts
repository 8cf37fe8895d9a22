import { describe, expect, test } from 'vitest';
import { PROVISIONER_API_VERSION } from '../../../../api/provisioner-protocol.ts';
import { type Order, type PoolState, preparationHash } from '../../../../domain/hosts/order.ts';
import { listDemands, toComingPool } from '../../../../domain/plan/coming-pool.ts';
import { judgePools, type PoolQuestion } from '../../../../domain/plan/judge-pools.ts';
import { comparePool, refusePoolChange } from '../../../../domain/plan/pool-changes.ts';
import { describePoolPlan, withStaying } from '../../../../domain/plan/pool-plan.ts';
import { addressesTo, type Cloud, ofPool, ofProvisioner, ofTemplates, parseCloud } from '../../api/support/cloud-manifest.ts';
import { set, type Setting } from '../../api/support/small-manifest.ts';
import { createHost } from '../hosts/example-facts.ts';

const cluster = { installation: 'test', name: 'prod', uid: 'uid-1' };

function read(cloud: Cloud, settings: readonly Setting[]) {
  const parsed = parseCloud(cloud, ...settings);
  if (!parsed.ok || parsed.pools?.[0] === undefined) throw new Error(JSON.stringify(parsed));
  return { desired: parsed.cluster, pool: parsed.pools[0] };
}

/** Returns a pool on which the five Machines of `owner` run. */
function running(cloud: Cloud, settings: readonly Setting[] = [], owner = cluster) {
  const { desired, pool } = read(cloud, settings);
  const { parameters } = pool.provisioner;
  const machines = listDemands(desired).flatMap(({ owner: { role, name } = expect.unreachable(), count }) =>
    Array.from({ length: count }, (_, index) => ({ name: `${name}-${index}`, role, owner: name })),
  );
  const orders = machines.map(({ name: id, role }, slot): Order => {
    return { id, pool: 'prod', slot, cluster: owner, spec: { hash: '', role, parameters }, phase: 'ready', orderedAt: 0 };
  });
  const prepared = { apiVersion: PROVISIONER_API_VERSION, kind: 'PrepareAnswer' } as const;
  const uses = [{ cluster: owner, prepared, preparedFor: preparationHash({ parameters }) }];
  const state: PoolState = { ...toComingPool(pool), idleTimeoutMs: 0, savedAt: 0, orders, uses };
  const ordered = { spec: '', cluster: owner.name, machineId: '', since: 0, nodeLabels: {} };
  const hosts = machines.map(({ name, ...made }) => ({
    host: createHost(name, { pool: 'prod', ordered }),
    claim: { cluster: owner, machine: name, made: { ...made, uid: '', version: '' }, at: 0 },
  }));
  return { desired, pool, state, machines, hosts };
}

const max = (count: number) => ofProvisioner('maxMachines', count);
const workers = (count: number) => set('MachineDeployment', 'spec.replicas', count);
const inDomain = (name: string) => set('MachineDeployment', 'spec.template.spec.failureDomain', name);
const compare = (...settings: readonly Setting[]) => comparePool(running('hetzner'), read('hetzner', settings).pool);

describe('a changed pool', () => {
  test('has no plan if nothing differs', () => expect(compare()).toBeUndefined());

  test.each<[Setting, string, string]>([
    [ofPool('serverType', 'cx53'), 'new machines', 'serverType cx23 → cx53'],
    [ofPool('location', 'fsn1'), 'new machines', 'a load balancer stays where it is'],
    [ofPool('sshNetworks', ['192.0.2.0/24']), 'now', 'sshNetworks - all + 192.0.2.0/24'],
    [ofPool('loadBalancerType', 'lb21'), 'now', 'loadBalancerType lb11 → lb21'],
    [ofPool('loadBalancerType', 'lb11'), 'none', 'it means the same'],
    [ofProvisioner('minMachines', 8), 'now', 'spare machines are made until each cluster has 8'],
    [ofProvisioner('maxMachines', 9), 'now', 'maxMachines 100 → 9'],
    [ofProvisioner('command', '/bin/wrapper'), 'now', 'slipway-hetzner → /bin/wrapper'],
    [set('SSHHostPool', 'spec.user', 'ops'), 'new machines', '→ ops'],
  ])('says what %j does', (setting, effect, text) => {
    expect(compare(setting)?.changes).toMatchObject([{ effect, text: expect.stringContaining(text) }]);
  });

  test('names a changed credential, argument or secret parameter without its value', () => {
    const plan = compare(
      set('Secret', 'stringData.token', 'canary'),
      ofProvisioner('command', 'my-cloud'),
      ofProvisioner('args', ['canary']),
      ofPool('password', 'canary-of-9'),
    );
    expect(plan?.changes.map(({ field }) => field)).toEqual(['parameters.password', 'command', 'args', 'variable HCLOUD_TOKEN']);
    expect(JSON.stringify(plan)).not.toContain('canary');
  });

  test('counts the machines that stay, but not those whose template has its own value', () => {
    const machines = running('hetzner').machines.map((machine) => ({
      ...machine,
      ordered: { pool: 'prod', labels: {} },
      infrastructure: { extraMounts: [], ssh: { parameters: machine.role === 'worker' ? {} : { serverType: 'cx33' } } },
    }));
    const plan = compare(ofPool('serverType', 'cx53'));
    expect(plan && describePoolPlan(withStaying(plan, [{ identity: cluster, machines }])).slice(1)).toEqual([
      'Pool prod: 2 running machines stay as they are. To replace them:',
      'slipway rollout restart machinedeployment/prod-md-0 --cluster prod',
    ]);
  });

  const otherNetwork = [ofPool('network', '10.1.0.0/16'), set('SSHHostPool', 'spec.nodeNetwork', '10.1.0.0/16')];

  test.each<[string, readonly Setting[]]>([
    ['network of pool prod cannot change from 10.0.0.0/16 to 10.1.0.0/16', otherNetwork],
    ['location of pool prod cannot change from nbg1 to ash', [ofPool('location', 'ash')]],
    ['cannot change to slipway-libvirt', [ofProvisioner('command', 'slipway-libvirt'), ofProvisioner('parameters', { image: 'a' })]],
  ])('is refused only under a cluster: %s', (reason, settings) => {
    const [stored, { pool }] = [running('hetzner'), read('hetzner', settings)];
    expect(refusePoolChange(stored, pool)).toEqual([expect.stringContaining(reason)]);
    expect(refusePoolChange({ ...stored, state: { ...stored.state, uses: [] } }, pool)).toEqual([]);
  });

  test('may go back to the network that its machines have', () => {
    const stored = running('hetzner');
    expect(refusePoolChange({ ...stored, pool: read('hetzner', otherNetwork).pool }, stored.pool)).toEqual([]);
  });
});

describe("a cluster's plan", () => {
  function judge(cloud: Cloud, settings: readonly Setting[], stored?: ReturnType<typeof running>, more: Partial<PoolQuestion> = {}) {
    const { desired, pool } = read(cloud, settings);
    const isOwn = stored?.state.uses[0]?.cluster === cluster;
    return judgePools(
      { cluster, desired, isApply: true, steps: [], ...(isOwn && { before: stored.desired }), ...more },
      [{ pool: toComingPool(pool), ...(stored && { stored: toComingPool(stored.pool), state: stored.state }) }],
      stored?.hosts ?? [],
    );
  }
  const wide = [ofPool('network', '10.0.0.0/8'), set('SSHHostPool', 'spec.nodeNetwork', '10.0.0.0/8')];
  const rollout = (...kinds: readonly ('ProvisionMachine' | 'RemoveMachine')[]) => {
    const steps = kinds.map((kind) => ({ kind, owner: 'prod-md-0', role: 'worker' as const }));
    return judge('proxmox', addressesTo(104), running('proxmox', addressesTo(104)), { steps }).shortages;
  };
  const other = { ...cluster, name: 'test', uid: 'uid-2' };

  test.each<[Cloud, readonly Setting[], 'conflicts' | 'shortages' | 'warnings', string]>([
    ['hetzner', [max(4)], 'shortages', 'maxMachines 4, but cluster prod needs 5 machines'],
    ['proxmox', addressesTo(102), 'shortages', 'the 3 addresses 192.168.1.100-192.168.1.102/24, but cluster prod needs 5'],
    ['hetzner', [max(5)], 'warnings', 'a rollout has no room for its extra machine'],
    ['hetzner', [], 'warnings', 'may limit a new account to 5 servers'],
    ['hetzner', wide, 'conflicts', '10.0.0.0/8, overlaps the network of Pods'],
    ['proxmox', addressesTo(210), 'conflicts', 'the endpoint 192.168.1.200 is among the addresses'],
    ['proxmox', [ofPool('nodes', ['pve1']), inDomain('pve2')], 'conflicts', 'pve2 of machinedeployment/prod-md-0 is not among the nodes'],
    ['hetzner', [inDomain('ash')], 'conflicts', 'another network zone'],
  ])('of a new cluster at %s with %j has among its %s: %s', (cloud, settings, kind, text) => {
    expect(judge(cloud, settings)[kind]).toContainEqual(expect.stringContaining(text));
  });

  test('has nothing to say of a cluster that runs, even with networks that a new one could not have', () => {
    expect(judge('hetzner', wide, running('hetzner', wide))).toMatchObject({ conflicts: [], shortages: [], warnings: [] });
  });

  test("does not warn of a new account's limit if Slipway knows of more servers at Hetzner", () => {
    const [{ desired, pool }, { state }] = [read('hetzner', []), running('hetzner', [], other)];
    const listing = { at: 0, missing: [], unknown: [{ order: 'stray', id: '1', createdAt: '' }] };
    const pools = [{ pool: toComingPool(pool) }, { pool: { ...toComingPool(pool), name: 'test' }, state: { ...state, listing } }];
    expect(judgePools({ cluster, desired, isApply: true, steps: [] }, pools, []).warnings).toEqual([]);
  });

  test('counts the machines of other clusters, and those that a fleet is about to make', () => {
    const shortage = [expect.stringContaining('needs 5 machines, and cluster test takes 5')];
    expect(judge('hetzner', [max(9)], running('hetzner', [max(9)], other)).shortages).toEqual(shortage);
    const comingDemands = { test: listDemands(read('hetzner', []).desired) };
    expect(judge('hetzner', [max(9)], undefined, { comingDemands }).shortages).toEqual(shortage);
  });

  test('refuses a lowered limit, unless the cluster shrinks to it', () => {
    expect(judge('hetzner', [max(4)], running('hetzner')).shortages).toHaveLength(1);
    expect(judge('hetzner', [max(4), workers(1)], running('hetzner')).shortages).toEqual([]);
  });

  test('refuses a rollout whose extra machine would get no address', () => {
    expect(rollout('ProvisionMachine', 'RemoveMachine')).toEqual([expect.stringContaining('the rollout needs 1 more')]);
    expect(rollout('RemoveMachine', 'ProvisionMachine')).toEqual([]);
  });

  test("warns of an autoscaler's maximum that the pool cannot serve", () => {
    const prefix = 'cluster.x-k8s.io/cluster-api-autoscaler-node-group';
    const group = set('MachineDeployment', 'metadata.annotations', { [`${prefix}-min-size`]: '1', [`${prefix}-max-size`]: '20' });
    expect(judge('proxmox', [max(10), group])).toMatchObject({ shortages: [], warnings: [expect.stringContaining('to 10 of the 23')] });
  });

  test.each<[readonly Setting[], boolean, string]>([
    [[ofProvisioner('minMachines', 8)], false, '8 servers of type cx23, a load balancer; 3 of the servers are spares for minMachines'],
    [
      [ofTemplates('serverType', ['cx33', 'cpx32'])],
      false,
      '5 servers of type cx33, a load balancer; in place of a type that is sold out, cpx32, which may cost more',
    ],
    [[ofPool('serverType', 'cx53'), workers(3)], true, '5 servers of type cx23, 1 server of type cx53, a load balancer'],
  ])('says what is paid for with %j', (settings, runs, paidFor) => {
    expect(judge('hetzner', settings, runs ? running('hetzner') : undefined).paidFor).toBe(paidFor);
  });
});
