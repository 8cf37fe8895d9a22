import type { Json, Migration } from './migration.ts';

type Owner = { readonly role: 'control-plane' | 'worker'; readonly name: string };
type Desired = { readonly controlPlane: { readonly name: string }; readonly machineDeployments: readonly { readonly name: string }[] };
type Wait = { readonly subject: string; readonly reasons: readonly string[]; readonly cause?: Json; readonly recheck?: true };
type Pause = { readonly owner: string; readonly role?: Owner['role'] };
type Attempt = { readonly rung: string; readonly endedAt?: number };
type Remediation = { readonly phase?: string; readonly outcome?: string; readonly tried: readonly Attempt[] };
type Operation = {
  readonly id: string;
  readonly verb: string;
  readonly phase: string;
  readonly scope?: unknown;
  readonly supersededBy?: string;
  readonly plan?: { readonly lanes: Readonly<Record<string, readonly (Json | string)[]>> };
};

type State = {
  readonly desired: Desired;
  readonly focus?: string;
  readonly troubles?: readonly Json[];
  readonly failures?: readonly Json[];
  readonly operations?: readonly Operation[];
  readonly steps?: readonly { readonly longWait?: Wait }[];
  readonly holdUps?: readonly Wait[];
  readonly health?: { readonly drift?: readonly { readonly part: string }[] };
  readonly rollouts?: { readonly paused?: readonly Pause[] };
  readonly remediations?: readonly Remediation[];
  readonly alerts?: readonly { readonly since: number }[];
  readonly notices?: readonly Json[];
  readonly patchSchedule?: Json;
};

type Made = { readonly providerID?: string };
type Host = { readonly pool: string; readonly ordered?: Made & { readonly cluster: string; readonly machineId: string } };
type Order = { readonly pool: string; readonly cluster: { readonly name: string }; readonly machine?: Made & { readonly id: string } };
type AutoscalerInput = {
  readonly format?: number;
  readonly settings: { readonly coresTotal: { readonly max: number } };
  readonly nodes: readonly Json[];
};

/**
 * Gives the data of 0.4.0 and all releases before it one shape, and calls a remediation's `rung` its `action`.
 * Only this migration inspects shapes, because those releases all wrote the same version.
 */
export const oneShape: Migration = {
  version: 3,
  generation: 29,

  cluster({ focus: _focus, troubles, ...state }: State) {
    const { desired, operations, steps, holdUps, health, rollouts, remediations, alerts, notices, patchSchedule } = state;
    const converted = {
      failures: troubles ?? state.failures,
      operations: operations?.map((operation, index) => withSteps(withSuccessor(operation, operations[index + 1]), desired)),
      // A step starts again, and then reports its wait anew.
      steps: steps?.map((step) => (step.longWait?.cause === undefined ? without(step, 'longWait') : step)),
      holdUps: holdUps?.map((wait) => withCause(wait, rollouts?.paused ?? [])),
      // Missing Nodes are health signals now.
      health: health?.drift?.some(({ part }) => part === 'missing nodes') === true ? without(health, 'drift') : health,
      rollouts:
        rollouts?.paused === undefined ? rollouts : { ...rollouts, paused: rollouts.paused.flatMap((pause) => withRole(pause, desired)) },
      remediations: remediations?.map(withActions),
      alerts: alerts?.map((alert) => ({ heardAt: alert.since, ...alert })),
      notices: notices?.map(withNext),
      // A Temporal schedule keeps the next time now.
      patchSchedule: patchSchedule && without(patchSchedule, 'nextAt'),
    };
    return { ...state, ...Object.fromEntries(Object.entries(converted).filter(([, value]) => value !== undefined)) };
  },

  fleet: (fleet: { readonly options: Json }) => ({ ...fleet, options: without(fleet.options, 'onFailureByDefault') }),

  request: ({ rung: action, ...request }) => (action === undefined ? request : { ...request, action }),

  workflowInput: (input: { readonly notice?: Json }) => (input.notice === undefined ? input : { ...input, notice: withNext(input.notice) }),

  host(host: Host) {
    const { pool, ordered } = host;
    return ordered !== undefined && pool === `${ordered.cluster}-openstack`
      ? { ...host, ordered: withProviderID(ordered, ordered.machineId) }
      : host;
  },

  order(stored: Order) {
    const order = unwrap(stored);
    const { pool, cluster, machine } = order;
    return machine !== undefined && pool === `${cluster.name}-openstack`
      ? { ...order, machine: withProviderID(machine, machine.id) }
      : order;
  },

  pool: unwrap,
  orderKeys: unwrap,
  poolUse: unwrap,
  poolWanted: unwrap,
  poolListing: unwrap,
  poolSeen: unwrap,
  poolGone: unwrap,
  releasedMachine: unwrap,

  autoscalerInput({ format, ...input }: AutoscalerInput) {
    const { settings, nodes } = input;
    // Inputs without a format had the default limit in cores, although the field counts millicores.
    const isUnlimited = format === undefined && settings.coresTotal.max === 320_000;
    return {
      ...input,
      settings: isUnlimited ? { ...settings, coresTotal: { min: 0, max: 320_000_000 } } : settings,
      nodes: nodes.map((node) => without(node, 'unreadySince')),
    };
  },
};

