import { Readable } from 'node:stream';
import { flannelObjects } from '../../../activities/addons/flannel.ts';
import { findArchitecture } from '../../../activities/hosts/run-on-host.ts';
import { hostTarget } from '../../../activities/hosts/host-target.ts';
import type { Host } from '../../../domain/hosts/host.ts';
import { installScript, lookForSoftwareScript, readyScript, unpackScript } from '../../../domain/hosts/install-script.ts';
import { installTools } from '../../../domain/hosts/system/linux.ts';
import { renderDocuments } from '../../../domain/kubeadm/render-documents.ts';
import { describeAddress, type HostAndPort } from '../../../domain/network/reach.ts';
import { flannelImage, releaseOf } from '../../../api/versions.mjs';
import type { HostAccess } from '../../../workers/hosts.ts';

/** Creates a cluster by hand with kubeadm, on hosts that have no trace of Slipway. */

const podSubnet = '10.77.0.0/16';
export const configPath = '/root/kubeadm.yaml';
/** kubeadm's checks that fail in containers, because these share the host's kernel. */
export const ignored = 'FileContent--proc-sys-net-bridge-bridge-nf-call-iptables,Mem,NumCPU,Swap,SystemVerification';
const signal = (): AbortSignal => AbortSignal.timeout(30 * 60_000);

export type PlainCluster = {
  /** Runs a script as root on a host. @throws with its output if it fails */
  readonly run: (host: string, script: string) => Promise<string>;
  /** Runs kubectl on the control plane. */
  readonly kubectl: (args: string) => Promise<string>;
};

/** Creates the cluster with kubeadm. The first host is the control plane, the others are workers. */
export async function makePlainCluster(
  access: HostAccess,
  {
    version,
    hosts: [first = '', ...workers],
    endpoint,
    prepare,
  }: {
    readonly version: string;
    readonly hosts: readonly string[];
    readonly endpoint: HostAndPort;
    /** Runs after the software is installed, before kubeadm. */
    readonly prepare?: (run: PlainCluster['run']) => Promise<void>;
  },
): Promise<PlainCluster> {
  const find = async (name: string): Promise<Host> => (await access.inventory.find(name)).host;
  const run = async (name: string, script: string): Promise<string> => {
    const { exitCode, stdout, stderr } = await access.runner.run(
      hostTarget(await find(name)),
      `export KUBECONFIG=/etc/kubernetes/admin.conf; ${script}`,
      { signal: signal(), timeoutMs: 15 * 60_000 },
    );
    if (exitCode !== 0) {
      throw new Error(`on ${name}: ${script.slice(0, 200)}: exit code ${exitCode}\n${stdout.slice(-3000)}${stderr.slice(-3000)}`);
    }
    return stdout;
  };
  await Promise.all([first, ...workers].map((name) => installByHand(access, { host: name, version, run })));
  await prepare?.(run);
  const { address } = await find(first);
  await run(
    first,
    `cat >${configPath} <<'END'\n${renderConfig(address, endpoint, version)}END\nkubeadm init --config ${configPath} --ignore-preflight-errors=${ignored}`,
  );
  await run(
    first,
    `kubectl apply -f - <<'END'\n${JSON.stringify({ apiVersion: 'v1', kind: 'List', items: flannelObjects({ podCIDR: podSubnet, image: flannelImage, apiServer: { address, port: 6443 } }) })}\nEND`,
  );
  const join = (await run(first, 'kubeadm token create --print-join-command')).trim();
  await Promise.all(workers.map((name) => run(name, `${join} --ignore-preflight-errors=${ignored}`)));
  for (const name of workers) await run(first, `kubectl wait --for=create node/${name} --timeout=10m`);
  await run(
    first,
    'kubectl wait --for=condition=Ready node --all --timeout=10m && kubectl -n kube-system rollout status deployment/coredns --timeout=10m',
  );
  return { run, kubectl: (args) => run(first, `kubectl ${args}`) };
}

/** Installs kubelet, kubeadm and kubectl from Slipway's build, without leaving a trace of Slipway. */
export async function installByHand(
  { software, inventory, runner }: HostAccess,
  { host, version, run }: { readonly host: string; readonly version: string; readonly run: PlainCluster['run'] },
): Promise<void> {
  const missing = [...(await run(host, lookForSoftwareScript)).matchAll(/^missing=(.+)$/gm)].map(([, name = '']) => name);
  if (missing.length > 0) await run(host, installTools(missing));
  const { host: found } = await inventory.find(host);
  const target = hostTarget(found);
  const { files } = await software.files.open({ version, architecture: await findArchitecture(runner, found, signal()) });
  const [read] = await Promise.all(files.map((file) => file.open()));
  const script = `cat >/var/by-hand.tgz\n${unpackScript({ id: 'by-hand', archive: '/var/by-hand.tgz' })}rm /var/by-hand.tgz`;
  const { exitCode, stderr } = await runner.send(target, script, { signal: signal(), input: read?.() ?? Readable.from([]) });
  if (exitCode !== 0) throw new Error(`nothing could be installed on ${host}: ${stderr}`);
  await run(host, `${installScript()}${readyScript}`);
  await run(
    host,
    'rm -rf /var/lib/slipway /usr/bin/etcdctl /usr/bin/etcdutl /usr/bin/node-problem-detector /etc/systemd/system/node-problem-detector.service; systemctl daemon-reload',
  );
}

function renderConfig(address: string, endpoint: HostAndPort, version: string): string {
  return renderDocuments([
    { apiVersion: 'kubeadm.k8s.io/v1beta4', kind: 'InitConfiguration', localAPIEndpoint: { advertiseAddress: address } },
    {
      apiVersion: 'kubeadm.k8s.io/v1beta4',
      kind: 'ClusterConfiguration',
      controlPlaneEndpoint: describeAddress(endpoint),
      networking: { podSubnet },
      // The hosts have only Slipway's image of etcd, which may be newer than kubeadm's default.
      etcd: { local: { imageTag: releaseOf(version).etcdImageTag } },
      apiServer: { certSANs: ['api.lab.example'], extraArgs: [{ name: 'event-ttl', value: '2h' }] },
    },
    {
      apiVersion: 'kubelet.config.k8s.io/v1beta1',
      kind: 'KubeletConfiguration',
      failSwapOn: false,
      failCgroupV1: false,
      maxPods: 50,
      evictionHard: { 'nodefs.available': '0%', 'imagefs.available': '0%' },
    },
    { apiVersion: 'kubeproxy.config.k8s.io/v1alpha1', kind: 'KubeProxyConfiguration', conntrack: { maxPerCore: 0 } },
  ]);
}
