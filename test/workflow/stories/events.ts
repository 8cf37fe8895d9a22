import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import type { ClusterOperation } from '../../../simulator/operations.ts';
import type { RequestOf } from '../../../simulator/protocol.ts';
import { autoscaleSignal, clusterWorkflowId } from '../../../workflows/contracts/messages.ts';
import { localVolume } from '../../volumes.ts';
import { writerPod } from '../writer.ts';
import { followAdviceOnce } from './follow-advice.ts';
import { checkedObject, firstKeys, renderCluster, versions, type Group, type Manifest } from './manifest.ts';
import { mishaps } from './mishaps.ts';
import type { StoryCluster } from './story-cluster.ts';
import { isRefusal, type Story } from './story.ts';
import { serving } from './world.ts';
import { MirrorTable, asDeleted } from './mirror-table.ts';
import { untilTrue } from '../../e2e/harness/until.ts';

/** `choice` is a random number from which the event takes its Machine, pool or amount. */
type Turn = { readonly story: Story; readonly cluster: StoryCluster; readonly choice: number };
export type Event = (turn: Turn) => Promise<unknown>;

const choose = <Thing>(things: readonly Thing[], choice: number): Thing | undefined => things[choice % things.length];

const edit =
  (change: (manifest: Manifest, turn: Turn) => Partial<Manifest>): Event =>
  async (turn) => {
    const { story } = turn;
    const manifest = { ...story.manifest, ...change(story.manifest, turn) };
    const ended = await story.commit(manifest);
    if (isRefusal(ended) && ended.stderr.includes('--force')) await story.commit(manifest, '--force');
  };

const editPool = (change: (pool: Group, choice: number) => readonly Group[]): Event =>
  edit(({ pools }, { choice }) => ({ pools: pools.flatMap((pool) => (pool === choose(pools, choice) ? change(pool, choice) : pool)) }));

const otherReplicas = (replicas: number, choice: number): number => (replicas + 1 + (choice % 3)) % 4;

const commits = {
  'change a pool': editPool((pool) => [{ ...pool, template: pool.template + 1 }]),
  revert: edit((_manifest, { story }) => story.earlier),
  'apply unchanged': async ({ story }) => {
    if ((await story.commit(story.manifest, '--timeout 1s')).code !== 0) return;
    const [difference] = story.clusters.flatMap(({ judge, simulated, isAutoscaled, keepsMachines }) =>
      isAutoscaled ? [] : judge.differences(simulated, story.manifest, { drained: Number(keepsMachines) }),
    );
    if (difference !== undefined) throw new Error(`rule 6: the apply has ended with 0, but there are ${difference}`);
  },
} satisfies Record<string, Event>;

const settings = {
  upgrade: edit(({ version }) => ({ version: versions.find((each) => each > version) ?? version })),
  'change the control plane': edit(({ controlPlane }) => ({ controlPlane: { ...controlPlane, template: controlPlane.template + 1 } })),
  'rename a pool': editPool((pool) => [{ ...pool, name: `${pool.name}x` }]),
  'resize a pool': editPool((pool, choice) => [{ ...pool, replicas: otherReplicas(pool.replicas, choice) }]),
  'resize the control plane': edit(({ controlPlane }) => ({ controlPlane: { ...controlPlane, replicas: 4 - controlPlane.replicas } })),
  'add a pool': edit(({ pools }, { story }) => ({
    pools: [...pools, { name: `p${story.transcript.length}`, replicas: 1, template: 1 }].slice(0, 2),
  })),
  'drop a pool': editPool(() => []),
  'swap the sizes of pools': edit(({ pools }) => ({
    pools: pools.map((pool, index) => ({ ...pool, replicas: pools.at(index - 1)?.replicas ?? 0 })),
  })),
  'change the strategy': edit(({ maxUnavailable }) => ({ maxUnavailable: maxUnavailable === 0 ? 1 : 0 })),
  'change a setting': edit(({ kubeletLevel = 0 }, { story }) => {
    for (const cluster of story.clusters) cluster.keepMachines();
    return { kubeletLevel: kubeletLevel + 1 };
  }),
  'change a label': edit(({ nodeLabel }) => ({ nodeLabel: nodeLabel + 1 })),
  'change the window': edit(({ isWindowClosed }) => ({ isWindowClosed: !isWindowClosed })),
  'change the gate': edit((_manifest, { choice }) => ({ gate: choose(['control-plane', 'after-canary', undefined] as const, choice) })),
  'change the check': edit(({ hasCheck }) => ({ hasCheck: !hasCheck })),
} satisfies Record<string, Event>;

