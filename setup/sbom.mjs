// @ts-check
/** Writes software bills of materials in the format CycloneDX. */
import { readFile } from 'node:fs/promises';
import { originOf, programPath } from './part-sources.mjs';

/**
 * @param {{name: string, version: string}} subject
 * @param {readonly object[]} components
 */
export function renderSbom(subject, components) {
  const metadata = { component: { type: 'application', ...subject } };
  return `${JSON.stringify({ bomFormat: 'CycloneDX', specVersion: '1.6', version: 1, metadata, components }, undefined, 1)}\n`;
}

/**
 * @param {{name: string, version: string}} library
 * @param {string} type its type in a package URL, with a namespace if its name lacks one
 * @param {string} [qualifiers]
 */
export function describeLibrary({ name, version }, type, qualifiers = '') {
  return { type: 'library', name, version, purl: `pkg:${type}/${name.replace('@', '%40')}@${encodeURIComponent(version)}${qualifiers}` };
}

/**
 * Returns a part's record: whether it was downloaded or compiled, and the Go modules that its programs name in their build information.
 * @param {import('./parts.mjs').Part} part
 */
export async function describePart(part) {
  /** @type {Map<string, {name: string, version: string}>} */
  const modules = new Map();
  for (const program of part.programs) {
    const file = await readFile(programPath(part, program));
    const start = file.lastIndexOf('\xff Go buildinf:', 'latin1');
    const text = start < 0 ? '' : file.toString('latin1', start, file.indexOf('\nbuild\t', start));
    modules.set('stdlib', { name: 'stdlib', version: /go(1\.[\d.]+)/.exec(text)?.[1] ?? '' });
    // A line with "=>" has the version that has replaced the one before it.
    for (const [, name = '', wanted = '', used] of text.matchAll(/^(?:mod|dep)\t(\S+)\t(v\S+).*(?:\n=>\t\S+\t(v\S+))?/gm)) {
      modules.set(name, { name, version: used ?? wanted });
    }
  }
  return {
    type: 'application',
    name: part.name,
    version: part.version,
    properties: [{ name: 'slipway:origin', value: await originOf(part) }],
    components: [...modules.values()].map((module) => describeLibrary(module, 'golang')),
  };
}
