import { expect, test } from 'vitest';
import { previewForReader } from '../../../activities/helm/preview-for-reader.ts';
import { compareDesired } from '../../../api/compare/compare-desired.ts';
import type { DesiredCluster } from '../../../api/desired-cluster.ts';
import { mapSecrets } from '../../../api/secrets/map-secrets.ts';
import { sealText } from '../../../api/secrets/sealed-text.ts';
import { desired } from '../../unit/domain/support/clusters.ts';
import { openTestStore } from '../store/open-store.ts';

function manifest(command: string, token: string): DesiredCluster {
  const { controlPlane, ...cluster } = desired();
  const files = [{ path: '/etc/token', owner: 'root:root', permissions: '0600', append: false, content: { plain: token } }];
  const resources = [{ kind: 'Secret', name: 'own', content: { plain: token }, objects: [] }] as const;
  return {
    ...cluster,
    controlPlane: { ...controlPlane, bootstrap: { ...controlPlane.bootstrap, files, preKubeadmCommands: [{ plain: command }] } },
    resourceSets: [{ name: 'own', strategy: 'Reconcile', resources }],
  };
}

const convert = (cluster: DesiredCluster, to: (text: string) => { ref: string } | { sealed: string }) =>
  mapSecrets(cluster, (value) => to('plain' in value ? value.plain : ''));

async function openPreview() {
  const deps = await openTestStore();
  const stored = convert(manifest('sync', 'hunter2'), (text) => ({ ref: deps.secrets.referenceTo('uid', text) }));
  const preview = (given: DesiredCluster) =>
    previewForReader(
      deps,
      convert(given, (text) => ({ sealed: sealText(deps.box.publicKey, text, 'manifest') })),
      { uid: 'uid', stored },
    );
  return { stored, preview };
}

test("a reader's plan shows a changed command", async () => {
  const { stored, preview } = await openPreview();
  expect(preview(manifest('sync', 'hunter2'))).toEqual(stored);
  expect(compareDesired(stored, preview(manifest('reboot', 'hunter2')))).toMatchObject([{ effect: 'rollout' }]);
});

test("a reader's plan confirms no guess of a secret, in its own field or in another", async () => {
  const { preview } = await openPreview();
  expect(preview(manifest('sync', 'wrong'))).toEqual(preview(manifest('sync', 'hunter2')));
  expect(preview(manifest('wrong', 'x'))).toEqual(preview(manifest('hunter2', 'x')));
});
