// @ts-check
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describeLibrary, renderSbom } from '../setup/sbom.mjs';

/**
 * Writes the package's SBOM, and the licences of the libraries that it bundles or depends on.
 * @param {string} root the checkout
 * @param {string} dist
 */
export function listLibraries(root, dist) {
  /** @type {{name: string, version: string, packages: Record<string, {version: string, license?: string, dev?: true}>}} */
  const { name, version, packages } = JSON.parse(readFileSync(join(root, 'package-lock.json'), 'utf8'));
  const used = Object.entries(packages).flatMap(([path, { dev, ...found }]) =>
    path === '' || dev ? [] : { ...found, name: path.replace(/.*node_modules\//, ''), folder: join(root, path) },
  );
  const libraries = [...new Map(used.map((each) => [`${each.name} ${each.version}`, each])).values()];
  const components = libraries.map((each) => ({
    ...describeLibrary(each, 'npm'),
    ...(each.license && { licenses: [{ expression: each.license }] }),
  }));
  writeFileSync(join(dist, 'sbom.cdx.json'), renderSbom({ name, version }, components));
  // npm installs a library for another platform with its own licence, and no bundle has it.
  const texts = libraries
    .filter(({ folder }) => existsSync(folder))
    .map(({ folder, ...each }) => {
      const files = readdirSync(folder, { withFileTypes: true }).filter(
        (file) => file.isFile() && /^(licen[cs]e|copying|notice)/i.test(file.name),
      );
      const heading = `${each.name} ${each.version} (${each.license ?? 'its package names no licence'})`;
      return [heading, ...files.map((file) => readFileSync(join(folder, file.name), 'utf8').trim())].join('\n\n');
    });
  writeFileSync(join(dist, 'THIRD-PARTY-LICENSES.txt'), `${texts.join(`\n\n${'='.repeat(80)}\n`)}\n`);
}
