import {
  emptySlot,
  haproxyBackendName,
  haproxySlots,
  readinessBackendName,
  type HaproxyBackend,
  type SlotAssignment,
} from './haproxy-config.ts';

/** State of one backend server in the running HAProxy. A `drained` server is still health-checked, but gets no new connections. */
export type SlotState = {
  readonly slot: string;
  readonly address: string;
  readonly port: number;
  readonly health: 'up' | 'down';
  readonly admin: 'ready' | 'drained' | 'maintenance';
};

/**
 * Bits of srv_admin_state that mean maintenance: forced, inherited, or without an address. Leaves out 0x04, which only
 * records that the configuration began with "disabled".
 */
const maintenanceBits = 0x01 | 0x02 | 0x20;
const drainBits = 0x08 | 0x10;
/** Value of srv_op_state for a server that can get connections. */
const running = 2;

/** Parses the output of `show servers state`. Ignores servers of other backends. */
export function parseServersState(answer: string, backend = haproxyBackendName): readonly SlotState[] {
  const lines = answer.split('\n').map((line) => line.trim());
  const header =
    lines
      .find((line) => line.startsWith('# '))
      ?.slice(2)
      .split(/\s+/) ?? [];
  const field = (values: readonly string[], name: string): string => values[header.indexOf(name)] ?? '';
  return lines
    .filter((line) => /^\d+ \S+ /.test(line))
    .map((line) => line.split(/\s+/))
    .filter((values) => field(values, 'be_name') === backend)
    .map((values) => {
      const admin = Number(field(values, 'srv_admin_state'));
      return {
        slot: field(values, 'srv_name'),
        address: field(values, 'srv_addr'),
        port: Number(field(values, 'srv_port')),
        health: Number(field(values, 'srv_op_state')) === running ? 'up' : 'down',
        admin: (admin & maintenanceBits) !== 0 ? 'maintenance' : (admin & drainBits) !== 0 ? 'drained' : 'ready',
      };
    });
}

export type BackendsPlan = {
  readonly slots: SlotAssignment;
  /** HAProxy commands that drain API servers shortly before their removal, so that running requests can finish. */
  readonly drain: readonly string[];
  readonly commands: readonly string[];
};

/**
 * Returns the runtime commands that give HAProxy this list of API servers. An API server that stays keeps its server slot, so that its
 * connections survive. If nothing changes, there are no commands.
 * @throws RangeError if there are more API servers than slots
 */
export function planBackends(current: readonly SlotState[], backends: readonly HaproxyBackend[]): BackendsPlan {
  if (backends.length > haproxySlots.length) {
    throw new RangeError(`${backends.length} API servers: the load balancer has slots for ${haproxySlots.length}`);
  }
  const slots = assignSlots(current, backends);
  const commands = current.flatMap((state) => {
    const backend = slots.get(state.slot);
    return backend === undefined ? emptyCommands(state) : fillCommands(state, backend);
  });
  const leaving = current.filter(({ slot, admin, health }) => !slots.has(slot) && admin === 'ready' && health === 'up');
  return { slots, drain: leaving.map(({ slot }) => `set server ${haproxyBackendName}/${slot} state drain`), commands };
}

/** Repeats the commands for the backend that only checks readiness. A HAProxy that started without that backend refuses only the copies. */
export function forBothBackends(commands: readonly string[]): readonly string[] {
  return [...commands, ...commands.map((command) => command.replace(` ${haproxyBackendName}/`, ` ${readinessBackendName}/`))];
}

function assignSlots(current: readonly SlotState[], backends: readonly HaproxyBackend[]): SlotAssignment {
  const slots = new Map<string, HaproxyBackend>();
  const homeless = backends.filter((backend) => {
    const home = current.find((state) => !slots.has(state.slot) && holds(state, backend));
    if (home !== undefined) slots.set(home.slot, backend);
    return home === undefined;
  });
  // New API servers first get HAProxy's server slots that are in maintenance, because these have no connections.
  const free = [...current].sort((a, b) => Number(b.admin === 'maintenance') - Number(a.admin === 'maintenance'));
  for (const backend of homeless) {
    const slot = free.find((state) => !slots.has(state.slot));
    if (slot !== undefined) slots.set(slot.slot, backend);
  }
  return slots;
}

function holds(state: SlotState, backend: HaproxyBackend): boolean {
  return state.address === backend.address && state.port === backend.port;
}

function fillCommands(state: SlotState, backend: HaproxyBackend): readonly string[] {
  const server = `${haproxyBackendName}/${state.slot}`;
  if (holds(state, backend)) {
    if (state.admin === 'ready') return [];
    // HAProxy keeps checking a drained server, so its health is known and it can be enabled at once.
    return state.admin === 'drained' && state.health === 'up' ? [`set server ${server} state ready`] : becomeReady(server);
  }
  return [
    ...(state.admin === 'maintenance' ? [] : leaveService(server)),
    `set server ${server} addr ${backend.address} port ${backend.port}`,
    ...becomeReady(server),
  ];
}

function emptyCommands(state: SlotState): readonly string[] {
  const server = `${haproxyBackendName}/${state.slot}`;
  const isEmpty = state.address === emptySlot.address && state.port === emptySlot.port;
  return [
    ...(state.admin === 'maintenance' ? [] : leaveService(server)),
    ...(isEmpty ? [] : [`set server ${server} addr ${emptySlot.address} port ${emptySlot.port}`]),
  ];
}

function leaveService(server: string): readonly string[] {
  return [`set server ${server} state maint`, `shutdown sessions server ${server}`];
}

/**
 * Returns commands that enable a server only after a successful check. HAProxy treats a server that leaves maintenance
 * as healthy until its first check fails; the states "drain" and "down" in between prevent that.
 */
function becomeReady(server: string): readonly string[] {
  return [`set server ${server} state drain`, `set server ${server} health down`, `set server ${server} state ready`];
}
