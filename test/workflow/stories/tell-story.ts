import * as fc from 'fast-check';
import { eventNames, events, type EventName } from './events.ts';
import { finish } from './follow-advice.ts';
import type { Installation } from './installation.ts';
import { plainManifest } from './manifest.ts';
import { Story, type Opening } from './story.ts';

/** An event with its random number. `at once`: the next event does not wait for the clusters to rest. */
export type Line = readonly [event: EventName, choice?: number, pace?: 'at once'];

export function toCommand(line: Line): fc.AsyncCommand<object, Story> {
  const [event, choice = 0, pace] = line;
  return {
    check: () => true,
    toString: () => JSON.stringify(line),
    async run(_model, story) {
      story.note(`# ${event}`);
      const [first, second = first] = story.clusters;
      await events[event]({ story, cluster: choice < 9 ? first : second, choice });
      await (pace === undefined ? story.settle() : story.look());
    },
  };
}

/**
 * Lets a story happen.
 * @throws the judge's finding, with all commands and the last description of the clusters
 */
export async function tellStory(
  installation: Installation,
  opening: Opening,
  commands: Iterable<fc.AsyncCommand<object, Story>>,
  lastChoice = 0,
): Promise<void> {
  await using story = new Story(installation, opening);
  try {
    await story.begin();
    await fc.asyncModelRun(() => ({ model: {}, real: story }), commands);
    await finish(story, lastChoice);
    await events['apply unchanged']({ story, cluster: story.clusters[0], choice: 0 });
  } catch (cause) {
    const looks = [
      ...story.clusters.flatMap(({ name }) => [`get operations --cluster ${name} -o wide`, `describe cluster ${name}`]),
      `history fleet ${story.name}`,
    ];
    const results = await Promise.all(looks.map((command) => installation.slipway(command.split(' '))));
    const shown = results.map(({ stdout, stderr }) => stdout + stderr);
    throw new Error([String(cause), ...story.transcript, ...shown].join('\n'), { cause });
  }
}

const sometimes = <Value>(usual: Value, ...others: Value[]) =>
  fc.oneof({ withCrossShrink: true }, { arbitrary: fc.constant(usual), weight: 3 }, fc.constantFrom(...others));

/**
 * Returns the property that a random story ends right. Its seed chooses a fifth of the rarer events, because few kinds of events meet each
 * other more often than many. A killed worker hits all stories that run, so few have one.
 */
export function anyStoryEndsRight(installation: Installation, seed: number) {
  const [others = []] = fc.sample(fc.shuffledSubarray([...eventNames.others], { minLength: 8, maxLength: 8 }), {
    seed,
    numRuns: 1,
    unbiased: true,
  });
  const [isFleet, hasMirror] = [seed % 3 === 0, seed % 10 === 5];
  const names = [
    ...eventNames.common,
    ...others,
    ...(seed % 2 === 0 ? eventNames.costly : []),
    ...(isFleet ? eventNames.ofFleets : []),
    ...(hasMirror ? eventNames.ofKubectl : []),
    ...(seed % 97 === 0 ? (['the worker is killed'] as const) : []),
  ];
  const command = fc
    .tuple(fc.constantFrom(...names), fc.nat(11), fc.boolean())
    .map(([event, choice, isAtOnce]) => toCommand(isAtOnce ? [event, choice, 'at once'] : [event, choice]));
  const opening = fc.record<Opening>({
    fleet: isFleet ? sometimes<Opening['fleet']>('approval', 'soak') : fc.constant(undefined),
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
    (commands, start, lastChoice) => tellStory(installation, { ...start, hasMirror }, commands, lastChoice),
  );
}
