import { afterAll, beforeAll, expect, test } from 'vitest';
import { startInstallation, type Installation } from '../stories/installation.ts';
import { firstKeys } from '../stories/manifest.ts';
import type { Opening } from '../stories/story.ts';
import { tellStory, toCommand, type Line } from '../stories/tell-story.ts';

let installation: Installation;
beforeAll(async () => void (installation = await startInstallation(2, { hasMishaps: true })));
afterAll(() => installation[Symbol.asyncDispose]());

const fleet: Opening = { fleet: 'approval', pools: [{ name: 'a', replicas: 1, template: 1 }] };

const keyed: Opening = { keys: firstKeys, pools: [{ name: 'a', replicas: 1, template: 1 }] };
const rotation: readonly Line[] = [['rotate keys'], ['give up the old keys']];

const writing: Opening = { hasWriter: true };
const removal: readonly Line[] = [["the writer's Machine is deleted"], ['time passes for a fence']];

/** Stories that once ended wrong, cut down to the events that matter. */
test.concurrent.for<readonly [string, Opening, ...Line[]]>([
  ['a renamed pool keeps its workers until new ones serve', {}, ['joins fail'], ['rename a pool']],
  ['a retained volume outlasts a rollout', {}, ['a volume outlives its claim', 1], ['change a pool']],
  ['a volume outlasts a careless delete', {}, ['a volume is bound', 1]],
  ['the protection outlasts an apply and an undo', {}, ['protect the cluster'], ['change a pool'], ['undo all']],
  ['a renamed pool waits for the window', { isWindowClosed: true }, ['rename a pool']],
  ['a pool shrinks only as another grows', {}, ['add a pool'], ['swap the sizes of pools']],
  ['a scale leaves a cancelled rollout', {}, ['pause'], ['change a pool'], ['cancel'], ['resume'], ['scale']],
  ['a remediation leaves a cancelled rollout', {}, ['pause'], ['change a pool'], ['cancel'], ['resume'], ['a kernel hangs', 1]],
  ['a remediation begins no upgrade that waits at a gate', { gate: 'control-plane' }, ['upgrade'], ['a kernel hangs']],
  ['a remediation begins no upgrade that waits for a window', { isWindowClosed: true }, ['upgrade'], ['a kernel hangs']],
  ['a remediation skips no backup', {}, ['pause'], ['upgrade'], ['a kernel hangs'], ['resume']],
  ['a control plane in breakfix blocks no upgrade', {}, ['set a Machine aside'], ['upgrade']],
  ['the only control plane is replaced after its Node was deleted', {}, ['a Node is deleted']],
  ['the only control plane loses power before its replacement', {}, ['pause'], ['delete a Machine'], ['a Machine loses power']],
  [
    'an apply does not succeed while its rollout is paused',
    {},
    ['pause a rollout'],
    ['change a pool'],
    ['scale'],
    ['scale', 10],
    ['apply unchanged'],
  ],
  ['the leaving one of two members loses power', {}, ['set a hook', 8], ['delete a Machine'], ['all Machines lose power']],
  [
    'settings change in place beside an upgrade and an undo',
    {},
    ['change a setting', 0, 'at once'],
    ['upgrade', 0, 'at once'],
    ['change a setting'],
    ['undo'],
  ],
  [
    'a cancelled restart of the only control plane can be begun again',
    {},
    ['a Machine loses power', 0, 'at once'],
    ['a Machine loses power', 0, 'at once'],
    ['cancel'],
    ['renew certificates'],
  ],
  ['objects from a backup ask for nothing', { hasMirror: true }, ['change a pool'], ['a recovery brings old requests back']],
  ['a Node is deleted before its join has ended', {}, ['volumes cannot be listed'], ['scale'], ['a Node is deleted', 5]],
  ['deleted definitions replace no Machine', { hasMirror: true }, ['change a label'], ['kubectl deletes the definitions']],
  [
    'kubectl scales while all Machines are replaced',
    { hasMirror: true },
    ['change a label'],
    ['kubectl deletes all Machines', 0, 'at once'],
    ['kubectl scales'],
  ],
  [
    'the only control plane loses its Node twice',
    {},
    ['pause a rollout'],
    ['a Node is deleted', 0, 'at once'],
    ['a Node is deleted', 0, 'at once'],
    ['cancel'],
  ],
  [
    'a fleet goes on with a cluster that is ahead of it',
    { ...fleet, isWindowClosed: true },
    ['upgrade'],
    ['revert'],
    ['change a label'],
    ['undo all'],
  ],
  [
    'a fleet goes on after a revert of replicas that it had not sent yet',
    { ...fleet, fleet: 'soak' },
    ['pause', 11],
    ['apply production alone', 9],
    ['apply unchanged', 7],
    ['resize the control plane', 2],
    ['revert', 4],
  ],
  [
    'an abort leaves no worker waiting for a newer control plane',
    { isWindowClosed: true },
    ['upgrade'],
    ['pause'],
    ['change the gate'],
    ['cancel', 1],
    ['abort'],
  ],
  [
    'a recovery names the hosts of another template that it keeps',
    {},
    ['back up'],
    ['change the control plane'],
    ['recover', 0],
    ['revert'],
  ],
  ['a control plane is switched on while its upgrade waits at a gate', { gate: 'control-plane' }, ['upgrade'], ['a Machine loses power']],
  ['a failing check can be skipped', { hasCheck: true }, ['change a pool'], ['the check fails'], ['undo'], ['skip']],
  ['keys stay rotated in a recovery, in place and as a new cluster', keyed, ...rotation, ['recover from any backup']],
  ['keys stay rotated in an undo', keyed, ['change the key for Secrets'], ['undo to the first revision']],
  ['keys stay rotated in an abort', keyed, ['rotate keys'], ['cancel'], ['abort']],
  ['keys stay rotated in a revert', keyed, ['change the key for Secrets'], ['revert']],
  ['keys that cannot be rotated block no recovery', keyed, ['restarts fail'], ['rotate keys', 1], ['recover']],
  ['the writer leaves a host that is cut off only on a word', writing, ["the writer's host is cut off", 1, 'at once'], ...removal],
  ['the writer leaves a dead host only on a word', writing, ["the writer's host is killed", 1, 'at once'], ...removal],
  ['the writer leaves a paused host only after a cut', writing, ["the writer's host is paused", 0, 'at once'], ...removal],
  [
    'the writer needs no fence to leave a host that only Slipway has lost',
    writing,
    ["the writer's host is cut off from Slipway", 1],
    ...removal,
  ],
  [
    'the writer runs once when its paused host continues',
    writing,
    ["the writer's host is paused", 1],
    ['time passes for a fence'],
    ['silent hosts return'],
  ],
  ['production does not get what staging has undone', fleet, ['change a pool'], ['undo'], ['approve the wave']],
  ['an unchanged apply ends no stop', fleet, ['pause'], ['change a pool'], ['cancel'], ['resume'], ['apply unchanged']],
  ['a refused revert says that the fleet goes on', fleet, ['upgrade'], ['revert']],
  ['a second fleet does not get around a pause', fleet, ['change a pool'], ['pause the fleet'], ["apply without the Fleet's file"]],
])('%s', async ([, opening, ...lines]) => {
  await expect(tellStory(installation, opening, lines.map(toCommand))).resolves.toBeUndefined();
});