const run =
  (command: (name: string) => string): Event =>
  ({ story, cluster }) =>
    story.slipway(command(cluster.name));

/** Runs an event on a pool or, as the last choice, on the control plane. */
const onOwner =
  (event: (turn: Turn, owner: { readonly name: string; readonly replicas: number; readonly target: string }) => Promise<unknown>): Event =>
  (turn) => {
    const { controlPlane, machineDeployments } = turn.cluster.view;
    const owner = choose([...machineDeployments, ...machineDeployments, controlPlane], turn.choice) ?? controlPlane;
    return event(turn, { ...owner, target: `${owner === controlPlane ? 'kcp' : 'md'}/${owner.name}` });
  };

/** Runs an event on a Machine that serves: a control plane if the choice is even. */
const onMachine =
  (event: (turn: Turn, machine: string) => Promise<unknown>): Event =>
  async (turn) => {
    const role = turn.choice % 2 === 0 ? 'control-plane' : 'worker';
    const machine = choose(
      serving(turn.cluster.simulated).filter((each) => each.role === role),
      Math.floor(turn.choice / 2),
    );
    return machine && event(turn, machine.name);
  };

/** Returns an event that scales an owner. `ask` returns false if the wish is refused. */
const scaling = (
  ask: (turn: Turn, wish: { readonly name: string; readonly target: string; readonly replicas: number }) => Promise<boolean>,
): Event =>
  onOwner(async (turn, { name, replicas: before, target }) => {
    const { cluster, choice } = turn;
    const replicas = target.startsWith('kcp') ? 4 - before : otherReplicas(before, choice);
    if (!(await ask(turn, { name, target, replicas }))) return;
    const scaled = (group: Group): Group => (`${cluster.name}-${group.name}` === name ? { ...group, replicas } : group);
    cluster.asked &&= { ...cluster.asked, controlPlane: scaled(cluster.asked.controlPlane), pools: cluster.asked.pools.map(scaled) };
    // A change that was planned before may now replace more Machines.
    cluster.judge.allowDrains(Math.max(0, replicas - before));
  });

const commands = {
  scale: scaling(async ({ story }, { target, replicas }) => !isRefusal(await story.slipway(`scale ${target} --replicas ${replicas}`))),
  cancel: async ({ story, cluster, choice }) => {
    const { id, scope } = choose(cluster.view.operations, choice) ?? {};
    if (id === undefined || isRefusal(await story.slipway(`cancel ${id}`))) return;
    await story.look();
    if (cluster.view.operations.some((other) => other.id !== id)) return;
    cluster.judge.hold(`cancel of ${id}`, ({ owner }) => scope?.some((part) => part.endsWith(`/${owner}`)) ?? true);
  },
  undo: onOwner(({ story }, { target }) => story.slipway(`rollout undo ${target}`)),
  'follow some advice': ({ story, choice }) => followAdviceOnce(story, choice),
} satisfies Record<string, Event>;

