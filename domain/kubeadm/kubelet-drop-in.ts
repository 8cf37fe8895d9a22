import type { DesiredMachineDeployment, ExtraArgs, NodeRegistration } from '../../api/desired-cluster.ts';
import { withoutEmpty } from '../../api/generate/without-empty.ts';
import type { KubeletSettings } from '../../api/kubelet-settings.ts';
import { isKubeletPatch } from '../../api/safeguards.ts';
import { renderDocuments } from './render-documents.ts';

type Owner = Pick<DesiredMachineDeployment, 'safeguards' | 'bootstrap' | 'infrastructure'>;

/** Size of a host: cpu in thousandths of a core, memory in bytes. */
export type HostSize = { readonly cpu: number; readonly memory: number };

const mebibyte = 2 ** 20;
const gibibyte = 2 ** 30;

/** Brackets for reserving cpu or memory, as on GKE: for example 6 % of the first core, then 1 % of the second. */
type Tiers = readonly (readonly [amount: number, share: number])[];
const cpuTiers: Tiers = [
  [1000, 0.06],
  [1000, 0.01],
  [2000, 0.005],
  [Number.POSITIVE_INFINITY, 0.0025],
];
const memoryTiers: Tiers = [
  [4 * gibibyte, 0.25],
  [4 * gibibyte, 0.2],
  [8 * gibibyte, 0.1],
  [112 * gibibyte, 0.06],
  [Number.POSITIVE_INFINITY, 0.02],
];

function shareOf(total: number, [tier, ...rest]: Tiers): number {
  return tier === undefined || total <= 0 ? 0 : Math.min(total, tier[0]) * tier[1] + shareOf(total - tier[0], rest);
}

/** The kubelet's default hard eviction thresholds. They are repeated here, because setting one threshold turns the other defaults off. */
const usualOnHosts = {
  'memory.available': '100Mi',
  'nodefs.available': '10%',
  'nodefs.inodesFree': '5%',
  'imagefs.available': '15%',
  'imagefs.inodesFree': '5%',
};

/**
 * Returns the kubelet's reservations for a host of this size. Reserves memory as GKE does, capped at what EKS reserves for `maxPods`. Soft
 * eviction begins when less than 5 % of the memory is free (at least 200 MiB, at most 1 GiB).
 */
function limitsBySize({ cpu, memory }: HostSize, maxPods = 110): KubeletSettings {
  const reserved = Math.min(shareOf(memory, memoryTiers) / mebibyte, 255 + 11 * maxPods);
  const soft = Math.min(Math.max((0.05 * memory) / mebibyte, 200), 1024);
  return {
    kubeReserved: { cpu: `${Math.round(shareOf(cpu, cpuTiers))}m`, memory: `${Math.round(reserved)}Mi` },
    evictionSoft: { 'memory.available': `${Math.round(soft)}Mi` },
  };
}

/**
 * True if Slipway sets the kubelet limits of the safeguard nodeLimits. False if the manifest has a kubeadm patch for the kubelet, because
 * Slipway's drop-in file would override that patch.
 */
function hasLimits({ safeguards, bootstrap }: Owner): boolean {
  return safeguards?.nodeLimits === true && !bootstrap.files.some(isKubeletPatch);
}

/** True if the kubelet's settings depend on its Machine's cpu and memory. False for containers, which see those of the Docker host. */
export function dependsOnSize(owner: Owner): boolean {
  return hasLimits(owner) && owner.infrastructure.ssh !== undefined;
}

/**
 * Returns the kubelet settings of a control plane or MachineDeployment: the limits of the safeguard nodeLimits, overridden by the manifest.
 */
export function kubeletSettings(owner: Owner, size?: HostSize): KubeletSettings {
  const own = owner.bootstrap.kubeletConfiguration ?? {};
  const limits: KubeletSettings = {
    ...(hasLimits(owner) && { podPidsLimit: 4096, evictionHard: { 'memory.available': usualOnHosts['memory.available'] } }),
    ...(size !== undefined && dependsOnSize(owner) && limitsBySize(size, own.maxPods)),
  };
  const hard = { ...limits.evictionHard, ...own.evictionHard };
  const evictionSoft = { ...limits.evictionSoft, ...own.evictionSoft };
  const gracePeriods = Object.keys(evictionSoft).map((signal) => [signal, own.evictionSoftGracePeriod?.[signal] ?? '1m30s'] as const);
  return withoutEmpty({
    ...limits,
    ...own,
    kubeReserved: { ...limits.kubeReserved, ...own.kubeReserved },
    evictionHard: owner.infrastructure.ssh === undefined || Object.keys(hard).length === 0 ? hard : { ...usualOnHosts, ...hard },
    evictionSoft,
    evictionSoftGracePeriod: Object.fromEntries(gracePeriods),
  });
}

function settingsToWrite(owner: Owner, size?: HostSize): object {
  return { ...kubeletSettings(owner, size), ...(owner.safeguards?.kubeletServingCertificates === true && { serverTLSBootstrap: true }) };
}

function folderOf({ kubeletExtraArgs }: NodeRegistration): string {
  return [kubeletExtraArgs['config-dir'] ?? []].flat().at(-1) ?? '/etc/kubernetes/kubelet.conf.d';
}

export const dropInPath = (registration: NodeRegistration): string => `${folderOf(registration)}/00-slipway.conf`;

/** Returns the flag with which the kubelet finds its drop-ins, if Slipway or the manifest writes one. */
export function dropInArgs(owner: Owner, registration: NodeRegistration): ExtraArgs {
  const folder = folderOf(registration);
  const hasDropIn =
    Object.keys(settingsToWrite(owner)).length > 0 || owner.bootstrap.files.some(({ path }) => path.startsWith(`${folder}/`));
  return hasDropIn ? { 'config-dir': folder } : {};
}

/**
 * Returns the drop-in file with one Machine's kubelet settings, if any. kubeadm's file cannot hold them, because it is the same on all
 * Nodes and upgrades overwrite it. The drop-in's name sorts first, so that drop-ins from the manifest override it.
 */
export function renderDropIn(
  owner: Owner,
  { registration, size }: { readonly registration: NodeRegistration; readonly size: HostSize | undefined },
): readonly { readonly path: string; readonly content: string }[] {
  const settings = settingsToWrite(owner, size);
  if (Object.keys(settings).length === 0) return [];
  const content = renderDocuments([{ apiVersion: 'kubelet.config.k8s.io/v1beta1', kind: 'KubeletConfiguration', ...settings }]);
  return [{ path: dropInPath(registration), content }];
}
