import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { isMap, parseAllDocuments, type Document } from 'yaml';
import { generateManifest } from '../../../api/generate/manifest.ts';
import { versions } from '../../../api/versions.mjs';
import type { Installation } from './installation.ts';

export type ManifestRequest = {
  readonly cluster: string;
  readonly controlPlanes?: number;
  readonly workers?: number;
  /** Fields to set in the manifest, by kind and by path below `spec`. */
  readonly spec?: Readonly<Record<string, Readonly<Record<string, unknown>>>>;
  /** Annotations to set in the manifest, by kind of object. */
  readonly annotations?: Readonly<Record<string, Readonly<Record<string, string>>>>;
};

/**
 * Writes a v1beta1 manifest, as `slipway generate cluster` prints it, to the installation's home. The test can override fields by their
 * dotted paths below `spec`.
 */
export async function writeManifest(installation: Installation, request: ManifestRequest): Promise<string> {
  const { cluster, controlPlanes = 1, workers = 1, spec = {}, annotations = {} } = request;
  const counts = { controlPlaneMachineCount: controlPlanes, workerMachineCount: workers };
  const documents = parseAllDocuments(
    generateManifest({ name: cluster, kubernetesVersion: versions.kubernetes, apiVersion: 'v1beta1', ...counts }),
  );
  if (!Array.isArray(documents)) throw new Error('nothing was generated');
  const ofKind = (kind: string): readonly Document[] => {
    const chosen = documents.filter((document: Document) => isMap(document.contents) && document.get('kind') === kind);
    if (chosen.length === 0) throw new Error(`the generated manifest has no ${kind}`);
    return chosen;
  };
  for (const [kind, fields] of Object.entries(spec)) {
    for (const document of ofKind(kind)) {
      for (const [path, value] of Object.entries(fields)) document.setIn(['spec', ...path.split('.')], document.createNode(value));
    }
  }
  for (const [kind, texts] of Object.entries(annotations)) {
    for (const document of ofKind(kind)) document.setIn(['metadata', 'annotations'], document.createNode(texts));
  }
  const file = join(installation.home.root, `${cluster}.yaml`);
  await writeFile(file, documents.map(String).join('---\n'));
  return file;
}

export function ofVersion(version: string) {
  return { KubeadmControlPlane: { version }, MachineDeployment: { 'template.spec.version': version } };
}
