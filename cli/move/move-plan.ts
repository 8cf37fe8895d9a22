import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { CliError, onlyFor } from '../../client/errors.ts';
import { requireStoreAddress, type LocalHome } from '../../client/local/home.ts';
import { lastLogLines } from '../../client/local/read-files.ts';
import { accepts } from '../../client/temporal/listening.ts';
import { runWorkflow } from '../../client/temporal/run-workflow.ts';
import { isConfigured } from '../../client/temporal/target.ts';
import { platformOf } from '../../config/tool-paths.mjs';
import {
  judgeClusters,
  judgeNeeds,
  judgeReach,
  judgeRoom,
  judgeSettings,
  type HostRoom,
  type Obstacle,
} from '../../domain/move/judge-move.ts';
import { hostedFolder } from '../../domain/move/move-scripts.ts';
import type { Move, MoveSurvey } from '../../domain/move/move.ts';
import { describeAddress } from '../../domain/network/reach.ts';
import { isClosed } from '../local/closing.ts';
import { askMoveTool } from '../local/store-tool.ts';
import { formatBytes } from '../render/bytes.ts';
import { withTemporal } from '../with-temporal.ts';
import { backupFolder, listMovingVariables } from './hosted-variables.ts';
import { findNodeRelease, listSoftware, lookAtRoom } from './install-programs.ts';
import type { Reached } from './on-host.ts';
import { refuseObstacles } from './refuse-move.ts';
import { listFiles } from './transfer.ts';

export function checkSettings(home: LocalHome): void {
  const hasStoreDirectory = requireStoreAddress(home.store, 'SLIPWAY_STORE').kind === 'directory';
  const facts = { variables: listMovingVariables(home), hasOwnTemporal: !isConfigured(), hasStoreDirectory, isClosed: isClosed(home) };
  refuseObstacles(judgeSettings(facts));
}

function countBytes(home: LocalHome, survey: MoveSurvey): number {
  const all = [listFiles(home.store), listFiles(home.root, ['temporal.db']), listFiles(backupFolder(home)), listSoftware(survey)];
  return all.flatMap((listing) => [...listing.values()]).reduce((sum, { bytes }) => sum + bytes, 0);
}

const ownTools = ['tar', 'gzip', 'flock', 'sha256sum', 'systemctl'].map((name) => ({ name, whose: 'the move itself' }));

async function judgeHost(home: LocalHome, move: Reached, survey: MoveSurvey, room: HostRoom): Promise<readonly Obstacle[]> {
  const hasNode = room.platform === platformOf() || (await findNodeRelease(room.platform)) !== undefined;
  return judgeRoom(room, {
    id: move.id,
    machineId: lastLogLines('/etc/machine-id'),
    dataMiB: Math.ceil(countBytes(home, survey) / 2 ** 20),
    hasNode,
  });
}

/** Checks the host or the new server, and changes nothing there. @throws MoveRefusedError */
export async function checkHost(home: LocalHome, move: Reached, survey: MoveSurvey): Promise<HostRoom> {
  const room = await lookAtRoom(move, [...ownTools, ...survey.needs]);
  refuseObstacles(await judgeHost(home, move, survey, room), 'the installation stays on this computer');
  return room;
}