const rareCommands = {
  pause: async ({ story, cluster }) => {
    if (!isRefusal(await story.slipway(`pause cluster ${cluster.name}`))) cluster.notePause();
  },
  resume: run((name) => `resume cluster ${name}`),
  'pause a rollout': onOwner(async ({ story, cluster }, { name, target }) => {
    const exists = (): boolean => [cluster.view.controlPlane, ...cluster.view.machineDeployments].some((owner) => owner.name === name);
    if (!isRefusal(await story.slipway(`rollout pause ${target}`))) {
      cluster.judge.hold(`rollout pause of ${name}`, ({ owner }) => owner === name && exists());
    }
  }),
  restart: onOwner(({ story }, { target }) => story.slipway(`rollout restart ${target}`)),
  'undo all': run((name) => `rollout undo cluster/${name}`),
  abort: run((name) => `resume cluster ${name} --abort`),
  retry: run((name) => `resume cluster ${name} --retry`),
  skip: run((name) => `resume cluster ${name} --skip`),
  'delete a Machine': onMachine(({ story }, machine) => story.slipway(`delete machine ${machine}`)),
  'delete a Machine with its data': onMachine(({ story }, machine) => story.slipway(`delete machine ${machine} --allow-data-loss`)),
  'restart a Machine': onMachine(({ story }, machine) => story.slipway(`remediate ${machine} --action restart`)),
  'set a Machine aside': onMachine(({ story }, machine) => story.slipway(`remediate ${machine} --action breakfix`)),
  'set a hook': onMachine(async ({ story, cluster, choice }, machine) => {
    const hook = choice < 8 ? 'pre-drain' : 'pre-terminate';
    const ended = await story.slipway(`annotate machine/${machine} ${hook}.delete.hook.machine.cluster.x-k8s.io/story=on`);
    if (!isRefusal(ended) && hook === 'pre-drain' && !cluster.keepsMachines) {
      cluster.judge.hold(`hook of ${machine}`, ({ name }) => name === machine, { isStrict: true });
    }
  }),
  patch: ({ story, cluster }) => {
    cluster.keepMachines();
    return story.slipway(`host patch cluster/${cluster.name}`);
  },
  'renew certificates': run((name) => `certs renew cluster/${name}`),
  defragment: run((name) => `etcd defrag cluster/${name}`),
  'back up': run((name) => `backup create ${name}`),
  recover: run((name) => `recover cluster/${name}`),
} satisfies Record<string, Event>;

function simulate<O extends ClusterOperation>({ story, cluster }: Turn, operation: O, request: RequestOf<O>): Promise<unknown> {
  cluster.isHarmed = true;
  story.note(`# ${operation} ${JSON.stringify({ ...request, cluster: undefined }).slice(0, 140)}`);
  return story.installation.world.call(operation, request);
}

/** Lets a Machine fail, and waits for the two health checks that confirm it. */
const fail = (harm: (turn: Turn, cluster: string, machine: string) => Promise<unknown>): Event =>
  onMachine(async (turn, machine) => {
    const { story, cluster } = turn;
    cluster.judge.excuse(machine);
    await harm(turn, cluster.simulated.uid, machine);
    story.installation.checkHealth(cluster.name);
    await delay(2000);
  });

const failing =
  (operation: string): Event =>
  (turn) =>
    simulate(turn, 'control/addFault', {
      cluster: turn.cluster.simulated.uid,
      id: operation,
      operation,
      effect: { kind: 'fail' },
      times: 'always',
    });

