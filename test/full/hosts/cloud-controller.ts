import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { Readable } from 'node:stream';
import { finished } from 'node:stream/promises';
import { fileURLToPath } from 'node:url';
import { pack } from 'tar-stream';
import { UNINITIALIZED_TAINT } from '../../../api/cloud-controller.ts';
import { releaseOf } from '../../../api/versions.mjs';
import { platformOf } from '../../../config/tool-paths.mjs';
import { buildFromModules } from '../../../setup/go-build.mjs';
import type { Go } from '../../../setup/go-toolchain.mjs';
import { machineModules } from '../../../setup/part-modules.mjs';
import { runCommand } from '../../../setup/run-command.mjs';
import type { Chart } from '../../chart-repository.ts';
import { docker } from '../../e2e/harness/docker.ts';

const name = 'cloud-controller';
const [repo, tag] = [`slipway.test/${name}`, String(process.pid)];
export const controllerImage = `${repo}:${tag}`;

const go: Go = (args, options) => runCommand('go', args, { ...options, timeoutMs: 30 * 60_000 });

/** Builds the program in cloud-controller/ with the libraries that set-up has compiled for Kubernetes, and makes its image. */
export async function buildControllerImage(folder: string): Promise<void> {
  const build = { set: machineModules(releaseOf()), packages: { [name]: `./${name}` }, main: name, linkerFlags: ['-s', '-w'] };
  const part = { name, version: 'v1', platform: platformOf(), programs: [name], released: [], build };
  const sources = fileURLToPath(new URL('.', import.meta.url));
  const bin = await buildFromModules({ part, build, sources, go, work: join(folder, name), log: join(folder, 'go.log'), detail: () => {} });
  const archive = pack();
  archive.entry({ name, mode: 0o755 }, await readFile(join(bin, name)));
  archive.finalize();
  await finished((await docker.importImage(Readable.from(archive), { repo, tag })).resume());
}

/** Its name tells Slipway that it is a cloud controller manager. The value `cloud` is the URL of the test's cloud. */
export const controllerChart: Chart = {
  name: 'test-cloud-controller-manager',
  version: '1.0.0',
  files: {
    'templates/deployment.yaml': `apiVersion: apps/v1
kind: DaemonSet
metadata: {name: ${name}}
spec:
  selector: {matchLabels: {app: ${name}}}
  template:
    metadata: {labels: {app: ${name}}}
    spec:
      serviceAccountName: ${name}
      hostNetwork: true
      nodeSelector: {node-role.kubernetes.io/control-plane: ""}
      tolerations: [{key: ${UNINITIALIZED_TAINT}, operator: Exists}, {key: node-role.kubernetes.io/control-plane, operator: Exists}]
      containers:
        - name: controller
          image: ${controllerImage}
          command: [/${name}, --cloud-provider=container, --leader-elect=false, --secure-port=0, --configure-cloud-routes=false]
          env: [{name: CLOUD, value: {{ quote .Values.cloud }} }]`,
    'templates/access.yaml': `apiVersion: v1
kind: ServiceAccount
metadata: {name: ${name}}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: ${name}}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: cluster-admin}
subjects: [{kind: ServiceAccount, name: ${name}, namespace: kube-system}]`,
  },
};
