import * as fc from 'fast-check';
import { eventNames, events, type EventName } from './events.ts';
import { adviceFor, finish } from './follow-advice.ts';
import type { Installation } from './installation.ts';
import { firstKeys, plainManifest } from './manifest.ts';
import { ForgottenError, Story, type Opening } from './story.ts';

/**
 * An event with its random number. `at once`: the next event does not wait for the clusters to rest. `in a wait`: it comes while the
 * cluster's workflow waits for an answer of the simulator.
 */
export type Line = readonly [event: EventName, choice?: number, pace?: 'at once' | 'in a wait'];

type Command = fc.AsyncCommand<object, Story>;

/** Calls that the loop of a cluster's workflow waits for: when it observes the cluster, and when it names new Machines. */
const awaited = ['listComponents', 'listMembers', 'claimPorts'] as const;

/** For each kind of event: how often it has happened, and in how many stories that have ended. */
export const tally = new Map<string, { readonly times: number; readonly stories: number }>();

export function toCommand(line: Line): Command {
  const [event, choice = 0, pace] = line;
  return {
    check: () => true,
    toString: () => JSON.stringify(line),
    async run(_model, story) {
      story.note(`# ${event}`);
      const [first, second = first] = story.clusters;
      const [cluster, { endWait }] = [choice < 9 ? first : second, story];
      story.met.push(event, ...(endWait === undefined ? [] : ['an event in a wait of the loop']));
      const act = () => events[event]({ story, cluster, choice }).finally(endWait);
      const startedAt = Date.now();
      story.endWait = undefined;
      if (pace !== 'in a wait') await act();
      else story.endWait = await story.installation.world.catchWaiting(cluster.simulated.uid, awaited[choice % 3] ?? awaited[0], act);
      // The event may have told the judges of a command that the older home lacks.
      if (story.homeReturnedAt >= startedAt) story.forget(story.clusters);
      await (pace === undefined ? story.settle() : story.look());
      if (story.isBehind) await adviceFor(story, cluster);
      await story.getKubeconfigs();
    },
  };
}

/**
 * Lets a story happen.
 * @throws the judge's finding, with all commands and the last description of the clusters
 */
export async function tellStory(installation: Installation, opening: Opening, commands: Iterable<Command>, lastChoice = 0): Promise<void> {
  while (!(await tellOnce(new Story(installation, opening), commands, lastChoice)));
}

/** Returns false if the story has to be told again, because an older store has forgotten its clusters. */
async function tellOnce(begun: Story, commands: Iterable<Command>, lastChoice: number): Promise<boolean> {
  await using story = begun;
  try {
    await story.begin();
    await fc.asyncModelRun(() => ({ model: {}, real: story }), commands);
    await finish(story, lastChoice);
    for (const { keyJudge, simulated } of story.clusters) keyJudge.rest(simulated);
    await story.getKubeconfigs();
    await events['apply unchanged']({ story, cluster: story.clusters[0], choice: 0 });
    const [fault] = story.clusters.flatMap(({ keyJudge }) => keyJudge.faults);
    if (fault !== undefined) throw new Error(fault);
    await story.deleteCarelessly();
    await story.recoverDeleted();
    return true;
  } catch (cause) {
    if (cause instanceof ForgottenError) {
      story.met.push('forgotten by an older store, and told again');
      return false;
    }
    const looks = [
      ...[...story.clusters, ...story.others].flatMap(({ name }) => [
        `get operations --cluster ${name} -o wide`,
        `describe cluster ${name}`,
      ]),
      `history fleet ${story.name}`,
    ];
    const results = await Promise.all(looks.map((command) => story.installation.slipway(command.split(' '))));
    const shown = results.map(({ stdout, stderr }) => stdout + stderr);
    const machines = story.clusters.map(
      ({ name }) =>
        `simulated: ${story.installation.world
          .find(name)
          ?.machines.map((each) => each.name)
          .join(' ')}`,
    );
    throw new Error([String(cause), ...story.transcript, ...shown, ...machines].join('\n'), { cause });
  } finally {
    for (const [event, { length }] of Map.groupBy(story.met, (each) => each)) {
      const { times = 0, stories = 0 } = tally.get(event) ?? {};
      tally.set(event, { times: times + length, stories: stories + 1 });
    }
  }
}

const sometimes = <Value>(usual: Value, ...others: Value[]) =>
  fc.oneof({ withCrossShrink: true }, { arbitrary: fc.constant(usual), weight: 3 }, fc.constantFrom(...others));

const create: Line = ['CI creates another cluster', 0, 'at once'];
const copy: Line = ['the home is copied', 0, 'at once'];

