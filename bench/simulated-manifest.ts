import { readFileSync } from 'node:fs';
import { parseAllDocuments } from 'yaml';
import { versions } from '../api/versions.mjs';
import type { Size } from './size.ts';

const example = readFileSync(new URL('../examples/in-memory.yaml', import.meta.url), 'utf8');

type Simulated = {
  readonly version?: string;
  /** Simulated seconds that each component of a Machine takes to start. A component that is left out starts at once. */
  readonly startup?: Readonly<Partial<Record<'vm' | 'node' | 'apiServer' | 'etcd', number>>>;
  readonly maxSurge?: string;
};

/** Returns the manifest of a simulated cluster. Without startup times, a benchmark measures only Slipway's own time. */
export function simulatedManifest(name: string, size: Size, how: Simulated = {}): string {
  const { version = versions.kubernetes, startup = {}, maxSurge = 1 } = how;
  const parts = Object.entries(startup).map(([part, seconds]) => [part, { provisioning: { startupDuration: `${seconds}s` } }]);
  return setFields(example.replaceAll('in-memory', name), {
    KubeadmControlPlane: { replicas: size.controlPlanes, version },
    MachineDeployment: {
      replicas: size.workers,
      'template.spec.version': version,
      'rollout.strategy': { type: 'RollingUpdate', rollingUpdate: { maxSurge, maxUnavailable: 0 } },
    },
    DevMachineTemplate: { 'template.spec.backend.inMemory': Object.fromEntries(parts) },
  });
}

/** Overwrites fields in a manifest. `byKind` maps a document's kind to the new values, keyed by their path below `spec`. */
function setFields(manifest: string, byKind: Readonly<Record<string, Readonly<Record<string, unknown>>>>): string {
  const documents = [...parseAllDocuments(manifest)];
  for (const document of documents) {
    for (const [path, value] of Object.entries(byKind[String(document.get('kind'))] ?? {})) {
      document.setIn(['spec', ...path.split('.')], document.createNode(value));
    }
  }
  return documents.map(String).join('---\n');
}
