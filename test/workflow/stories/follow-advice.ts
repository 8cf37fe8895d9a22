import { setTimeout as delay } from 'node:timers/promises';
import { z } from 'zod';
import { endpointAnswers } from '../../../simulator/rules/endpoint.ts';
import type { StoryCluster } from './story-cluster.ts';
import { isRefusal, type Story } from './story.ts';
import { serving } from './world.ts';
import { isWriterWell } from './writer-judge.ts';

const description = z.object({ waits: z.array(z.object({ kind: z.string(), person: z.boolean(), next: z.array(z.string()) })) });

/** Longer than any delay of a remediation, than the retries of a step, and than the 150 s that a restart waits for a Node. */
const patienceMs = 200_000;
const mostCommands = 30;

/** Returns the advice that changes something, without its explanation. A cancel only leads to another wait. */
function actions(next: readonly string[]): readonly string[] {
  const commands = next.map((line) => line.replace(/^slipway /, '').replace(/ {2,}\(.*/, ''));
  return commands.filter((command) => !/^(?:describe|get|status|logs|host list|backup list|cancel)\b/.test(command));
}

/**
 * Returns the commands that `describe` advises, for each wait.
 * @throws if it advises to recover or delete a cluster that works, or asks for an agreement that it has got
 */
export async function adviceFor({ installation }: Story, cluster: StoryCluster): Promise<readonly (readonly string[])[]> {
  const didWork = endpointAnswers(cluster.simulated);
  const { code, stdout } = await installation.slipway(['describe', 'cluster', cluster.name, '-o', 'json']);
  if (code !== 0) return [[]];
  const { waits } = description.parse(JSON.parse(stdout));
  const advised = actions(waits.flatMap(({ next }) => next));
  const destructive = advised.find((command) => /^(?:recover|delete cluster)/.test(command));
  if (destructive !== undefined && didWork && endpointAnswers(cluster.simulated)) {
    throw new Error(`rule 7: Slipway advises "${destructive}", although the API works`);
  }
  const agreed = cluster.isAtRest && cluster.agreement?.operations === cluster.openOperations ? cluster.agreement.machines : [];
  const again = agreed.find((machine) => advised.includes(`delete machine ${machine} --allow-data-loss`));
  if (again !== undefined) throw new Error(`rule 7: the agreement to lose the data on ${again} is forgotten`);
  if (waits.some(({ kind }) => kind === 'MovedOn')) return waits.filter(({ kind }) => kind === 'MovedOn').map(({ next }) => actions(next));
  // Nobody retries an operation below the line that everything waits for etcd's majority.
  const isBelowQuorum = (kind: string): boolean => kind === 'Blocked' && waits[0]?.kind === 'QuorumLost';
  // A person leaves a fence to Slipway while that can still get the proof by itself.
  return waits.map(({ kind, person, next }) => (isBelowQuorum(kind) || (kind === 'NotFenced' && !person) ? [] : actions(next)));
}

/**
 * Runs one of the advised commands. Returns `waits` if something waits that no command is advised for.
 * @throws if Slipway refuses its own advice
 */
export async function followAdviceOnce(story: Story, choice: number): Promise<'followed' | 'waits' | 'done'> {
  let isWaiting = false;
  for (const cluster of story.clusters) {
    const [{ version }, askedAt] = [cluster, Date.now()];
    const waits = await adviceFor(story, cluster);
    const advised = waits.filter(({ length }) => length > 0);
    const ways = advised[choice % advised.length] ?? [];
    const command = ways[Math.floor(choice / 2) % ways.length]?.replace('FILE', story.path(cluster));
    isWaiting ||= waits.length > 0;
    if (command === undefined) continue;
    const vouched = /^fence (\S+)/.exec(command)?.[1];
    if (vouched !== undefined) await switchOff(story, cluster, vouched);
    let ended = await story.slipway(command);
    const flag = isRefusal(ended) ? /--force|--allow-data-loss/.exec(ended.stderr)?.[0] : undefined;
    if (flag !== undefined) ended = await story.slipway(`${command} ${flag}`);
    if (command.startsWith('apply') && !isRefusal(ended)) cluster.asked = story.manifest;
    if (command.startsWith('adopt') && !isRefusal(ended)) await catchUp(story, cluster);
    await story.look();
    const isUnchanged = cluster.version === version && cluster.isManaged && story.installation.isCalmSince(askedAt);
    if (isRefusal(ended) && isUnchanged) throw new Error(`rule 5: Slipway refuses its own advice\n${ended.stderr}`);
    return 'followed';
  }
  if (story.isBehind && !isWaiting) {
    await applyNewest(story);
    return 'followed';
  }
  const next = actions(story.fleet?.next ?? []);
  if (next[0] === undefined) return isWaiting || story.fleet?.isComplete === false ? 'waits' : 'done';
  if (isWaiting) return 'waits';
  if (next[0].startsWith('apply')) await applyNewest(story);
  else await story.slipway(next[0]);
  return 'followed';
}

/** Does what a person must do before `slipway fence`. */
async function switchOff(story: Story, cluster: StoryCluster, machine: string): Promise<void> {
  story.note(`# a person switches ${machine} off`);
  story.met.push('a person vouches for a host');
  await story.installation.world.call('control/setPower', { cluster: cluster.simulated.uid, machine, on: false });
  cluster.writerJudge.noteVouch(machine);
}

/** An adoption of a cluster that has moved on leaves it paused, so that a person can apply the newest manifest first. */
async function catchUp(story: Story, cluster: StoryCluster): Promise<void> {
  story.forget([cluster]);
  await story.look();
  await applyNewest(story);
}

async function applyNewest(story: Story): Promise<void> {
  const { stderr } = await story.commit(story.manifest, '--force');
  const version = /(?:To keep its version, write|finish the upgrade, by slipway apply of) (v[\d.]+\d)/.exec(stderr)?.[1];
  if (version !== undefined) await story.commit({ ...story.manifest, version }, '--force');
}

/** Ends the faults, and does what Slipway advises until nothing runs or waits. */
async function followAdvice(story: Story, firstChoice: number): Promise<void> {
  const startedAt = Date.now();
  let [commands, seen, changedAt] = [0, '', startedAt];
  for (;;) {
    for (const cluster of story.clusters) await cluster.heal();
    await story.settle();
    // A new worker may need minutes to replay the histories of all stories. That time does not count, up to a limit. Nor does the time
    // before a mishap, after which an activity begins its wait anew.
    const disturbedAt = story.installation.isCalmSince(changedAt) ? story.unansweredAt : Date.now();
    changedAt = Math.max(changedAt, Math.min(disturbedAt, startedAt + 4 * patienceMs));
    // After one free choice the person takes the first advice, which is meant to be the most useful.
    const result = await followAdviceOnce(story, commands === 0 ? firstChoice : 0);
    if (result === 'done' && (await story.look()) && [...story.clusters, ...story.others].every(isWell)) return;
    if (result === 'followed' && ((commands += 1) > mostCommands || (commands > 3 && new Set(story.commands.slice(-4)).size === 1))) {
      throw new Error('rule 5: the advice does not lead out');
    }
    const now = story.clusters.map(({ version }) => version).join();
    if (now !== seen) [seen, changedAt] = [now, Date.now()];
    if (Date.now() - changedAt > patienceMs) {
      throw new Error(`rule 5: nothing happens, and ${result === 'done' ? 'no wait is shown' : 'no advice leads out'}`);
    }
    if (result !== 'followed') await delay(2000 + (Date.now() - changedAt) / 4);
  }
}

function isWell(cluster: StoryCluster): boolean {
  if (!cluster.isManaged || cluster.view.operations.length > 0) return false;
  const { simulated, isMirrored } = cluster;
  const isSick = simulated.machines.some(({ power }) => !power.on) || simulated.nodes.some(({ conditions = [] }) => conditions.length > 0);
  return isMirrored && !isSick && isWriterWell(simulated) && serving(simulated).length === simulated.machines.length;
}

/** Ends a story: the advice must lead to what was last asked for. */
export async function finish(story: Story, choice: number): Promise<void> {
  story.note('# the faults end, and a person follows the advice');
  await followAdvice(story, choice);
  for (const { judge, simulated, asked, isAutoscaled } of story.clusters) {
    const [difference] = asked === undefined || isAutoscaled ? [] : judge.differences(simulated, asked, { isExact: true });
    if (difference !== undefined) throw new Error(`rule 3: the last wish does not stand, because there are ${difference}`);
  }
}