const soaking: Opening = { ...fleet, fleet: 'soak' };

/** One after the other, because a mishap hits all stories that run. */
test.for<readonly [string, Opening, ...Line[]]>([
  ['a terminated workflow continues its rollout', {}, ['change a pool', 0, 'at once'], ['the workflow is terminated']],
  ["a fleet's terminated workflow still waits for approval", fleet, ['change a pool'], ["the fleet's workflow is terminated"]],
  [
    'an agreement counts that comes in a wait',
    {},
    ['a volume is bound', 1],
    ['change and grow a pool', 0, 'in a wait'],
    ['apply with data loss'],
  ],
  ['a fleet keeps the replicas of a later apply', fleet, ['change a pool'], ['apply production alone'], ['approve the wave']],
  ['a protected cluster is repaired after a restart', {}, ['protect the cluster'], ['the worker is killed'], ['a kernel hangs', 1]],
  [
    'the writer moves although the worker dies when it has cut the power',
    writing,
    ['the worker will be killed in a fence', 1],
    ["the writer's host is cut off", 0, 'at once'],
    ...removal,
  ],
  ['a sleep proves no health', soaking, ['change a pool', 0, 'at once'], ['Slipway sleeps']],
  ['a full disk stops no create', {}, ['CI creates another cluster', 0, 'at once'], ['the disk is full']],
  [
    'a full disk does not stop the backup before an upgrade',
    { gate: 'control-plane' },
    ['upgrade'],
    ['follow some advice', 0, 'at once'],
    ['the disk is full'],
  ],
  ['a lost database keeps a cancel', {}, ['pause'], ['upgrade'], ['cancel'], ['resume'], ['the database is lost']],
  ['an older database keeps a later pause', {}, ['the home is copied'], ['pause'], ['upgrade'], ['an older database is put back']],
  ['an older store takes no rollout back', {}, ['the home is copied'], ['change a pool'], ['an older store is put back']],
  [
    'a cluster is adopted whose only control plane has lost its Node',
    {},
    ['the home is copied'],
    ['change a pool'],
    ['pause'],
    ['a Node is deleted'],
    ['an older store is put back'],
  ],
  [
    'a cluster is adopted while it has no power, with Machines that never joined',
    {},
    ['joins fail'],
    ['change a pool'],
    ['scale', 11],
    ['the home is copied'],
    ['change the gate'],
    ['all Machines lose power', 0, 'at once'],
    ['an older store is put back', 0, 'at once'],
  ],
  ['keys stay rotated with an older store', keyed, ['the home is copied'], ...rotation, ['an older store is put back']],
  ['an older home takes no upgrade back', {}, ['the home is copied'], ['upgrade'], ['an older home is put back']],
  [
    'a newer worker keeps a pause and undoes no create',
    {},
    ['change a pool', 1, 'in a wait'],
    ['pause', 0, 'at once'],
    ['CI creates another cluster', 0, 'at once'],
    ['a newer worker starts', 1],
  ],
])('%s', async ([, opening, ...lines]) => {
  await expect(tellStory(installation, opening, lines.map(toCommand))).resolves.toBeUndefined();
});
