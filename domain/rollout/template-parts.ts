import type { BootstrapFile, DesiredCluster, DesiredControlPlane, DesiredMachineDeployment, ExtraArgs } from '../../api/desired-cluster.ts';
import { abilitiesOf } from '../../api/provider-abilities.ts';
import type { Machine, TemplateParts } from '../state/machine.ts';
import { once } from '../state/once.ts';
import { findOwner } from '../state/owner.ts';
import { canonicalHash } from './canonical-hash.ts';
import { controlPlaneSpec, machineSpec, workerSpec } from './machine-spec.ts';
import { templateHash } from './machine-template.ts';

/** Splits a template into parts, to tell what a change restarts on a Machine and what needs a new one (ADR 48). */

type Owner = DesiredControlPlane | DesiredMachineDeployment;

export const staticPods = ['etcd', 'kube-apiserver', 'kube-controller-manager', 'kube-scheduler'] as const;
export type StaticPod = (typeof staticPods)[number];

/** The parts that can change in place. So can files, whose parts are named by their paths. */
const inPlace = [...staticPods, 'kubelet', 'certSANs', "etcd's certSANs", 'control-plane taint', 'secretsEncryption', 'users'] as const;
export type InPlacePart = (typeof inPlace)[number];

/** Arguments that count only when a Node or member registers, or that would cut it off from its data. */
const fixedArguments = {
  kubelet:
    /^(node-labels|register-.*|provider-id|hostname-override|node-ip|(root|cert)-dir|cgroup-(driver|root)|(cpu|memory)-manager-policy)$/,
  etcd: /^(name|(data|wal)-dir|initial-(cluster|advertise).*|force-new-cluster)$/,
};

export const controlPlaneTaintKey = 'node-role.kubernetes.io/control-plane';

export const isPath = (part: string): boolean => part.startsWith('/');
export const isStaticPodFile = (part: string): boolean => /^\/etc\/kubernetes\/manifests\/[^./][^/]*$/.test(part);
/** A file elsewhere stays when it leaves the manifest, because it may have replaced one that the system needs. */
export const goesWithManifest = (part: string): boolean =>
  part.startsWith('/etc/kubernetes/') || (isPath(part) && part.includes('kubelet'));
export const needsNewMachine = (part: string): boolean => !isPath(part) && !inPlace.some((name) => name === part);

export const templateParts = once((owner: Owner): TemplateParts => {
  const parts = { ...nodeParts(owner), ...('nodeRegistration' in owner ? workerParts(owner) : controlPlaneParts(owner)) };
  const given = Object.entries(parts).filter(([, value]) => value !== undefined && !(Array.isArray(value) && value.length === 0));
  return Object.fromEntries(given.map(([name, value]) => [name, canonicalHash(value)]));
});

function nodeParts(owner: Owner) {
  const spec = machineSpec(owner);
  const { infrastructure, join, safeguards = {} } = spec;
  const { files, kubeletConfiguration, verbosity: _verbosity, ...bootstrap } = spec.bootstrap;
  const isWorker = 'nodeRegistration' in spec;
  const { kubeletExtraArgs: args } = isWorker ? spec.nodeRegistration : spec.joinNodeRegistration;
  const ofKubelet = files.filter(({ path }) => path.includes('kubelet') || isBelow(path, Object.values(args).flat()));
  // Appended text cannot be taken back. A worker's other files are for programs that Slipway does not know how to restart.
  const isFixed = (file: BootstrapFile): boolean =>
    files.some(({ path, append }) => append && path === file.path) || (isWorker && !ofKubelet.includes(file));
  return {
    ...bootstrap,
    ...Object.fromEntries(
      files.map((file) => [isFixed(file) ? `the file ${file.path}` : file.path, files.filter(({ path }) => path === file.path)]),
    ),
    ...fixedParts('kubelet', args),
    'the machine template': infrastructure,
    skipPhases: join?.skipPhases,
    kubelet: {
      args,
      kubeletConfiguration,
      ofKubelet,
      patches: join?.patches,
      limits: safeguards.nodeLimits,
      serving: safeguards.kubeletServingCertificates,
    },
  };
}

function workerParts(deployment: DesiredMachineDeployment) {
  const { failureDomain, nodeRegistration } = workerSpec(deployment);
  return { failureDomain, 'nodeRegistration.taints': nodeRegistration.taints };
}

