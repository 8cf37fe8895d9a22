import { printManifestSchema } from '../../api/generate/manifest-schema.ts';
import { printProvisionerSchema } from '../../api/provisioner-protocol.ts';
import { printCommands } from './commands.ts';
import { printEnvironment } from './environment.ts';
import { printFields } from './fields.ts';
import { printReleases, withCurrentReleases } from './releases.ts';

/** Maps each path below docs/ that `npm run docs` writes to the function that returns the file's text. */
export const references: Readonly<Record<string, () => string | Promise<string>>> = {
  'reference/commands.md': printCommands,
  'reference/environment.md': printEnvironment,
  'reference/fields.md': printFields,
  'reference/kubernetes.md': printReleases,
  'manifest.schema.json': printManifestSchema,
  'provisioner.schema.json': printProvisionerSchema,
  ...withCurrentReleases,
};
