import { setTimeout as delay } from 'node:timers/promises';
import { clusterWorkflowId, fleetWorkflowId } from '../../../workflows/contracts/messages.ts';
import { untilTrue } from '../../e2e/harness/until.ts';
import type { Event } from './events.ts';
import type { Part } from './installation.ts';
import { isRefusal } from './story.ts';
import { serving } from './world.ts';

const putBack =
  (part: Part): Event =>
  async ({ story: { installation } }) => {
    await installation.putBack(part);
    // The older store has the clusters of stories that have ended since.
    if (part !== 'database') for (const name of installation.deleted.splice(0)) await installation.remove(name);
  };

/** What happens to Slipway itself. Except for a terminated workflow, each hits all stories that run. */
export const mishaps = {
  'the workflow is terminated': ({ story, cluster }) =>
    story.installation.toWorkflow(clusterWorkflowId(cluster.name), (workflow) => workflow.terminate()),
  "the fleet's workflow is terminated": async ({ story: { installation, name } }) => {
    await installation.toWorkflow(fleetWorkflowId(name), (workflow) => workflow.terminate());
    // Until it continues, the fleet is shown as stopped, which the judge would take for a stop that only a person may end.
    const continues = async () =>
      (await installation.toWorkflow(fleetWorkflowId(name), (each) => each.describe()))?.status.name !== 'TERMINATED';
    await untilTrue('the fleet to continue (rule 7)', continues, { timeoutMs: 90_000, everyMs: 1000 });
  },
  'the worker is killed': ({ story }) => story.installation.killWorker(),
  'the database is lost': ({ story }) => story.installation.loseDatabase(),
  'the home is copied': ({ story }) => story.installation.copyHome(),
  'an older database is put back': putBack('database'),
  'an older store is put back': putBack('store'),
  'an older home is put back': putBack('home'),
  'the disk is full': ({ story }) => story.installation.fillDisk(),
  'a newer worker starts': ({ story, cluster, choice }) =>
    story.installation.upgrade(async (older) => {
      if (choice === 0 && !isRefusal(await story.slipway(`pause cluster ${cluster.name}`, older))) cluster.notePause();
      await story.createAnother(older);
    }),
  // If a fleet is under way, the sleep comes in its soak, and a kernel of staging hangs meanwhile.
  'Slipway sleeps': async ({ story }) => {
    const [staging] = story.clusters;
    for (const end = Date.now() + 20_000; story.fleet?.phase === 'Running' && story.fleet.soakEnd === null && Date.now() < end;) {
      await delay(500);
      await story.look();
    }
    await story.installation.sleep(async () => {
      const node = serving(staging.simulated).find(({ role }) => role === 'worker')?.name;
      if (node === undefined || story.fleet?.wave !== 'staging' || !(Date.parse(story.fleet.soakEnd ?? '') > Date.now() + 2000)) return;
      story.note(`# the kernel of ${node} hangs in the soak`);
      staging.judge.excuse(node);
      staging.isHarmed = true;
      story.fleetJudge.spoilSoak();
      const condition = { type: 'KernelDeadlock', status: 'True', reason: 'Hung', message: 'hung' } as const;
      await story.installation.world.call('control/setCondition', { cluster: staging.simulated.uid, node, ...condition });
    });
    story.installation.checkHealth(staging.name);
    await delay(2000);
  },
} satisfies Record<string, Event>;
