import { defined } from '../../api/defined.ts';
import { listUnwritten, writeManifest } from '../../api/generate/write-cluster.ts';
import { fieldOfSecret, writeStoredReference } from '../../api/read/fill-references.ts';
import { collectSecrets } from '../../api/secrets/map-secrets.ts';
import type { SecretValue } from '../../api/secrets/secret-value.ts';
import { fetchStoredSecrets } from '../../client/read/stored-secrets.ts';
import { runWorkflow } from '../../client/temporal/run-workflow.ts';
import { clusterWorkflowId } from '../../workflows/contracts/messages.ts';
import { writeDocument, writeWarning } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';

export type ManifestFlags = { readonly revision?: number; readonly showSecrets?: true };

/** Prints a stored cluster as a manifest. Secrets, commands and files are references to the store, unless the user asks for them. */
export async function getManifest(name: string, { revision, showSecrets }: ManifestFlags): Promise<void> {
  const idOf = (value: SecretValue): string => ('ref' in value ? value.ref.replace(/^[^/]*/, name) : '');
  const { desired, texts, ...found } = await withTemporal(async (session) => {
    const input = { name, ...defined({ revision }) };
    const read = await runWorkflow(session, { type: 'readSpecification', idPrefix: `${clusterWorkflowId(name)}/manifest`, input });
    const secrets = collectSecrets(read.desired).filter(({ path }) => !/\.(archive|templateObjects)$/.test(path));
    return {
      ...read,
      texts:
        showSecrets &&
        (await fetchStoredSecrets(
          session,
          secrets.map(({ value }) => idOf(value)),
        )),
    };
  });
  const manifest = writeManifest(desired, (value, field) => {
    const text = texts?.get(idOf(value));
    return text === undefined ? writeStoredReference(idOf(value), field) : fieldOfSecret(text, field);
  });
  const pools = desired.controlPlane.infrastructure.ssh === undefined ? '' : ' Its hosts and pools stay as the inventory has them.';
  writeDocument(`# Cluster ${name}, revision ${found.revision}.${pools}\n${manifest.trimEnd()}`);
  for (const part of listUnwritten(desired)) writeWarning(`the manifest lacks ${part}; add that before you apply it`);
}
