import { defined } from '../../api/defined.ts';
import type {
  DesiredControlPlane,
  DesiredMachineDeployment,
  ExtraArgs,
  MachineTaint,
  NodeRegistration,
} from '../../api/desired-cluster.ts';
import type { Taint } from '../../api/taint.ts';
import type { Machine } from '../state/machine.ts';
import { extraArgs } from './extra-args.ts';
import { dropInArgs } from './kubelet-drop-in.ts';

export const criSocket = 'unix:///run/containerd/containerd.sock';

/**
 * Preflight checks of kubeadm that always fail in a container, because it shares kernel, memory and swap with its host.
 * All other checks run.
 */
const containerPreflightErrors = [
  'FileContent--proc-sys-net-bridge-bridge-nf-call-iptables',
  'Mem',
  'NumCPU',
  'Swap',
  'SystemVerification',
];

export function ignoredPreflightErrors({ ignorePreflightErrors }: NodeRegistration): readonly string[] {
  return [...new Set([...containerPreflightErrors, ...ignorePreflightErrors])].toSorted();
}

type Owner = DesiredControlPlane | DesiredMachineDeployment;

/** Returns the manifest's nodeRegistration for `kubeadm join` on the Machines of a control plane or MachineDeployment. */
export function joinRegistrationOf(owner: Owner): NodeRegistration {
  return 'nodeRegistration' in owner ? owner.nodeRegistration : owner.joinNodeRegistration;
}

export function nodeRegistration(machine: Machine, owner: Owner, registration: NodeRegistration) {
  // The Node has the taints of the Machine template from the start, before any Pod can be scheduled.
  const taints = mergeTaints(machine, registration.taints, owner.taints ?? []);
  const ofMachine = { 'node-ip': machine.address, ...defined({ 'provider-id': machine.ordered?.providerID }) };
  const ownArgs = dropInArgs(owner, registration);
  return {
    name: machine.name,
    criSocket,
    imagePullPolicy: registration.imagePullPolicy ?? 'IfNotPresent',
    ...defined({ imagePullSerial: registration.imagePullSerial }),
    kubeletExtraArgs: extraArgs(ofMachine, ownArgs, registration.kubeletExtraArgs, zoneLabel(machine, registration)),
    ignorePreflightErrors: ignoredPreflightErrors(registration),
    ...defined({ taints }),
  };
}

/** Returns the zone label for a Node: the failure domain of its Machine, unless the manifest sets the label itself. */
function zoneLabel({ failureDomain }: Machine, { kubeletExtraArgs }: NodeRegistration): ExtraArgs {
  if (failureDomain === undefined) return {};
  const written = [kubeletExtraArgs['node-labels'] ?? []].flat();
  const isNamed = written.some((labels) => labels.split(',').some((label) => label.startsWith(`${zone}=`)));
  return isNamed ? {} : { 'node-labels': [...written, `${zone}=${failureDomain}`].join(',') };
}

const zone = 'topology.kubernetes.io/zone';

/** Taint of control-plane Nodes. kubeadm sets it only if no list of taints is given, so Slipway adds it to any list. */
const controlPlaneTaint = { key: 'node-role.kubernetes.io/control-plane', effect: 'NoSchedule' } as const;

export type NodeMarks = { readonly labels: Readonly<Record<string, string>>; readonly taints: readonly Taint[] };

/** Returns the labels and taints that kubeadm's phase mark-control-plane sets. Undefined for a worker, or if that phase is skipped. */
export function marksOf(machine: Machine, { join, joinNodeRegistration, taints = [] }: DesiredControlPlane): NodeMarks | undefined {
  if (machine.role === 'worker' || join?.skipPhases?.includes('control-plane-join/mark-control-plane') === true) return undefined;
  return {
    labels: { [controlPlaneTaint.key]: '', 'node.kubernetes.io/exclude-from-external-load-balancers': '' },
    taints: mergeTaints(machine, joinNodeRegistration.taints, taints) ?? [controlPlaneTaint],
  };
}

function mergeTaints(
  { role }: Machine,
  registered: readonly Taint[] | undefined,
  ofMachine: readonly MachineTaint[],
): readonly Taint[] | undefined {
  if (ofMachine.length === 0) return registered;
  const own = ofMachine.map(({ key, value, effect }): Taint => ({ key, ...defined({ value }), effect }));
  const isOwn = (taint: Taint): boolean => own.some(({ key, effect }) => key === taint.key && effect === taint.effect);
  const before = registered ?? (role === 'control-plane' ? [controlPlaneTaint] : []);
  return [...before.filter((taint) => !isOwn(taint)), ...own];
}
