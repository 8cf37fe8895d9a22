import { fingerprint } from '../../../activities/pki/fingerprint.ts';
import { authoritiesOf } from '../../../activities/simulator/trusted-keys.ts';
import type { SimulatedCluster, SimulatedMachine } from '../../../simulator/rules/state.ts';
import { members, serving } from './world.ts';

/** Returns the keys that these Machines trust, each as "NAME FINGERPRINT". */
export function keysOf(machines: readonly SimulatedMachine[]): ReadonlySet<string> {
  return new Set(machines.flatMap(({ keys = {} }) => Object.entries(keys).flatMap(([name, all]) => all.map((key) => `${name} ${key}`))));
}

/** Judges that a key is never trusted again once the last control plane has dropped it. */
export class KeyJudge {
  readonly faults: string[] = [];
  readonly #retired = new Set<string>();

  get hasRetired(): boolean {
    return this.#retired.size > 0;
  }

  /** Notes that Slipway has written keys to a Machine. */
  witness(before: SimulatedCluster, after: SimulatedCluster): void {
    for (const machine of after.machines) {
      const had = keysOf(before.machines.filter(({ name }) => name === machine.name));
      this.#forbid(keysOf([machine]).difference(had), `${machine.name} has got`);
    }
    for (const key of keysOf(members(before)).difference(keysOf(members(after)))) this.#retired.add(key);
  }

  /** Judges a cluster in which nothing is left to do. */
  rest(cluster: SimulatedCluster): void {
    this.#forbid(keysOf(serving(cluster)), `${cluster.name} still trusts`);
  }

  readKubeconfig(kubeconfig: string): void {
    this.#forbid(new Set(authoritiesOf(kubeconfig).map((pem) => `ca ${fingerprint(pem)}`)), 'a new kubeconfig trusts');
  }

  #forbid(keys: ReadonlySet<string>, what: string): void {
    for (const key of keys.intersection(this.#retired)) this.faults.push(`rule 8: ${what} the key ${key}, which was rotated out`);
  }
}
