import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { afterAll, beforeAll } from 'vitest';
import { parseAllDocuments, stringify } from 'yaml';
import { kubectlFor } from '../../e2e/harness/kubectl.ts';
import { useInstallation } from '../../e2e/harness/use-installation.ts';
import { scratchOfFile } from '../../scratch.ts';
import { ensureHostImage, startHypervisor, type Hypervisor } from './hypervisor.ts';

/** An emulated machine is silent for minutes. */
export const slowly = { silenceMs: 30 * 60_000 };

const apiVersion = 'slipway.dev/v1alpha1';

/** Provides a cluster "lab" with its control plane in a container, and one worker from the pool "lab" on a hypervisor with the example image. */
export function useLab(name: string) {
  const folder = scratchOfFile();
  const installed = useInstallation(name);
  const manifest = join(folder, 'lab.yaml');
  let hypervisor: Hypervisor;
  beforeAll(async () => {
    hypervisor = await startHypervisor(folder, async () => join(await ensureHostImage(), 'disk.qcow2'));
    const login = ['--user', hypervisor.user, '--key-file', join(folder, 'key'), '--trust-on-first-use'];
    await installed().succeed(['host', 'add', hypervisor.hosts[1]?.address ?? '', ...login]);
  });
  afterAll(() => hypervisor?.remove());

  /** Writes the manifest with this specification of the pool, and returns the arguments that apply it. */
  async function write(spec: object, ...others: readonly object[]): Promise<readonly string[]> {
    const generate = ['generate', 'cluster', '--long', 'lab', '--infrastructure', 'ssh', '--worker-machine-count', '1'];
    const documents = parseAllDocuments(await installed().succeed(generate));
    for (const document of documents.filter((each) => each.get('kind') === 'SSHMachineTemplate')) {
      const pool = document.getIn(['metadata', 'name']) === 'lab-md-0' ? 'lab' : 'default';
      document.setIn(['spec', 'template', 'spec'], document.createNode({ pool }));
    }
    const own = [{ apiVersion, kind: 'SSHHostPool', metadata: { name: 'lab' }, spec }, ...others];
    await writeFile(manifest, [...documents.map(String), ...own.map((each) => stringify(each))].join('---\n'));
    return ['apply', '-f', manifest, '--yes'];
  }

  return {
    folder,
    installed,
    write,
    hypervisor: () => hypervisor,
    // QEMU 7.2 can crash during a boot if it emulates two processors.
    parameters: () => ({ uri: hypervisor.uri, image: 'cloud.img', virtType: 'qemu', cpu: 1, memory: '2Gi', disk: '16Gi' }),
    /** Returns the worker's name, and its line of `kubectl get nodes --output=wide`. */
    async worker() {
      const kubectl = await kubectlFor(installed(), 'lab');
      const line = await kubectl('get', 'nodes', '--selector=!node-role.kubernetes.io/control-plane', '--output=wide', '--no-headers');
      return { name: line.split(' ')[0] ?? '', line };
    },
  };
}