const surroundings = {
  'a kernel hangs': fail((turn, cluster, node) =>
    simulate(turn, 'control/setCondition', { cluster, node, type: 'KernelDeadlock', status: 'True', reason: 'Hung', message: 'hung' }),
  ),
  'a Machine loses power': fail((turn, cluster, machine) => simulate(turn, 'control/setPower', { cluster, machine, on: false })),
  'all Machines lose power': async (turn) => {
    const { story, cluster } = turn;
    const { uid, machines } = cluster.simulated;
    for (const { name: machine } of machines) {
      cluster.judge.excuse(machine);
      await simulate(turn, 'control/setPower', { cluster: uid, machine, on: false });
    }
    story.installation.checkHealth(cluster.name);
  },
  'a Node is deleted': fail((turn, cluster, node) => {
    turn.cluster.writerJudge.noteDeletedNode(turn.cluster.simulated, node);
    return simulate(turn, 'deleteNode', { cluster, node });
  }),
  'joins fail': failing('kubeadm/discovery'),
  'volumes cannot be listed': failing('listObjects'),
  'the check fails': (turn) =>
    simulate(turn, 'apply', { cluster: turn.cluster.simulated.uid, objects: [], stored: [checkedObject(false)] }),
  'faults end': ({ cluster }) => cluster.heal(),
  'a volume is bound': onMachine((turn, machine) => {
    turn.cluster.hasData = true;
    return simulate(turn, 'apply', { cluster: turn.cluster.simulated.uid, objects: [], stored: [...localVolume(machine, machine)] });
  }),
  'no machine is free': (turn) => {
    turn.cluster.keepMachines();
    return simulate(turn, 'control/setFreeMachines', { cluster: turn.cluster.simulated.uid, count: 0 });
  },
  // The simulator has no scheduler, so the story makes the autoscaler's decision.
  'the autoscaler scales': async ({ story, cluster, choice }) => {
    const { name: group = '', replicas: from = 0 } = choose(cluster.view.machineDeployments, choice) ?? {};
    const changes = [{ group, from, to: from > 2 ? from - 1 : from + 1, reason: 'load' }];
    story.note(`# the autoscaler wants ${JSON.stringify(changes)}`);
    cluster.isAutoscaled = true;
    cluster.judge.protect([]);
    cluster.judge.allowDrains(2);
    await story.installation.toWorkflow(clusterWorkflowId(cluster.name), (workflow) =>
      workflow.signal(autoscaleSignal, { uid: cluster.view.uid, changes }),
    );
  },
} satisfies Record<string, Event>;

type Host = { readonly cluster: string; readonly machine: string };

/** Harms the Machine on which the writer runs. If the choice is odd, that Machine has no power command. */
const silence =
  (harm: (turn: Turn, host: Host) => Promise<unknown>): Event =>
  async (turn) => {
    const { story, cluster, choice } = turn;
    const machine = writerPod(cluster.simulated)?.node;
    if (machine === undefined) return;
    const host = { cluster: cluster.simulated.uid, machine };
    cluster.judge.excuse(machine);
    if (choice % 2 === 1) await simulate(turn, 'control/setPowerCommand', { ...host, has: false });
    await harm(turn, host);
    story.installation.checkHealth(cluster.name);
  };

const cutOffFromSlipway = (turn: Turn, host: Host) => simulate(turn, 'control/setUnreachable', { ...host, unreachable: true });

const silences = {
  "the writer's host is killed": silence((turn, host) => simulate(turn, 'control/setPower', { ...host, on: false })),
  "the writer's host is cut off": silence(async (turn, host) => {
    await cutOffFromSlipway(turn, host);
    await simulate(turn, 'control/setPartitioned', { ...host, partitioned: true });
  }),
  "the writer's host is cut off from Slipway": silence(cutOffFromSlipway),
  "the writer's host is paused": silence((turn, host) => simulate(turn, 'control/setFrozen', { ...host, frozen: true })),
} satisfies Record<string, Event>;

/** The calls of a fence, in their order. */
const fenceCalls = ['lookAtHost', 'cutPower', 'deletePod', 'declareOutOfService', 'markNotReady', 'returnToService'] as const;
/** Long enough for Slipway to notice a silent Lease, and then to wait until it may cut the power. */
const fenceMs = 60_000;

const ofFences = {
  'silent hosts return': async ({ cluster }) => {
    for (const { name } of cluster.silentHosts) await cluster.bringBack(name);
  },
  "the writer's Machine is deleted": async ({ story, cluster }) => {
    const machine = writerPod(cluster.simulated)?.node;
    return machine && story.slipway(`delete machine ${machine}`);
  },
  'time passes for a fence': async ({ story, cluster }) => {
    const isWaiting = () => cluster.silentHosts.some(({ name }) => name === writerPod(cluster.simulated)?.node);
    for (const end = Date.now() + fenceMs; isWaiting() && Date.now() < end; await delay(3000)) await story.look();
  },
  'the worker will be killed in a fence': async ({ story, cluster, choice }) => {
    const call = choose(fenceCalls, choice) ?? fenceCalls[0];
    story.installation.world.afterNext(cluster.simulated.uid, call, () => {
      story.met.push(`the worker is killed after ${call}`);
      return story.installation.killWorker();
    });
  },
} satisfies Record<string, Event>;

