import type { MachineInfrastructure } from './desired-cluster.ts';
import { providerOf, type ProviderName } from './provider-name.ts';

export type ProviderAbilities = {
  /** Kubernetes versions that the provider supports: 'built' (only those for which `slipway setup` built a Machine image) or 'any'. */
  readonly versions: 'built' | 'any';
  /** Whether Slipway can run commands on the Machines. */
  readonly hasShell: boolean;
  /** Whether kubectl can reach the API server. */
  readonly hasApi: boolean;
  /** True if Slipway must install Kubernetes' software on the Machines first. */
  readonly lacksSoftware?: true;
  /** True if the provider may have no spare machine for a replacement. Slipway then upgrades the existing Machines in place. */
  readonly upgradesInPlace?: true;
  /** True if Slipway can update the packages of the Machines' operating system. Undefined: the system comes from an image. */
  readonly takesPatches?: true;
  /** True if a machine that does not answer may run on out of Slipway's reach. Its Pods then move only after a fence. */
  readonly needsFencing?: true;
  /** Milliseconds that a Machine may need to boot, including firmware self-tests. Undefined: it starts within seconds. */
  readonly bootMs?: number;
  /** Command that users run to start stopped Machines, without the Machine names; undefined if the provider has none. */
  readonly startCommand?: string;
};

const abilities: Readonly<Record<ProviderName, ProviderAbilities>> = {
  docker: { versions: 'built', hasShell: true, hasApi: true, startCommand: 'docker start' },
  simulator: { versions: 'any', hasShell: false, hasApi: false, upgradesInPlace: true, takesPatches: true, needsFencing: true },
  ssh: {
    versions: 'built',
    hasShell: true,
    hasApi: true,
    lacksSoftware: true,
    upgradesInPlace: true,
    takesPatches: true,
    needsFencing: true,
    bootMs: 5 * 60_000,
  },
};

export function abilitiesOf(infrastructure: Pick<MachineInfrastructure, 'inMemory' | 'ssh'>): ProviderAbilities {
  return abilities[providerOf(infrastructure)];
}