/** Checks all that can be known before any effect, and returns the plan. @throws MoveRefusedError */
export async function planMove(home: LocalHome, move: Move, survey: MoveSurvey): Promise<string> {
  const [{ host, server }, { login, machine, limitingPools }] = [move, survey];
  const obstacles = [...judgeClusters(survey)];
  if (login !== undefined && server === undefined) {
    const room = await lookAtRoom({ host, login }, [...ownTools, ...survey.needs]);
    obstacles.push(
      ...(await judgeHost(home, { ...move, login }, survey, room)),
      ...judgeReach(await askMoveTool('findSilent', login), host),
    );
  } else if (login !== undefined && !('image' in (server?.parameters ?? {}))) {
    // Another machine of the pool shows what the image has.
    const { missing } = await lookAtRoom({ host: login.address, login }, survey.needs);
    obstacles.push(...judgeNeeds(missing));
  }
  refuseObstacles(obstacles);
  const variables = listMovingVariables(home);
  const limited = survey.clusters.filter(({ limitsApi }) => limitsApi).map(({ name }) => name);
  const needed = survey.needs.map(({ name }) => name).join(', ');
  const changes = [
    server && `+ server ${host} from pool ${server.pool}, which its cloud charges for until you move back`,
    server &&
      limitingPools.length > 0 &&
      `~ pool ${limitingPools.join(', ')} admits the server's address. Add it to your manifest afterwards`,
    server && !login && needed !== '' && `! the server is deleted again if its image lacks ${needed}`,
    `+ Node.js ${process.version}, Slipway and Temporal in ${hostedFolder}, as a service of root, and an SSH key for this computer`,
    `→ store, keys, journal, histories, users, backups and software files: ${formatBytes(countBytes(home, survey))}`,
    Object.keys(variables).length > 0 && `→ these variables, and the files that they name: ${Object.keys(variables).join(', ')}`,
    !('SLIPWAY_BACKUPS' in variables) &&
      `~ new backups go to the disk of ${host}${machine ? ', and the newest to other hosts too' : ' alone'}`,
    `- Slipway stops on this computer, whose commands then reach ${host} through SSH. Clusters keep serving`,
    limited.length > 0 && `~ the API of cluster ${limited.join(', ')} admits this computer only if its apiNetworks name it`,
  ];
  return [
    `Slipway would move to ${server === undefined ? 'host' : 'a new server,'} ${host}:`,
    ...changes.flatMap((line) => (line ? `  ${line}` : [])),
    `\nRoot on ${host} will be trusted with everything: root on all hosts, the keys and backups of all clusters, and the clouds' credentials.`,
    ...(machine ? [`It runs the ${machine.role} ${machine.name}, so whoever may start a privileged Pod there gets all that too.`] : []),
  ].join('\n');
}

/** Checks that this computer can do the host's work, and returns the plan. @throws MoveRefusedError */
export async function planReturn(home: LocalHome, { host, server }: Move): Promise<string> {
  // An installation that does not start on its host must still be able to come back.
  const entries = await withTemporal((session) =>
    runWorkflow(session, { type: 'listHosts', idPrefix: 'hosts/list', input: {}, timeoutMs: 15_000 }),
  ).catch(onlyFor(CliError, () => []));
  const silent = entries.map(async ({ claim, host: { name, outage, jumpHost, ...own } }) => {
    const { address, port } = jumpHost ?? own;
    const answers = (): Promise<boolean> => accepts(describeAddress({ host: address, port }));
    return claim === undefined || outage !== undefined || (await answers()) || (await answers()) ? [] : [name];
  });
  const backups = backupFolder(home);
  const isMissing = backups !== join(home.root, 'backups') && !existsSync(backups);
  refuseObstacles([
    ...judgeReach((await Promise.all(silent)).flat(), 'this computer'),
    ...(isMissing ? [{ what: `${backups}, the directory for backups, is missing`, next: 'mount its disk' }] : []),
  ]);
  return `Slipway would move back from ${host}:
  → store, keys, journal, histories and users, in place of this computer's older ones, and the backups that it lacks
  - ${server === undefined ? `its service, files and SSH key on ${host}` : `server ${host}`}
Backups and repairs then stop while this computer sleeps.`;
}

export function planReclaim({ host, server }: Move): string {
  return `Slipway would give ${host} up, and start here as it was at the move:
  - all that it has stored since: operations, users, hosts, clusters, and the backups on its disk
  ${server === undefined ? `~ the clusters' hosts get a mark, by which ${host} leaves them alone if it returns` : `- server ${host}`}
Clusters that have changed since then wait for \`slipway adopt\` (docs/move.md).`;
}
