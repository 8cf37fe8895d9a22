import type { AnsibleStatement, Variables } from './ansible-statement.ts';
import type { ListProblem } from './listed-host.ts';

export type AnsibleGroup = {
  readonly name: string;
  readonly variables: Variables;
  /** Names of this group and of all groups inside it. */
  readonly members: ReadonlySet<string>;
};

/** Name of Ansible's group that contains every host. */
export const everybody = 'all';

/**
 * Sorts groups by the precedence of their variables. Later groups override earlier ones: deeper groups come later, and
 * groups of equal depth are sorted by name.
 */
export function arrangeGroups(statements: readonly AnsibleStatement[]): readonly AnsibleGroup[] {
  const names = [...new Set([everybody, ...statements.map(({ group }) => group)])];
  const holdings = statements.flatMap((each) => (each.kind === 'child' && each.group !== everybody ? [each] : []));
  const above = new Map(names.map((name) => [name, new Set<string>()]));
  const depths = new Map(names.map((name) => [name, name === everybody ? 0 : 1]));
  // Each pass handles one more level of nested groups. The number of passes is limited, because groups may contain each other.
  for (let [pass, changed] = [0, true]; changed && pass < names.length; pass += 1) {
    changed = false;
    for (const { group, child } of holdings) {
      const depth = (depths.get(group) ?? 1) + 1;
      if (depth <= (depths.get(child) ?? 1)) continue;
      depths.set(child, depth);
      changed = true;
    }
    for (const { group, child } of holdings) for (const each of [group, ...(above.get(group) ?? [])]) above.get(child)?.add(each);
  }
  return names
    .toSorted((a, b) => (depths.get(a) ?? 1) - (depths.get(b) ?? 1) || (a < b ? -1 : 1))
    .map((name) => ({
      name,
      variables: Object.assign({}, ...statements.map((each) => (each.kind === 'variables' && each.group === name ? each.variables : {}))),
      members: new Set(names.filter((each) => each === name || name === everybody || above.get(each)?.has(name) === true)),
    }));
}

export function* findUnknownChildren(statements: readonly AnsibleStatement[]): Iterable<ListProblem> {
  const known = new Set(statements.flatMap(({ kind, group }) => (kind === 'group' ? [group] : [])));
  for (const { child, line } of statements.filter((each) => each.kind === 'child')) {
    if (known.has(child)) continue;
    yield { line, message: `there is no group ${child}`, expected: `write [${child}] above its hosts, or leave it out` };
  }
}