/** The mishaps of the installation in the order in which stories get them, each after the events that lead to it. */
const mishaps: readonly (readonly Line[])[] = [
  [create, ['a newer worker starts']],
  [copy, ['upgrade'], ['an older home is put back']],
  [create, ['the disk is full']],
  [create, ['the database is lost']],
  [copy, ['change a pool'], ['an older store is put back']],
  [['change a pool', 0, 'at once'], ['Slipway sleeps']],
  [copy, ['change a pool'], ['an older database is put back']],
  [create, ['the worker is killed']],
];

/** Returns the mishap of every tenth story. It hits all stories that run. */
export function mishapOf(seed: number): readonly Line[] {
  return (seed % 10 === 3 && mishaps[Math.floor(seed / 10) % mishaps.length]) || [];
}

/** Returns the fault that a story with a writer meets for certain. Seeds take turns with its kind, its power command and the worker's death. */
function silenceOf(seed: number): readonly Line[] {
  const turn = 2 * Math.floor(seed / 7) + (seed % 7);
  const event = eventNames.silences[turn % 4] ?? "the writer's host is killed";
  const kill: readonly Line[] = turn % 3 === 0 ? [['the worker will be killed in a fence', (turn / 3) % 6, 'at once']] : [];
  return [...kill, [event, Math.floor(turn / 4) % 2, 'at once']];
}

/**
 * Returns the property that a random story ends right. Its seed chooses a fifth of the rarer events, because few kinds of events meet each
 * other more often than many.
 */
export async function anyStoryEndsRight(installation: Installation, seed: number) {
  const [others = []] = await fc.sample<EventName[]>(fc.shuffledSubarray([...eventNames.others], { minLength: 8, maxLength: 8 }), {
    seed,
    numRuns: 1,
    plugins: [fc.unbiased()],
  });
  const mishap = mishapOf(seed);
  const sleeps = mishap.some(([event]) => event === 'Slipway sleeps');
  const [isFleet, hasMirror, isSlow] = [seed % 3 === 0 || sleeps, seed % 10 === 5, seed % 5 === 4];
  const [rotates, hasWriter] = [seed % 4 === 1, [1, 2].includes(seed % 7)];
  const names = [
    ...eventNames.common,
    ...others,
    ...(seed % 2 === 0 ? eventNames.costly : []),
    ...(isFleet ? eventNames.ofFleets : []),
    ...(rotates ? [...eventNames.ofKeys, ...eventNames.ofKeys] : []),
    ...(hasWriter ? eventNames.ofFences : []),
    ...(hasMirror ? eventNames.ofKubectl : []),
    ...(seed % 4 === 1 ? (['the workflow is terminated', 'protect the cluster', 'a Machine loses power'] as const) : []),
    ...(isSlow && !isFleet
      ? (['a volume is bound', 'a volume outlives its claim', 'change and grow a pool', 'apply with data loss', 'pause'] as const)
      : []),
    ...(isFleet && seed % 2 === 1 ? (['apply production alone', "the fleet's workflow is terminated"] as const) : []),
  ];
  const command = fc
    .tuple(fc.constantFrom(...names), fc.nat(11), fc.boolean())
    .map(([event, choice, isAtOnce]) => toCommand(isAtOnce ? [event, choice, isSlow ? 'in a wait' : 'at once'] : [event, choice]));
  const opening = fc.record<Opening>({
    fleet: isFleet ? sometimes<Opening['fleet']>(sleeps ? 'soak' : 'approval', 'soak') : fc.constant(undefined),
    controlPlane: sometimes(plainManifest.controlPlane, { ...plainManifest.controlPlane, replicas: isFleet ? 1 : 3 }),
    pools: fc.constant(plainManifest.pools.map((pool) => ({ ...pool, replicas: isFleet ? 1 : 2 }))),
    isWindowClosed: sometimes(false, true),
    gate: sometimes<Opening['gate']>(undefined, 'control-plane', 'after-canary'),
    hasCheck: sometimes(false, true),
  });
  return fc.asyncProperty(
    fc.commands([command], { maxCommands: 24, size: 'max', disableReplayLog: true }),
    opening,
    fc.nat(5),
    fc.nat(8),
    (commands, start, lastChoice, at) =>
      tellStory(
        installation,
        { ...start, hasMirror, hasWriter, ...(rotates && { keys: firstKeys }) },
        Array.from<Command>(commands).toSpliced(at, 0, ...[...(hasWriter ? silenceOf(seed) : []), ...mishap].map(toCommand)),
        lastChoice,
      ),
  );
}
