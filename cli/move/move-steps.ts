import { execFileSync } from 'node:child_process';
import { createHash } from 'node:crypto';
import { closeSync, existsSync, fsyncSync, mkdirSync, openSync, readdirSync, renameSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { Readable } from 'node:stream';
import { messageOf, SetupError } from '../../client/errors.ts';
import type { LocalHome } from '../../client/local/home.ts';
import { withHomeLock } from '../../client/local/lock.ts';
import { moveFile, readMove, requireReady } from '../../client/moved/move-record.ts';
import { ownerProfilePath } from '../../config/tool-paths.mjs';
import { judgeClusters, judgeReach } from '../../domain/move/judge-move.ts';
import * as scripts from '../../domain/move/move-scripts.ts';
import { decideMove, type Move, type MoveStep, type MoveWish } from '../../domain/move/move.ts';
import { writePrivateFile } from '../kubeconfig/private-file.ts';
import { rememberedPorts } from '../local/ports.ts';
import { keepWorkersVariables } from '../local/saved-variables.ts';
import { stopWhileLocked } from '../local/stop-process.ts';
import { askMoveTool } from '../local/store-tool.ts';
import { writeStory, writeSuccess, writeWarning } from '../terminal.ts';
import { stopForwards } from './forward-ports.ts';
import { backupFolder, renderSettings, requireOwnStore } from './hosted-variables.ts';
import { fillCache, installPrograms } from './install-programs.ts';
import { checkHost } from './move-plan.ts';
import { attempt, requireSuccess, runThere, type Reached } from './on-host.ts';
import { refuseObstacles } from './refuse-move.ts';
import { asList, listChanged, listFiles, listThere, receive, send } from './transfer.ts';

/** What belongs to the installation in SLIPWAY_HOME, besides store and backups. The rest belongs to the computer. */
const homeParts = ['keys', 'credentials', 'closed', 'temporal.toml', 'temporal.db', 'temporal.db-wal', 'removed-users.jsonl'];
const [hostedStore, hostedBackups] = [`${scripts.hostedHome}/store`, `${scripts.hostedHome}/backups`];
const arriving = (folder: string): string => join(folder, '.arriving');

/** Writes a file so that a power cut cannot take it back after the other computer has acted on it. */
function writeForGood(path: string, content: string): void {
  writePrivateFile(path, content);
  const folder = openSync(dirname(path), 'r');
  fsyncSync(folder);
  closeSync(folder);
}

export function saveMove(home: LocalHome, move: Move): Move {
  writeForGood(moveFile(home), `${JSON.stringify(move, undefined, 2)}\n`);
  return move;
}

/** Each step can be killed anywhere and run again. Its last effect is to save the next phase. */
const steps: Readonly<Record<MoveStep, (home: LocalHome, move: Move) => Promise<unknown>>> = {
  async prepare(home, begun) {
    let move = begun;
    if (move.server !== undefined && move.login === undefined) {
      writeStory(`ordering server ${move.host} from pool ${move.server.pool}`);
      const shared = move.server.shared ?? (await askMoveTool('prepareServer', move));
      move = saveMove(home, { ...move, server: { ...move.server, shared } });
      move = saveMove(home, { ...move, login: await askMoveTool('orderServer', move) });
    }
    const survey = await askMoveTool('survey', move.server === undefined ? { host: move.host } : {});
    const first = survey.login ?? move.login;
    if (first === undefined) throw new TypeError(`there is no login to ${move.host}`);
    const { platform, usedPorts } = await checkHost(home, { ...move, login: first }, survey);
    requireSuccess(move, 'admitting a key', await attempt({ ...move, login: first }, scripts.claimScript(move, first.user)));
    const { port = 7233, uiPort = 8233 } = rememberedPorts(home) ?? {};
    const free = (wanted: number, ...taken: readonly number[]): number => (taken.includes(wanted) ? free(wanted + 1, ...taken) : wanted);
    const ports = { port: free(port, ...usedPorts), uiPort: free(uiPort, free(port, ...usedPorts), ...usedPorts) };
    const ready = requireReady(saveMove(home, { ...move, login: { ...first, privateKey: move.key.privateKey }, ports }));
    await fillCache(ready, { ...(await installPrograms(home, ready, platform)), platform }, survey);
    // Shortens the pause. The worker may delete a backup meanwhile, and `handOver` sends what is missing then.
    await sendBackups(home, ready).catch(() => undefined);
    refuseObstacles(judgeReach(await askMoveTool('admit', ready), ready.login.address), 'the installation stays on this computer');
    saveMove(home, { ...ready, phase: 'prepared' });
  },

  async handOver(home, move) {
    const ready = requireReady(move);
    keepWorkersVariables(home);
    await stopWhileLocked(home);
    refuseObstacles(judgeClusters(await askMoveTool('survey', {})), 'the installation stays on this computer');
    writeStory(`sending store, keys, histories and backups to ${move.host}`);
    await runThere(ready, 'making room', scripts.emptyHomeScript);
    await send(ready, 'the store', { from: home.store, to: hostedStore }, ['data']);
    await send(ready, 'keys and histories', { from: home.root, to: scripts.hostedHome }, [...listFiles(home.root, homeParts).keys()]);
    const input = asList(await sendBackups(home, ready));
    await runThere(ready, 'deleting expired backups', `cd ${hostedBackups}; xargs -0 rm -f`, { input });
    saveMove(home, { ...move, phase: 'starting' });
  },

  async startThere(home, move) {
    const ready = requireReady(move);
    writeForGood(join(home.store, scripts.movedMark), `This store has moved to ${move.host}. To bring it back: slipway move\n`);
    const [programs, stamp] = [await installPrograms(home, ready), createHash('sha256')];
    for (const [path, content] of renderSettings(home, ready)) {
      stamp.update(path).update(content);
      const script = `cat >setting.new; [ "$(wc -c <setting.new)" = ${content.length} ]; sync setting.new; mv setting.new ${path}`;
      await runThere(ready, 'saving the variables', script, { input: Readable.from([content]) });
    }
    writeStory(`starting Slipway on ${move.host}`);
    const script = scripts.startScript({ ...programs, stamp: stamp.update(programs.folder).digest('hex') });
    const started = await attempt(ready, scripts.inOwnFolder(ready, script));
    requireSuccess(ready, 'starting Slipway', started);
    writeStory(started.stderr.trimEnd().replaceAll(/^/gm, '  '));
    // The host issues new credentials if its own are gone.
    writePrivateFile(ownerProfilePath(), await runThere(ready, 'reading the token', 'cat .slipway/temporal.toml'));
    saveMove(home, { ...move, phase: 'moved' });
  },

  async fetch(home, move) {
    const [ready, backups] = [requireReady(saveMove(home, { ...move, phase: 'returning' })), backupFolder(home)];
    await runThere(ready, 'stopping Slipway', scripts.stopScript);
    writeStory(`fetching store, keys, histories and backups from ${move.host}`);
    for (const folder of [home.store, home.root, backups]) rmSync(arriving(folder), { recursive: true, force: true });
    const parts = await runThere(ready, 'listing files', `cd .slipway; ls -d ${homeParts.join(' ')} 2>/dev/null || true`);
    await receive(ready, 'the store', { from: hostedStore, to: arriving(home.store) }, ['data']);
    await receive(ready, 'keys and histories', { from: scripts.hostedHome, to: arriving(home.root) }, parts.trim().split('\n'));
    const newer = listChanged(await listThere(ready, hostedBackups), listFiles(backups));
    await receive(ready, 'the backups', { from: hostedBackups, to: arriving(backups) }, newer);
    execFileSync('sync');
    saveMove(home, { ...move, phase: 'arrived' });
  },

  async unpack(home, move) {
    await stopForwards(home);
    rmSync(`${home.database}-shm`, { force: true });
    const backups = backupFolder(home);
    for (const folder of [home.store, home.root, backups].filter((each) => existsSync(arriving(each)))) {
      for (const path of folder === backups ? listFiles(arriving(folder)).keys() : readdirSync(arriving(folder))) {
        rmSync(join(folder, path), { recursive: true, force: true });
        mkdirSync(dirname(join(folder, path)), { recursive: true, mode: 0o700 });
        renameSync(join(arriving(folder), path), join(folder, path));
      }
      rmSync(arriving(folder), { recursive: true });
    }
    resumeHere(home, move);
  },

  async reclaim(home, move) {
    await stopForwards(home);
    const unmarked = (await askMoveTool('outrankCopy', move)).filter((place) => place !== `host ${move.host}`);
    if (unmarked.length > 0) writeWarning(`${unmarked.join(', ')} could not be marked against ${move.host}, so keep that host off`);
    resumeHere(home, { ...move, isLost: true });
  },

  abandon: async (home, move) => saveMove(home, { ...move, phase: 'cleaning' }),

  async cleanUp(home, move) {
    if (move.isLost === true && move.server === undefined) return steps.forget(home, move);
    try {
      if (move.server === undefined) {
        // The inventory's login comes first, because an earlier run may have removed the move's key.
        const login = (await askMoveTool('findLogin', move)) ?? move.login;
        if (login) requireSuccess(move, 'removing the files', await attempt({ ...move, login }, scripts.wipeScript(move, login.user)));
      } else await askMoveTool('deleteServer', move);
    } catch (cause) {
      const next = ['slipway move   (tries again)', 'slipway move --lost   (leaves that to you)'];
      const what = `${describeLeft(move)} could not be deleted: ${messageOf(cause)}`;
      throw new SetupError({ what, unchanged: 'the installation is on this computer', next, cause });
    }
    rmSync(moveFile(home));
    return writeSuccess(`${describeLeft(move)} is deleted`);
  },

  async forget(home, move) {
    rmSync(moveFile(home));
    const byHand = `systemctl disable --now ${scripts.hostedService}; rm -r ${scripts.hostedUnit} ${scripts.hostedFolder}`;
    writeWarning(
      `${describeLeft(move)} stays, with all keys. ${move.server ? 'Delete it in the cloud' : `To delete it, run there: ${byHand}`}`,
    );
  },
};

function describeLeft({ host, server }: Move): string {
  return server === undefined ? `Slipway's folder on host ${host}` : `server ${host} of pool ${server.pool}`;
}

function resumeHere(home: LocalHome, move: Move): void {
  rmSync(join(home.store, scripts.movedMark), { force: true });
  execFileSync('sync');
  saveMove(home, { ...move, phase: 'cleaning' });
}

/** Sends the backups that the host lacks. Returns the paths of those that only the host has. */
async function sendBackups(home: LocalHome, move: Reached): Promise<readonly string[]> {
  const [here, there] = [listFiles(backupFolder(home)), await listThere(move, hostedBackups)];
  await send(move, 'the backups', { from: backupFolder(home), to: hostedBackups }, listChanged(here, there));
  return [...there.keys()].filter((path) => !here.has(path));
}

/**
 * Takes the next step of the move, and returns it. Holds the lock of `slipway up`, so that no worker starts here in between, except during
 * the long steps that leave this computer's worker running.
 */
export async function takeStep(home: LocalHome, wish: MoveWish) {
  const decide = () => {
    const move = readMove(home);
    if (move !== undefined) requireOwnStore(home);
    const { action } = decideMove(move?.phase, wish);
    return { action, take: async () => move !== undefined && action !== 'here' && action !== 'there' && steps[action](home, move) };
  };
  const take = async (next = decide()) => next.take().then(() => next.action);
  const first = decide();
  return ['prepare', 'cleanUp', 'here', 'there'].includes(first.action) ? take(first) : withHomeLock(home, take);
}
