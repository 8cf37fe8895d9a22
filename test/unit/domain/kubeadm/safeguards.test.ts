import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import type { ExtraArgs } from '../../../../api/desired-cluster.ts';
import type { KubeletSettings } from '../../../../api/kubelet-settings.ts';
import { settleSafeguards } from '../../../../domain/commands/settle-safeguards.ts';
import { guardApiServer } from '../../../../domain/kubeadm/api-server-safeguards.ts';
import { renderEncryptionConfig, writingKey } from '../../../../domain/kubeadm/encryption-config.ts';
import { dropInArgs, kubeletSettings, renderDropIn } from '../../../../domain/kubeadm/kubelet-drop-in.ts';
import { desired } from '../support/clusters.ts';

const { controlPlane } = settleSafeguards(desired());

const onHost = (kubeletConfiguration: KubeletSettings = {}) => ({
  ...controlPlane,
  infrastructure: { extraMounts: [], ssh: {} },
  bootstrap: { ...controlPlane.bootstrap, kubeletConfiguration },
});

describe("the kubelet's settings", () => {
  const size = { cpu: 2000, memory: 4 * 2 ** 30 };

  test.for([
    [1, 1, { cpu: '60m', memory: '256Mi' }, '200Mi'],
    [2, 4, { cpu: '70m', memory: '1024Mi' }, '205Mi'],
    [16, 64, { cpu: '110m', memory: '1465Mi' }, '1024Mi'],
  ] as const)('on a host with %i cores and %i GiB, kubeReserved is %j', ([cores, gibibytes, kubeReserved, soft]) => {
    expect(kubeletSettings(onHost(), { cpu: cores * 1000, memory: gibibytes * 2 ** 30 })).toMatchObject({
      kubeReserved,
      evictionSoft: { 'memory.available': soft },
      evictionSoftGracePeriod: { 'memory.available': '1m30s' },
    });
  });

  test('a Machine that is a container reserves no resources, and its Pods are not evicted for disk pressure', () => {
    expect(kubeletSettings(controlPlane, size)).toEqual({ podPidsLimit: 4096, evictionHard: { 'memory.available': '100Mi' } });
  });

  test("kubeReserved and evictionHard from the manifest override Slipway's defaults key by key", () => {
    expect(kubeletSettings(onHost({ kubeReserved: { cpu: '1' }, evictionHard: { 'memory.available': '1Gi' } }), size)).toMatchObject({
      kubeReserved: { cpu: '1', memory: '1024Mi' },
      evictionHard: { 'memory.available': '1Gi', 'nodefs.available': '10%' },
    });
  });

  test('a cluster whose specification has no safeguards gets neither a kubelet drop-in nor extra API server settings', () => {
    const { controlPlane: older } = desired();
    expect(renderDropIn(older, { registration: older.joinNodeRegistration, size })).toEqual([]);
    expect(guardApiServer(older)).toEqual({ files: [], extraArgs: {}, extraVolumes: [] });
  });

  test("without safeguards, the kubelet still reads a drop-in from the manifest's files", () => {
    const { controlPlane: older } = desired();
    const argsWith = (path: string) => {
      const files = [{ path, owner: 'root:root', permissions: '0644', content: { ref: 'secret-1' }, append: false }];
      return dropInArgs({ ...older, bootstrap: { ...older.bootstrap, files } }, older.joinNodeRegistration);
    };
    expect(argsWith('/etc/kubernetes/kubelet.conf.d/50-own.conf')).toEqual({ 'config-dir': '/etc/kubernetes/kubelet.conf.d' });
    expect(argsWith('/etc/kubernetes/cloud.conf')).toEqual({});
  });
});

describe("API server arguments from the user's manifest", () => {
  const { clusterConfiguration: configuration } = controlPlane;
  const guarded = (extraArgs: ExtraArgs) =>
    guardApiServer({ ...controlPlane, clusterConfiguration: { ...configuration, apiServer: { ...configuration.apiServer, extraArgs } } });

  test("the manifest's API server arguments replace Slipway's audit log and admission configuration", () => {
    const { files, extraVolumes, extraArgs } = guarded({
      'audit-log-path': '-',
      'audit-policy-file': '/policy.yaml',
      'admission-control-config-file': '/own.yaml',
    });
    expect([files, extraVolumes, extraArgs['audit-log-maxage']]).toEqual([[], [], undefined]);
  });

  test.for(['audit-log-path', 'audit-webhook-config-file'])("an own %s without a policy gets Slipway's audit policy", (flag) => {
    const { files, extraVolumes, extraArgs } = guarded({ [flag]: '/own', 'admission-control-config-file': '/own.yaml' });
    expect(extraArgs).toMatchObject({ [flag]: '/own', 'audit-policy-file': '/etc/kubernetes/slipway/audit-policy.yaml' });
    expect(files.map(({ path }) => path)).toEqual([extraArgs['audit-policy-file']]);
    expect(extraVolumes.map(({ mountPath }) => mountPath)).toContain('/etc/kubernetes/slipway');
  });

  test("API server arguments that enable or disable admission plugins are merged with Slipway's default plugins", () => {
    expect(guarded({}).extraArgs['enable-admission-plugins']).toBe('NodeRestriction,PodNodeSelector,PodTolerationRestriction');
    const { extraArgs } = guarded({ 'enable-admission-plugins': 'AlwaysPullImages', 'disable-admission-plugins': 'PodNodeSelector' });
    expect(extraArgs['enable-admission-plugins']).toBe('AlwaysPullImages,PodTolerationRestriction');
  });
});

test("the API server's EncryptionConfiguration encrypts with the chosen key and decrypts with all keys", () => {
  const keys = { 1: 'one', 2: 'two' };
  const [one, two] = [
    { name: 'key-1', secret: 'one' },
    { name: 'key-2', secret: 'two' },
  ];
  const providers = (writing: number): unknown => parse(renderEncryptionConfig(keys, writing));
  expect(providers(2)).toMatchObject({ resources: [{ providers: [{ secretbox: { keys: [two, one] } }, { identity: {} }] }] });
  expect(providers(0)).toMatchObject({ resources: [{ providers: [{ identity: {} }, { secretbox: { keys: [one, two] } }] }] });
  expect([0, 1, 2].map((writing) => writingKey(renderEncryptionConfig(keys, writing)))).toEqual([0, 1, 2]);
});