function without(value: Json, field: string): Json {
  const { [field]: _dropped, ...rest } = value;
  return rest;
}

/** The store had the documents of pools in an envelope. Backups had them bare. */
function unwrap<Value extends Json>(stored: Value & { readonly value?: Value }): Value {
  return stored.value ?? stored;
}

function withProviderID(made: Made, server: string): Made {
  return { providerID: `openstack:///${server}`, ...made };
}

function withNext(notice: Json): Json {
  return { next: [], ...notice };
}

const openPhases = ['Running', 'Blocked', 'Cancelling', 'Undoing'];

/** Before operations had scopes, each new one superseded the previous one, even if that was cancelled. */
function withSuccessor(operation: Operation, next: Operation | undefined): Operation {
  const phases = ['patch', 'renew', 'defrag'].includes(operation.verb) ? openPhases : [...openPhases, 'Cancelled', 'Failed'];
  const isLeft = phases.includes(operation.phase) && operation.supersededBy === undefined;
  return isLeft && next !== undefined && next.scope === undefined ? { ...operation, supersededBy: next.id } : operation;
}

function ownersOf(name: string, { controlPlane, machineDeployments }: Desired): readonly Owner[] {
  return [
    ...(controlPlane.name === name ? [{ role: 'control-plane', name } as const] : []),
    ...(machineDeployments.some((deployment) => deployment.name === name) ? [{ role: 'worker', name } as const] : []),
  ];
}

/** A confirmed plan had each step as text, such as "RemoveMachine v1.33.13/4f0c… → none", in lanes that were named without a kind. */
function withSteps(operation: Operation, desired: Desired): Operation {
  const { plan } = operation;
  if (plan === undefined || Object.values(plan.lanes).every((steps) => steps.every((step) => typeof step !== 'string'))) return operation;
  const lanes = Object.entries(plan.lanes).map(([name, steps]) => {
    const kind = ownersOf(name, desired)[0]?.role === 'control-plane' ? 'kubeadmcontrolplane' : 'machinedeployment';
    return [name.includes('/') ? name : `${kind}/${name}`, steps.map(agreedStep)] as const;
  });
  return { ...operation, plan: { ...plan, lanes: Object.fromEntries(lanes) } };
}

function agreedStep(step: Json | string): Json {
  if (typeof step !== 'string') return step;
  const [, kind, change] = /^(\w+),? ?(.*)$/.exec(step) ?? [];
  return { kind, change };
}

/** A wait had no cause, and a gate only in its text. */
function withCause(wait: Wait, paused: readonly Pause[]): Wait {
  const gate = ['control-plane', 'after-canary'].find((each) =>
    wait.reasons.some((reason) => reason.endsWith(` --gate ${each} --reason …`)),
  );
  if (wait.cause !== undefined || (gate === undefined && wait.recheck === true)) return wait;
  if (gate !== undefined) return { ...wait, cause: { type: 'gate', gate } };
  return { ...wait, cause: { type: paused.some(({ owner }) => owner === wait.subject) ? 'pause' : 'cancel' } };
}

/** A pause without a role held both the control plane and the MachineDeployment of its name. */
function withRole(pause: Pause, desired: Desired): readonly Pause[] {
  return pause.role === undefined ? ownersOf(pause.owner, desired).map(({ role }) => ({ ...pause, role })) : [pause];
}

/** A remediation had no phase, but an outcome once it had ended. */
function withActions({ outcome, ...remediation }: Remediation): Json {
  const { rung: last = 'restart', endedAt } = remediation.tried.at(-1) ?? {};
  const underWay = endedAt === undefined ? (last === 'restart' ? 'Restarting' : 'Replacing') : 'Waiting';
  const tried = remediation.tried.map(({ rung: action, ...attempt }) => ({ action, ...attempt }));
  return { phase: outcome ?? underWay, ...remediation, tried };
}