function controlPlaneParts(controlPlane: DesiredControlPlane) {
  const { init } = controlPlane;
  const { bootstrap, clusterConfiguration, join, joinNodeRegistration, safeguards = {} } = controlPlaneSpec(controlPlane);
  const {
    apiServer: { certSANs, ...apiServer },
    controllerManager,
    scheduler,
    etcd,
    dns: _dns,
    ...others
  } = clusterConfiguration;
  const { extraArgs, extraEnvs, serverCertSANs, peerCertSANs, ...image } = etcd;
  const { nodeLimits: _limits, privateFiles: _files, networkPolicies: _policies, ...ofApiServer } = safeguards;
  const pod = (name: StaticPod, settings: typeof scheduler, guards?: unknown) => {
    const read = [...settings.extraVolumes.map(({ hostPath }) => hostPath), ...Object.values(settings.extraArgs).flat()];
    const isPatch = (path: string): boolean => path.includes(`/${name}`) && isBelow(path, [init?.patches ?? '', join?.patches ?? '']);
    const files = bootstrap.files.filter(({ path }) => isPatch(path) || isBelow(path, read));
    return { [name]: { settings, guards, files, patches: files.some(({ path }) => isPatch(path)) ? join?.patches : undefined } };
  };
  return {
    ...others,
    ...pod('etcd', { extraArgs, extraEnvs: extraEnvs ?? [], extraVolumes: [] }),
    ...pod('kube-apiserver', apiServer, ofApiServer),
    ...pod('kube-controller-manager', controllerManager, safeguards.noProfiling),
    ...pod('kube-scheduler', scheduler, safeguards.noProfiling),
    ...fixedParts('etcd', extraArgs),
    certSANs,
    "etcd's certSANs": { serverCertSANs, peerCertSANs },
    "etcd's image": image,
    secretsEncryption: safeguards.secretsEncryption,
    'control-plane taint': hasControlPlaneTaint(controlPlane),
    'nodeRegistration.taints': joinNodeRegistration.taints?.filter((taint) => !isControlPlaneTaint(taint)),
  };
}

function isControlPlaneTaint({ key, effect }: { readonly key: string; readonly effect: string }): boolean {
  return key === controlPlaneTaintKey && effect === 'NoSchedule';
}

export function hasControlPlaneTaint({ joinNodeRegistration: { taints } }: DesiredControlPlane): boolean {
  return taints?.some(isControlPlaneTaint) ?? true;
}

function fixedParts(program: keyof typeof fixedArguments, args: ExtraArgs): ExtraArgs {
  const fixed = Object.entries(args).filter(([name]) => fixedArguments[program].test(name));
  return Object.fromEntries(fixed.map(([name, value]) => [`${program} --${name}`, value]));
}

function isBelow(path: string, places: readonly string[]): boolean {
  return places.some((place) => isPath(place) && `${path}/`.startsWith(place.replace(/\/*$/, '/')));
}

/** Returns the parts of the template that the Machine has. Undefined: it was outdated before Slipway kept them. */
export function partsOf(desired: DesiredCluster, machine: Machine): TemplateParts | undefined {
  const owner = findOwner(desired, machine);
  return owner !== undefined && machine.template === templateHash(desired, machine) ? templateParts(owner) : machine.parts;
}

/** Lets a Machine remember the parts of its template, unless `desired` tells them. */
export function withParts({ parts: _former, ...machine }: Machine, parts: TemplateParts | undefined, desired: DesiredCluster): Machine {
  return parts === undefined || machine.template === templateHash(desired, machine) ? machine : { ...machine, parts };
}

/** Returns the Machines as they are stored when the specification changes from `before` to `after`. */
export function rememberParts(machines: readonly Machine[], before: DesiredCluster, after: DesiredCluster): readonly Machine[] {
  if (abilitiesOf(before.controlPlane.infrastructure).upgradesInPlace !== true) return machines;
  return machines.map((machine) => withParts(machine, partsOf(before, machine), after));
}

/** Returns the programs that restart when these parts change. The kubelet restarts with any static Pod, so that it starts no outdated one. */
export function restartedFor(changed: readonly string[]): readonly (StaticPod | 'kubelet')[] {
  const pods = staticPods.filter((name) => changed.includes(name));
  return pods.length > 0 || changed.includes('kubelet') ? [...pods, 'kubelet'] : [];
}

/** Names all that restarts when these parts change. The kubelet ends or restarts the static Pod of a changed file by itself. */
export function describeRestarts(changed: readonly string[]): string {
  return [...restartedFor(changed), ...changed.filter(isStaticPodFile).map((path) => `the static Pod of ${path}`)].join(', ') || 'nothing';
}

export const interruptsApi = (changed: readonly string[]): boolean => changed.includes('etcd') || changed.includes('kube-apiserver');

/** Warns of what a change leaves behind, or takes from those who use it. */
export function warnOfLeftParts({ controlPlane: before }: DesiredCluster, { controlPlane: after }: DesiredCluster): readonly string[] {
  const left = before.bootstrap.files.filter(
    ({ path }) => !goesWithManifest(path) && !after.bootstrap.files.some((file) => file.path === path),
  );
  const names = before.clusterConfiguration.apiServer.certSANs.filter(
    (name) => !after.clusterConfiguration.apiServer.certSANs.includes(name),
  );
  return [
    ...left.map(({ path }) => `${path} leaves the manifest, but stays on control planes that change in place`),
    ...names.map((name) => `kubeconfigs with the server ${name} stop working, because it leaves certSANs`),
    ...warnOfInitOnly(before, after),
  ];
}

/** Warns of a change that users of a single control plane would expect to reach it. */
function warnOfInitOnly(before: DesiredControlPlane, after: DesiredControlPlane): readonly string[] {
  const differs = (field: 'initNodeRegistration' | 'joinNodeRegistration'): boolean =>
    canonicalHash(before[field]) !== canonicalHash(after[field]);
  return differs('initNodeRegistration') && !differs('joinNodeRegistration')
    ? ['a change of initConfiguration.nodeRegistration alone reaches no running Machine: make it in joinConfiguration too']
    : [];
}
