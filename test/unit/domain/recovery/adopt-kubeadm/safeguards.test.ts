import { expect, test } from 'vitest';
import { readKubeadmHost } from '../../../../../activities/hosts/read-kubeadm-host.ts';
import { defined } from '../../../../../api/defined.ts';
import { SAFEGUARD_NAMES } from '../../../../../api/safeguards.ts';
import { settleSafeguards } from '../../../../../domain/commands/settle-safeguards.ts';
import { guardApiServer } from '../../../../../domain/kubeadm/api-server-safeguards.ts';
import { renderEncryptionConfig } from '../../../../../domain/kubeadm/encryption-config.ts';
import { extraArgs } from '../../../../../domain/kubeadm/extra-args.ts';
import { encryptionConfigPath } from '../../../../../domain/kubeadm/paths.ts';
import { decideAdoption } from '../../../../../domain/recovery/adopt-kubeadm/decide-adoption.ts';
import { wholeCluster } from '../../rollout/support/rolling.ts';
import { sampleHost, withSettings } from './sample-cluster.ts';

const guarded = guardApiServer(settleSafeguards(wholeCluster().desired).controlPlane);
const files = [...guarded.files, { path: encryptionConfigPath, content: renderEncryptionConfig({ 1: 'b2xk', 2: 'bmV3' }, 2) }];
const note = `released=${SAFEGUARD_NAMES.join(' ')}`;

/** Adopts a cluster whose API server has all safeguards. `edit` is appended to each of their files. */
function adopt(line: string, edit = '') {
  const lines = ['control-plane=yes', line, ...files.map(({ path, content }) => `file=${path} ${btoa(content + edit)}`), 'end=yes'];
  const host = sampleHost(1, defined({ controlPlane: readKubeadmHost(lines.join('\n'))?.seen.controlPlane }));
  const facts = withSettings({ apiServer: { extraArgs: extraArgs(guarded.extraArgs), extraVolumes: guarded.extraVolumes } });
  const { described, differences } = decideAdoption({ ...facts, hosts: [host] }, { name: 'lab', versions: ['v1.34.4'] });
  if (described === undefined) throw new Error('the cluster cannot be described');
  return { ...described.desired, differences: differences.map(({ message }) => message) };
}

test('a released cluster is adopted with its safeguards, which give a new control plane the same arguments and files', () => {
  const { controlPlane, differences } = adopt(note);
  expect([guardApiServer(controlPlane), controlPlane.secretsKey, differences]).toEqual([guarded, 2, []]);
});

test.for([
  ['the owner has changed', note, '# mine\n'],
  ['are not from Slipway', '', ''],
] as const)('files that %s become no safeguards, and are named as missing on a new control plane', ([, line, edit]) => {
  const { controlPlane, differences } = adopt(line, edit);
  expect([guardApiServer(controlPlane).files, controlPlane.secretsKey]).toEqual([[], undefined]);
  for (const { path } of files) expect(differences.join()).toContain(path);
});
