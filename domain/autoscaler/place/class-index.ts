import { selects } from '../../../api/label-selector.ts';
import type { LabelSelector } from '../../../api/label-selector.ts';
import type { Labels, PodClass, PodSelector } from '../pod-class.ts';

/**
 * Finds the Pod classes that a selector matches. Looks them up by label instead of testing each, because there can be
 * thousands of classes and selectors.
 */
export class ClassIndex {
  readonly #classes: readonly PodClass[];
  readonly #namespaces: Readonly<Record<string, Labels>>;
  readonly #byNamespace = new Map<string, number[]>();
  readonly #byLabel = new Map<string, number[]>();
  readonly #known = new Map<string, ReadonlySet<number>>();

  constructor(classes: readonly PodClass[], namespaces: Readonly<Record<string, Labels>>) {
    this.#classes = classes;
    this.#namespaces = namespaces;
    for (const [index, { namespace, labels }] of classes.entries()) {
      push(this.#byNamespace, namespace, index);
      for (const key in labels) push(this.#byLabel, labelKey(namespace, key, labels[key] ?? ''), index);
    }
  }

  find({ labels, namespaces, namespaceLabels }: PodSelector): ReadonlySet<number> {
    if (labels === undefined) return new Set();
    const key = JSON.stringify([labels, namespaces, namespaceLabels]);
    const known = this.#known.get(key);
    if (known !== undefined) return known;
    const matching =
      namespaceLabels === undefined
        ? []
        : [...this.#byNamespace.keys()].filter((name) => selects(namespaceLabels, this.#namespaces[name] ?? {}));
    const found = new Set([...new Set([...namespaces, ...matching])].flatMap((namespace) => this.#within(namespace, labels)));
    this.#known.set(key, found);
    return found;
  }

  #within(namespace: string, selector: LabelSelector): readonly number[] {
    const [first] = Object.entries(selector.matchLabels ?? {});
    const candidates = first === undefined ? this.#byNamespace.get(namespace) : this.#byLabel.get(labelKey(namespace, ...first));
    return (candidates ?? []).filter((index) => selects(selector, this.#classes[index]?.labels ?? {}));
  }
}

function labelKey(namespace: string, key: string, value: string): string {
  return `${namespace}\n${key}\n${value}`;
}

function push(lists: Map<string, number[]>, key: string, index: number): void {
  const list = lists.get(key);
  if (list === undefined) lists.set(key, [index]);
  else list.push(index);
}
