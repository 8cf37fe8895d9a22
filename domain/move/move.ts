import type { JumpLogin } from '../../api/host-pool.ts';

/**
 * Progress of a move, as the computer from which it began records it (ADR 61):
 *   preparing  this computer acts; the host gets its programs
 *   prepared   this computer acts; the host's copy of the data does not count yet
 *   starting   only the host's copy counts; its service may not run yet
 *   moved      the host acts
 *   returning  only the host's copy counts; its service may be stopped
 *   arrived    only the copy that has come back counts; it is not in its place yet
 *   cleaning   this computer acts; the host still has files, or the server still exists
 */
export const movePhases = ['preparing', 'prepared', 'starting', 'moved', 'returning', 'arrived', 'cleaning'] as const;
export type MovePhase = (typeof movePhases)[number];

export type HostLogin = JumpLogin & { readonly jumpHost?: JumpLogin };
export type KeyPair = { readonly privateKey: string; readonly publicKey: string };

/** A server that a pool's provisioner makes for the installation. It is no host of the inventory. */
export type OwnServer = {
  readonly pool: string;
  /** Each overrides the same key of the pool's parameters. */
  readonly parameters: Readonly<Record<string, unknown>>;
  readonly firstHostKey: KeyPair;
  readonly hostKey: KeyPair;
  /** The provisioner's answer to the PrepareRequest. */
  readonly shared?: Record<string, unknown>;
};

export type Move = {
  /** A UUID. The host keeps it too, so that no move touches the files of another. */
  readonly id: string;
  readonly phase: MovePhase;
  /** Name of the host or the server. */
  readonly host: string;
  /** The key with which this computer logs in there. */
  readonly key: KeyPair;
  /** Undefined until that key is admitted. */
  readonly login?: HostLogin;
  readonly server?: OwnServer;
  /** Ports of Temporal and its Web UI on the host's loopback. */
  readonly ports?: { readonly port: number; readonly uiPort: number };
  /** SLIPWAY_MIRROR at the move, for a later shell that lacks it. */
  readonly mirror?: string | undefined;
  /** Set if the owner has given the host up. Its files may then be newer than this computer's. */
  readonly isLost?: true;
};

/** What is asked for: `move HOST`, `move`, `move --lost`, `up`, or a start of this computer's service. */
export type MoveWish = 'away' | 'back' | 'lost' | 'up' | 'boot';

export type MoveStep = 'prepare' | 'handOver' | 'startThere' | 'fetch' | 'unpack' | 'reclaim' | 'abandon' | 'cleanUp' | 'forget';

/** A step that leads to another phase, or where the installation is once nothing is left to do. */
export type MoveAction = MoveStep | 'here' | 'there';

const actions: Readonly<Record<MovePhase, Readonly<Record<MoveWish, MoveAction>>>> = {
  preparing: { away: 'prepare', back: 'abandon', lost: 'abandon', up: 'here', boot: 'here' },
  prepared: { away: 'handOver', back: 'abandon', lost: 'abandon', up: 'here', boot: 'here' },
  starting: { away: 'startThere', back: 'fetch', lost: 'reclaim', up: 'startThere', boot: 'startThere' },
  moved: { away: 'there', back: 'fetch', lost: 'reclaim', up: 'startThere', boot: 'there' },
  returning: { away: 'startThere', back: 'fetch', lost: 'reclaim', up: 'startThere', boot: 'startThere' },
  arrived: { away: 'unpack', back: 'unpack', lost: 'unpack', up: 'unpack', boot: 'unpack' },
  cleaning: { away: 'cleanUp', back: 'cleanUp', lost: 'forget', up: 'here', boot: 'here' },
};

const reasons: Readonly<Record<MovePhase, string>> = {
  preparing: 'the host has no data yet',
  prepared: "the host's copy does not count yet",
  starting: 'the host has the installation, and has not started it yet',
  moved: 'the host has the installation',
  returning: 'the host has the installation, and may have stopped it',
  arrived: 'the installation has come back, and is not in its place yet',
  cleaning: 'the installation is here, and the host still has files of it',
};

/** Decides what comes next in a move. `phase` is undefined if there is no move. */
export function decideMove(
  phase: MovePhase | undefined,
  wish: MoveWish,
): { readonly action: MoveAction; readonly reasons: readonly string[] } {
  return phase === undefined ? { action: 'here', reasons: [] } : { action: actions[phase][wish], reasons: [reasons[phase]] };
}

/** True if only the host's copy of the installation counts. */
export function isAway(phase: MovePhase | undefined): boolean {
  return decideMove(phase, 'up').action === 'startThere';
}

/** A program or file that the worker needs on its host. `whose` is, for example, "the power commands of host a". */
export type Need = { readonly name: string; readonly whose: string };

/** What the store says about a move. */
export type MoveSurvey = {
  readonly clusters: readonly { readonly name: string; readonly isOverSsh: boolean; readonly limitsApi: boolean }[];
  /** The Kubernetes versions that the clusters run or are to run. */
  readonly versions: readonly string[];
  /** Beginnings of the names of the software files that the clusters use. */
  readonly software: readonly string[];
  readonly needs: readonly Need[];
  /** The pools whose firewalls admit only some networks. */
  readonly limitingPools: readonly string[];
  /** The login to the named host, or to a machine of the named pool, whose image a new server will have. */
  readonly login?: HostLogin;
  /** The Machine on the named host. */
  readonly machine?: { readonly name: string; readonly role: string };
  /** New keys for this computer and for a server. */
  readonly keys: Readonly<Record<'key' | 'firstHostKey' | 'hostKey', KeyPair>>;
};

/** The requests that workers/move-tool.ts answers. They hold keys, so none passes through Temporal. */
export type MoveTool = {
  survey(target: { readonly host?: string; readonly pool?: string }): Promise<MoveSurvey>;
  findLogin(move: Move): Promise<HostLogin | undefined>;
  /** Returns the hosts that answer from this computer, but not from the login's host. */
  findSilent(login: HostLogin): Promise<readonly string[]>;
  /** Lets the firewalls of clouds and hosts admit the move's host. Returns the hosts that still do not answer from there. */
  admit(move: Move): Promise<readonly string[]>;
  prepareServer(move: Move): Promise<Record<string, unknown>>;
  orderServer(move: Move): Promise<HostLogin>;
  deleteServer(move: Move): Promise<void>;
  /** Marks the clusters against another copy of this store. Returns the places that could not be marked. */
  outrankCopy(move: Move): Promise<readonly string[]>;
};
