import type { ListProblem, Written } from './listed-host.ts';

/** Ansible variables by their names in lower case. */
export type Variables = Readonly<Record<string, Written>>;

/** A statement of an Ansible inventory, independent of its format (INI or YAML). */
export type AnsibleStatement =
  | { readonly kind: 'host'; readonly group: string; readonly pattern: string; readonly variables: Variables; readonly line: number }
  | { readonly kind: 'child'; readonly group: string; readonly child: string; readonly line: number }
  | { readonly kind: 'variables'; readonly group: string; readonly variables: Variables }
  /** Declares an Ansible group, which may have no hosts. */
  | { readonly kind: 'group'; readonly group: string };

export type AnsibleText = { readonly statements: readonly AnsibleStatement[]; readonly problems: readonly ListProblem[] };