/** kubectl shows no plan, so the judge cannot know which drains follow, nor whether a cancelled operation goes on. */
function kubectl({ story, cluster }: Turn, command: string, change: Parameters<MirrorTable['edit']>[1]): void {
  story.note(`kubectl ${command}`);
  cluster.judge.allowDrains(Infinity);
  cluster.judge.release('cancel');
  cluster.judge.protect([]);
  story.installation.mirrors.edit(cluster.name, change);
}

async function deleteMachines(turn: Turn, names: readonly string[]): Promise<void> {
  for (const name of names) turn.cluster.judge.excuse(name);
  kubectl(turn, `delete machines ${names.join(' ')}`, (object) => names.includes(object.metadata.name) && asDeleted(object));
  await delay(1000);
}

const ofKubectl = {
  'kubectl scales': scaling(async (turn, { name, target, replicas }) => {
    const { story, cluster } = turn;
    // An API server answers nobody during a recovery.
    if (story.commands.some((command) => command.startsWith('recover'))) return false;
    // Slipway takes no request from a cluster that has moved on.
    if (cluster.hasMovedOn) return false;
    kubectl(
      turn,
      `scale ${target} --replicas ${replicas}`,
      (object) => object.metadata.name === name && { ...object, spec: { ...object.spec, replicas } },
    );
    const find = () => story.installation.mirrors.read(cluster.name).objects.find(({ metadata }) => metadata.name === name);
    await untilTrue('the answer to kubectl', () => find()?.metadata.generation === find()?.status.observedGeneration);
    return find()?.spec.replicas === replicas;
  }),
  'kubectl deletes a Machine': onMachine((turn, machine) => deleteMachines(turn, [machine])),
  'kubectl deletes all Machines': (turn) =>
    deleteMachines(
      turn,
      turn.cluster.simulated.machines.map(({ name }) => name),
    ),
  'a recovery brings old requests back': async ({ story, cluster: { name } }) => {
    const { installation } = story;
    const countRequests = async () => (await installation.slipway(['get', 'operations', '--cluster', name])).stdout.split('kubectl').length;
    const old = installation.mirrors.read(name).objects;
    await story.slipway(`backup create ${name} --timeout 20s`);
    if ((await story.slipway(`recover cluster/${name}`)).code !== 0) return;
    const before = await countRequests();
    installation.mirrors.change(name, () => ({ objects: old }));
    installation.mirrors.edit(name, (object) =>
      object.kind === 'Machine' ? asDeleted(object) : { ...object, spec: { ...object.spec, replicas: 3 } },
    );
    await story.settle();
    await delay(2000);
    if ((await countRequests()) > before) throw new Error('rule 3: an object from the backup was taken for a request');
  },
  'kubectl deletes the definitions': async ({ story, cluster }) =>
    story.installation.mirrors.change(cluster.name, ({ objects, definition }) => ({
      objects: objects.map(asDeleted),
      definition: definition + 1,
    })),
} satisfies Record<string, Event>;

const ofFleets = {
  'approve the wave': ({ story }) => story.slipway(`approve fleet ${story.name} --wave production --reason fine`),
  'pause the fleet': ({ story }) => story.slipway(`pause fleet ${story.name}`),
  'cancel the fleet': ({ story }) => story.slipway(`cancel fleet ${story.name}`),
  'resume the fleet': ({ story }) => story.slipway(`resume fleet ${story.name}`),
  "apply without the Fleet's file": async ({ story }) => {
    if (story.fleet?.isComplete !== false) return;
    for (const cluster of story.clusters) cluster.asked = undefined;
    await story.slipway(`apply --reason ${story.commitId} -f ${story.clusters.map((cluster) => story.path(cluster)).join(' ')}`);
  },
} satisfies Record<string, Event>;

