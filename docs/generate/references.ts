import { printManifestSchema } from '../../api/generate/manifest-schema.ts';
import { printProvisionerSchema } from '../../api/provisioner-protocol.ts';
import { printCommands } from './commands.ts';
import { printEnvironment } from './environment.ts';
import { printFields } from './fields.ts';
import { printReleases, withCurrentReleases } from './releases.ts';

/** Generated files, and files that name Kubernetes releases, by their path below docs/. */
export const references: Readonly<Record<string, () => string | Promise<string>>> = {
  'reference/commands.md': printCommands,
  'reference/environment.md': printEnvironment,
  'reference/fields.md': printFields,
  'reference/kubernetes.md': printReleases,
  'manifest.schema.json': printManifestSchema,
  'provisioner.schema.json': printProvisionerSchema,
  ...withCurrentReleases,
};
