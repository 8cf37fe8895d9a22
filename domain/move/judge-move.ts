import { architectures } from '../../api/versions.mjs';
import { hostedFolder } from './move-scripts.ts';
import type { MoveSurvey, Need } from './move.ts';

/** Why an installation cannot move, and the remedy. */
export type Obstacle = { readonly what: string; readonly next: string };

export type HostRoom = {
  /** For example "linux-arm64". */
  readonly platform: string;
  readonly machineId: string;
  /** ID of the move that has claimed the host; "" if none has. */
  readonly owner: string;
  readonly memoryMiB: number;
  readonly diskMiB: number;
  readonly usedPorts: readonly number[];
  readonly missing: readonly Need[];
};

/** Parses the output of `lookScript`. */
export function readRoom(stdout: string, needs: readonly Need[]): HostRoom {
  const all = (name: string) => stdout.split('\n').flatMap((line) => (line.startsWith(`${name}=`) ? line.slice(name.length + 1) : []));
  const one = (name: string) => all(name)[0] ?? '';
  return {
    platform: `linux-${architectures[one('machine')] ?? one('machine')}`,
    machineId: one('id'),
    owner: one('owner'),
    memoryMiB: Math.floor(Number(one('memory')) / 1024),
    diskMiB: Math.floor(Number(one('disk')) / 1024),
    usedPorts: all('port').map((hex) => Number.parseInt(hex, 16)),
    missing: all('missing').flatMap((at) => needs[Number(at)] ?? []),
  };
}

const when = (isTrue: boolean, what: string, next: string): readonly Obstacle[] => (isTrue ? [{ what, next }] : []);
const onLoopback = /(^|\/\/|%2F%2F|@)(localhost|127\.\d+\.\d+\.\d+|\[::1\])([:/&%]|$)/i;

/** Judges the settings. `variables` are those that would move. */
export function judgeSettings(facts: {
  readonly variables: Readonly<Record<string, string>>;
  readonly hasOwnTemporal: boolean;
  readonly hasStoreDirectory: boolean;
  readonly isClosed: boolean;
}): readonly Obstacle[] {
  const { variables, hasOwnTemporal, hasStoreDirectory, isClosed } = facts;
  const team = 'run a worker on the host instead: docs/production.md';
  if (!hasOwnTemporal) return [{ what: "Temporal's server is not one that `slipway up` starts", next: team }];
  return [
    ...when(!hasStoreDirectory, 'the store is on PostgreSQL', `slipway store copy --to DIRECTORY, or ${team}`),
    ...when(!isClosed, 'the installation is open, so every user and Pod on the host could command it', 'slipway up --close'),
    ...judgeVariables(variables),
  ];
}

const listens = (name: string): boolean => /^SLIPWAY_(METRICS|ALERTS)_ADDRESS$/.test(name);
const again = (name: string, value: string): string => `${name}=${value} slipway up   (after slipway down, or with --service)`;

export function judgeVariables(variables: Readonly<Record<string, string>>): readonly Obstacle[] {
  const has = (...names: readonly string[]): boolean => names.some((name) => name in variables);
  return [
    ...when(
      has('SLIPWAY_STORE_KEY', 'SLIPWAY_STORE_KEY_COMMAND'),
      "the store's key comes from a variable or a command, which the host cannot ask",
      again('SLIPWAY_STORE_KEY_FILE', 'FILE'),
    ),
    ...when(
      variables['SLIPWAY_BACKUPS']?.startsWith('s3:') === true && !has('AWS_ACCESS_KEY_ID', 'AWS_SHARED_CREDENTIALS_FILE'),
      "the bucket's credentials are not among the worker's variables",
      again('AWS_SHARED_CREDENTIALS_FILE', 'FILE'),
    ),
    ...when(
      has('OS_CLOUD') && !has('OS_CLIENT_CONFIG_FILE'),
      'OS_CLOUD names a cloud of a file here',
      again('OS_CLIENT_CONFIG_FILE', 'FILE'),
    ),
    ...Object.entries(variables).flatMap(([name, value]) =>
      when(
        listens(name) ? !onLoopback.test(value) : !/^no_/i.test(name) && onLoopback.test(value),
        `${name} names an address of this computer`,
        again(name, listens(name) ? '127.0.0.1:PORT' : 'VALUE'),
      ),
    ),
  ];
}

export function judgeClusters({ clusters }: Pick<MoveSurvey, 'clusters'>): readonly Obstacle[] {
  return clusters.flatMap(({ name, isOverSsh }) =>
    when(!isOverSsh, `cluster ${name} runs on this computer, in Docker or simulated`, `slipway delete cluster ${name}`),
  );
}

/** Temporal and an idle worker use about half of this. */
const neededMemoryMiB = 1024;
/** Room for Node.js, Slipway, Temporal's programs and the logs. */
const programsMiB = 1536;

/** Judges the host. `dataMiB` is the size of all else that would be sent. */
export function judgeRoom(
  room: HostRoom,
  own: { readonly id: string; readonly machineId: string; readonly dataMiB: number; readonly hasNode: boolean },
): readonly Obstacle[] {
  const { platform, machineId, owner, memoryMiB, diskMiB, missing } = room;
  const [neededDiskMiB, other] = [programsMiB + own.dataMiB, 'or choose another host'];
  return [
    ...when(machineId !== '' && machineId === own.machineId, 'the host is this computer', 'slipway up --service'),
    ...when(owner !== '' && owner !== own.id, `the host has another installation in ${hostedFolder}`, `move that one away, ${other}`),
    ...when(
      memoryMiB < neededMemoryMiB,
      `the host has ${memoryMiB} MiB of free memory, and needs ${neededMemoryMiB}`,
      `free memory, ${other}`,
    ),
    ...when(
      diskMiB < neededDiskMiB,
      `the host has ${diskMiB} MiB free in /var/lib, and needs ${neededDiskMiB}`,
      `free space there, ${other}`,
    ),
    ...when(
      !own.hasNode,
      `nodejs.org does not answer, and this computer's Node.js is not for ${platform}`,
      'name a mirror in SLIPWAY_MIRROR',
    ),
    ...judgeNeeds(missing),
  ];
}

export function judgeNeeds(missing: readonly Need[]): readonly Obstacle[] {
  return missing.map(({ name, whose }) => ({
    what: `the host lacks ${name}, for ${whose}`,
    next: `install ${name} there, or in the pool's image`,
  }));
}

export function judgeReach(silent: readonly string[], from: string): readonly Obstacle[] {
  const next = `admit ${from} in the firewalls in between, as in a pool's sshNetworks or allowedCIDRs`;
  return when(silent.length > 0, `these hosts do not answer from ${from}: ${silent.join(', ')}`, next);
}
