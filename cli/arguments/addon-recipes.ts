import { readdirSync, readFileSync } from 'node:fs';

/** Each file is a recipe: manifests for one add-on, with the placeholders ${CLUSTER_NAME} and ${NAMESPACE}. */
const RECIPES = new URL('../../examples/addons/', import.meta.url);

export function listRecipes(): readonly string[] {
  return readdirSync(RECIPES)
    .filter((file) => file.endsWith('.yaml'))
    .map((file) => file.slice(0, -'.yaml'.length))
    .toSorted();
}

/** Returns a recipe for a cluster. Without a namespace, it omits the lines that set one. */
export function readRecipe(name: string, { cluster, namespace }: { readonly cluster: string; readonly namespace?: string }): string {
  const text = readFileSync(new URL(`${name}.yaml`, RECIPES), 'utf8').replaceAll('${CLUSTER_NAME}', cluster);
  return namespace === undefined ? text.replaceAll(/^.*\$\{NAMESPACE\}.*\r?\n/gm, '') : text.replaceAll('${NAMESPACE}', namespace);
}
