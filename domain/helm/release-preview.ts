import { describeHolder, type DataHolder } from './release-data.ts';

/** What a plan's change of a Helm release does besides running helm. Empty lists are left out. */
export type ReleasePreview = {
  /** As "namespace/name". */
  readonly release: string;
  /** Objects with data that the release gives up. They stay in the cluster, unless the user agrees to lose them. */
  readonly data?: readonly DataHolder[];
  /** Names of the CustomResourceDefinitions from the chart's folders `crds`. */
  readonly createdDefinitions?: readonly string[];
  readonly updatedDefinitions?: readonly string[];
  readonly warnings?: readonly string[];
};

/** Names every object, because --allow-data-loss gives up those that the user has seen. */
export function describeReleaseData({ release, data = [] }: ReleasePreview, isAgreed: boolean): readonly string[] {
  return data.map((holder) => `Helm release ${release} ${isAgreed ? 'deletes' : 'leaves behind'} ${describeHolder(holder)}`);
}

export function describeReleaseWarnings({ release, warnings = [] }: ReleasePreview): readonly string[] {
  return warnings.map((warning) => `Helm release ${release}: ${warning}`);
}

export function describeDefinitions({ release, createdDefinitions, updatedDefinitions }: ReleasePreview): readonly string[] {
  return Object.entries({ creates: createdDefinitions, updates: updatedDefinitions }).flatMap(([verb, names]) =>
    names === undefined ? [] : `Helm release ${release} ${verb} the ${names.length === 1 ? 'CRD' : 'CRDs'} ${names.join(', ')}`,
  );
}