/** Wishes that Slipway may lose to a mishap or to a race. */
const remembered = {
  'protect the cluster': run((name) => `annotate cluster/${name} slipway.dev/deletion-protection=true`),
  'a volume outlives its claim': onMachine((turn, machine) => {
    turn.cluster.hasData = true;
    const [{ spec, ...volume }] = localVolume(`retained-${machine}`, machine);
    const released = { ...volume, spec: { ...spec, persistentVolumeReclaimPolicy: 'Retain' }, status: { phase: 'Released' } };
    return simulate(turn, 'apply', { cluster: turn.cluster.simulated.uid, objects: [], stored: [released] });
  }),
  'change and grow a pool': editPool((pool) => [{ ...pool, template: pool.template + 1, replicas: Math.min(3, pool.replicas + 1) }]),
  'apply with data loss': async ({ story, cluster }) => {
    const { stderr, code } = await story.commit(story.manifest, '--allow-data-loss');
    if (code !== 0 || story.clusters.length > 1) return;
    await story.look();
    const machines = [...stderr.matchAll(/(\S+) is deleted with the data/g)].map(([, machine = '']) => machine);
    cluster.agreement = { machines, operations: cluster.openOperations };
  },
  'apply production alone': async ({ story, choice }) => {
    const [, production] = story.clusters;
    if (production === undefined) return;
    const manifest = story.fleet?.phase === 'WaitingForApproval' ? story.earlier : story.manifest;
    const larger = { ...manifest, pools: manifest.pools.map((pool) => ({ ...pool, replicas: pool.replicas + 1 + (choice % 2) })) };
    const path = join(story.installation.home, `${production.name}.yaml`);
    await writeFile(path, renderCluster(production.name, larger));
    if (!isRefusal(await story.slipway(`apply -f ${path} --reason alone`))) production.asked = larger;
  },
} satisfies Record<string, Event>;

const rotate = edit(({ keys = firstKeys }, { choice }) => {
  const name = choose(['all', 'ca', 'serviceAccount', 'secrets'] as const, choice) ?? 'all';
  return { keys: { ...keys, rotateKeys: { ...keys.rotateKeys, [name]: (keys.rotateKeys[name] ?? 0) + 1 } } };
});
const giveUpOldKeys = run((name) => `approve cluster ${name} --gate old-keys --reason leak`);

const ofKeys = {
  'rotate keys': rotate,
  'give up the old keys': giveUpOldKeys,
  'rotate keys to the end': async (turn) => {
    await rotate(turn);
    await turn.story.settle();
    await giveUpOldKeys(turn);
  },
  'change the key for Secrets': edit(({ keys = firstKeys }) => ({ keys: { ...keys, secretsKey: keys.secretsKey + 1 } })),
  'recover from any backup': async ({ story, cluster, choice }) => {
    const id = choose(cluster.belongings.backups, choice);
    return id && story.slipway(`recover cluster/${cluster.name} --backup ${id}`);
  },
  'undo to the first revision': run((name) => `rollout undo cluster/${name} --to-revision 1`),
  'restarts fail': failing('restartServices'),
} satisfies Record<string, Event>;

export const events = {
  ...commits,
  ...settings,
  ...commands,
  ...rareCommands,
  ...surroundings,
  ...silences,
  ...ofFences,
  ...ofKubectl,
  ...ofFleets,
  ...remembered,
  ...ofKeys,
  ...mishaps,
  'CI creates another cluster': ({ story }: Turn) => story.createAnother(),
};
export type EventName = keyof typeof events;

export function isEventName(name: string): name is EventName {
  return name in events;
}

const namesOf = (group: object): readonly EventName[] => Object.keys(group).filter(isEventName);

export const eventNames = {
  common: [...namesOf({ ...commits, ...commands }), 'change a pool', 'cancel', 'undo', 'scale'] as const,
  costly: ['upgrade', 'a kernel hangs'] as const,
  others: namesOf({ ...settings, ...rareCommands, ...surroundings }),
  silences: namesOf(silences),
  ofFences: [...namesOf({ ...silences, ...ofFences }), 'time passes for a fence', 'follow some advice'] as const,
  ofKubectl: namesOf(ofKubectl),
  ofFleets: namesOf(ofFleets),
  ofKeys: [...namesOf(ofKeys), 'rotate keys', 'recover from any backup', 'recover', 'abort', 'faults end'] as const,
};
