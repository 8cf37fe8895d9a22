import { createHash } from 'node:crypto';
import { existsSync, readFileSync } from 'node:fs';
import { dirname, join, relative, sep } from 'node:path';
import { SetupError } from '../../client/errors.ts';
import { productRoot } from '../../client/local/own-program.ts';
import { readJsonFields } from '../../client/local/read-files.ts';
import { isCheckout } from '../../config/checkout.mjs';
import { runProgram } from '../../config/run-program.mjs';
import { commandsBundle, readBundle, workerBundle, workflowsBundle } from '../../packaging/kept-bundle.mjs';
import { listFiles } from './transfer.ts';

const sources =
  'activities api cli client config domain examples node-image packaging provisioners setup simulator stored workers workflows';

/**
 * Finds this program's files and libraries, in a checkout or an installed package. All paths are relative to `base`, and `id` changes with
 * their content. Optional libraries stay behind, because they are for this computer's platform, and the worker runs without them.
 */
export function findOwnPackage() {
  const root = isCheckout ? productRoot : dirname(productRoot);
  const libraries = new Set<string>();
  const addLibraries = (of: string): void => {
    const { dependencies = {}, peerDependencies = {}, peerDependenciesMeta = {} } = readJsonFields(join(of, 'package.json'));
    const peers = Object.keys(Object(peerDependencies)).filter((name) => Object(peerDependenciesMeta)[name]?.optional !== true);
    for (const name of [...Object.keys(Object(dependencies)), ...peers]) {
      const found = findLibrary(of, name);
      if (found !== undefined && libraries.size < libraries.add(found).size) addLibraries(found);
    }
  };
  addLibraries(root);
  let base = root;
  while (![...libraries].every((folder) => join(folder, sep).startsWith(join(base, sep)))) base = dirname(base);
  const inBase = (...path: readonly string[]): string => relative(base, join(...path));
  const own = [
    ...listFiles(
      base,
      [...(isCheckout ? sources.split(' ') : ['dist']), 'package.json'].map((name) => inBase(root, name)),
    ).keys(),
  ];
  const [id, ofLibraries] = [createHash('sha256').update(process.version), [...libraries].map((folder) => inBase(folder))];
  for (const path of [...own.toSorted(), ...ofLibraries.map((folder) => join(folder, 'package.json'))]) {
    id.update(path).update(readFileSync(join(base, path)));
  }
  const bundles = [commandsBundle, workerBundle].filter((file) => readBundle(root, file)).map((file) => inBase(root, dirname(file)));
  return {
    base,
    id: id.digest('hex').slice(0, 16),
    product: inBase(productRoot),
    list: (platform: string) => [
      ...own,
      ...[...listFiles(base, [...ofLibraries, ...bundles]).keys()].filter((path) => isUsed(path, platform)),
    ],
  };
}

function findLibrary(from: string, name: string): string | undefined {
  const folder = join(from, 'node_modules', name);
  if (existsSync(join(folder, 'package.json'))) return folder;
  return dirname(from) === from ? undefined : findLibrary(dirname(from), name);
}

/** Temporal's library has its native code for every platform, and its sources. */
function isUsed(path: string, platform: string): boolean {
  const [, native] = /@temporalio\/core-bridge\/releases\/([^/]+)\//.exec(path) ?? [];
  if (native !== undefined) return native === `${platform === 'linux-arm64' ? 'aarch64' : 'x86_64'}-unknown-linux-gnu`;
  return !/\.(map|d\.[cm]?ts|node)$|@temporalio\/core-bridge\/sdk-core\//.test(path);
}

/** Returns the workflows' bundle of a checkout, because the host lacks the native bundler. A package has that file already. */
export async function bundleWorkflows(): Promise<string | undefined> {
  if (!isCheckout) return undefined;
  const kept = readBundle(productRoot, workflowsBundle)?.code;
  if (kept !== undefined) return kept;
  const words = [join(productRoot, 'packaging', 'workflow-code.mjs'), join(productRoot, 'workflows', 'all.ts')];
  const { stdout, stderr, problem } = await runProgram(process.execPath, words);
  if (problem !== undefined) throw new SetupError({ what: `the workflows' bundler ${problem}`, evidence: stderr, next: ['npm ci'] });
  return stdout.toString();
}
