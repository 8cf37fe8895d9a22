import { execFileSync } from 'node:child_process';
import { describe, expect, test } from 'vitest';
import { parse } from 'yaml';
import { readKubeadmHost } from '../../../activities/hosts/read-kubeadm-host.ts';
import { knownReleases } from '../../../api/kubernetes-releases.mjs';
import { nodeImage } from '../../../api/versions.mjs';
import { lookForKubeadmScript } from '../../../domain/hosts/kubeadm-look-scripts.ts';
import { renderDocuments } from '../../../domain/kubeadm/render-documents.ts';
import { containerdSettings } from '../../../domain/recovery/adopt-kubeadm/containerd-settings.ts';
import { withPodSettings } from '../../../domain/recovery/adopt-kubeadm/kubeadm-settings.ts';
import { kubeletSettings } from '../../../domain/recovery/adopt-kubeadm/kubelet-settings.ts';
import { ofKind } from '../../../domain/recovery/adopt-kubeadm/settings.ts';
import { adoptedPatches, staticPodSettings } from '../../../domain/recovery/adopt-kubeadm/static-pods.ts';

const apiVersion = 'kubeadm.k8s.io/v1beta4';
const init = {
  apiVersion,
  kind: 'InitConfiguration',
  localAPIEndpoint: { advertiseAddress: '10.0.0.1' },
  nodeRegistration: { name: 'node-1', criSocket: 'unix:///run/containerd/containerd.sock' },
  patches: { directory: adoptedPatches },
};
const write = (path: string, text: string): string => `cat >${path} <<'END'\n${text}END\n`;

const byHand = `cd /etc/kubernetes/manifests
sed -i -e 's|^    - kube-apiserver$|&\\n    - --service-account-issuer=https://id.example\\n    - --tls-min-version\\n    - VersionTLS13|' \\
  -e 's|^    volumeMounts:|    env: [{name: GOGC, value: "50"}, {name: LOGIN, value: canary}]\\n&\\n    - {name: own, mountPath: /own}|' \\
  -e 's|^  volumes:|&\\n  - {name: own, hostPath: {path: /var/log/own}}|' -e 's|cpu: 250m|memory: 1Gi|' kube-apiserver.yaml
sed -i -e 's|failureThreshold: 8|failureThreshold: 20|' -e 's|^    - etcd$|&\\n    - --initial-cluster-token=canary|' \\
  -e 's|^    volumeMounts:|&\\n    - {name: own, mountPath: /own}|' -e 's|^  volumes:|&\\n  - {name: own, emptyDir: {}}|' etcd.yaml
sed -i 's|--bind-address=127.0.0.1|--bind-address=0.0.0.0|' kube-scheduler.yaml`;

describe.each(knownReleases)('Kubernetes %s', (release) => {
  const configuration = { apiVersion, kind: 'ClusterConfiguration', kubernetesVersion: release };

  /** Lets the release's kubeadm write a control plane's files from `used`, and inspects them. A script answers for the API server. */
  function inspect(used: object, { before = '', after = '' } = {}) {
    const script = `mkdir -p ${adoptedPatches}
${write('/tmp/used', renderDocuments([init, used]))}${write('/tmp/stored', renderDocuments([configuration]))}${before}
for phase in 'control-plane all' 'etcd local'; do kubeadm init phase $phase --config /tmp/used >&2 || exit; done
kubeadm init phase kubelet-start --config /tmp/used >&2
printf '#!/bin/sh\\ncat /tmp/stored\\n' >"$(command -v kubectl)"; touch /etc/kubernetes/admin.conf
${after}
${lookForKubeadmScript}`;
    const args = ['run', '--rm', '-i', '--network=none', '--entrypoint=sh', nodeImage(release), '-c', 'cat >/tmp/run; sh /tmp/run'];
    const seen = readKubeadmHost(execFileSync('docker', args, { input: script, encoding: 'utf8', stdio: 'pipe' }))?.seen;
    if (seen === undefined) throw new Error('the inspection ended early');
    return seen;
  }

  test('what plain kubeadm writes has no setting to take over', () => {
    const seen = inspect(configuration);
    expect([seen.manifests?.length, seen.kubelet?.configuration?.['kind']]).toEqual([4, 'KubeletConfiguration']);
    expect([...staticPodSettings(seen), ...kubeletSettings({ configuration, kubelet: {} }, seen)]).toEqual([]);
  });

  /** Starts the image's containerd with a configuration, and returns the names of the settings that stop an adoption. */
  function compareContainerd(configure: string): readonly string[] {
    const after = `${configure}
containerd >/dev/null 2>&1 &
printf '#!/bin/sh\\necho %s\\n' $! >"$(command -v systemctl)"; printf '#!/bin/sh\\n' >"$(command -v systemd-detect-virt)"; sleep 1`;
    return containerdSettings(inspect(configuration, { after }).containerd ?? { used: {}, defaults: {} }).map(({ name }) => name);
  }
  const config = '/etc/containerd/config.toml';
  const cri = 'plugins."io.containerd.grpc.v1.cri"';

  test.for([
    ["Slipway's", ''],
    ['the default', `containerd config default | sed 's/SystemdCgroup = false/SystemdCgroup = true/' >${config}`],
    ["Debian's", write(config, `version = 2\n[${cri}.cni]\nbin_dir = "/usr/lib/cni"\n`)],
    ['no', `rm ${config}`],
  ] as const)('containerd with %s configuration has no setting to take over', ([, configure]) => {
    expect(compareContainerd(configure)).toEqual([]);
  });

  test("containerd's own settings are named, also those of an imported file", () => {
    const configure = `mkdir -p /etc/containerd/certs.d/docker.io; touch /etc/containerd/certs.d/docker.io/hosts.toml
export HTTPS_PROXY=http://127.0.0.1:1
${write(config, 'version = 2\nroot = "/tmp/data"\nimports = ["/tmp/own.toml"]\n')}
${write('/tmp/own.toml', `version = 2\n[${cri}.containerd.runtimes.nvidia]\nruntime_type = "io.containerd.runc.v2"\n`)}`;
    expect(compareContainerd(configure)).toEqual([
      'containerd setting root',
      expect.stringMatching(/runtimes.nvidia$/),
      'folder /etc/containerd/certs.d/docker.io',
      "containerd's HTTPS_PROXY",
    ]);
  });

  test('from the adopted arguments and patches, kubeadm writes the static Pods that were changed by hand', () => {
    const settings = staticPodSettings(inspect(configuration, { after: byHand }));
    expect(settings.map(({ name }) => name)).toEqual([
      'etcd --initial-cluster-token',
      'etcd (volumes, livenessProbe, volumeMounts)',
      'kube-apiserver --service-account-issuer',
      'kube-apiserver --tls-min-version',
      'kube-apiserver variable GOGC',
      'kube-apiserver volume own',
      'kube-apiserver (resources, env)',
      'kube-scheduler --bind-address',
    ]);
    const files = ofKind(settings, 'file').map(({ value }) => value);
    const used = withPodSettings(configuration, settings);
    expect(JSON.stringify([used, files.filter(({ isPublic }) => isPublic)])).not.toContain('canary');
    const again = inspect(used, { before: files.map(({ path, content }) => write(path, content)).join('') });
    const contents = (all: typeof settings) => all.map((each) => (each.kind === 'file' ? parse(each.value.content) : each));
    // kubeadm derives the scheduler's probes from its bind-address.
    expect(contents(staticPodSettings(again))).toEqual(expect.arrayContaining(contents(settings)));
  });
});
