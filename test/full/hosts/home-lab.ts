import { lookup } from 'node:dns/promises';
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { parseAllDocuments, stringify } from 'yaml';
import { readInside } from '../../e2e/harness/docker.ts';
import { startTestHosts } from './test-hosts.ts';

/** Values for fields of a manifest, by kind and path, such as "KubeadmControlPlane spec.replicas". */
export type Edits = Readonly<Record<string, unknown>>;

export const kubeadmSpec = 'KubeadmControlPlane spec.kubeadmConfigSpec';

export const apiServerArgument = (name: string, value: string): Edits => ({
  [`${kubeadmSpec}.clusterConfiguration.apiServer.extraArgs`]: [{ name, value }],
});

export const heldByControlPlanes = (host: string): Edits => ({
  'SSHCluster spec': { controlPlaneEndpoint: { host }, loadBalancer: { onControlPlanes: true } },
});

/** Starts hosts that can install packages. `folder` gets their key, their list and the manifest. */
export async function startHomeLab(folder: string, options: Parameters<typeof startTestHosts>[0]) {
  const { hosts, user, key, remove, changeRouter } = await startTestHosts(options);
  const [keyFile, list, manifest] = [join(folder, 'owner-key'), join(folder, 'hosts.csv'), join(folder, 'lab.yaml')];
  await writeFile(keyFile, key.privateKey, { mode: 0o600 });
  await writeFile(
    list,
    `address,user,name,key file\n${hosts.map(({ name, address }) => `${address},${user},${name},${keyFile}\n`).join('')}`,
  );
  // Test hosts have no DNS, because CoreDNS would take the engine's resolver on the loopback for itself.
  for (const { name } of hosts) {
    const mirror = await readInside(name, `sed -n 's|^URIs: [a-z]*://\\([^/:]*\\).*|\\1|p' /etc/apt/sources.list.d/* | head -n 1`);
    await readInside(name, `echo ${(await lookup(mirror.trim(), 4)).address} ${mirror.trim()} >>/etc/hosts`);
  }
  return {
    hosts,
    key,
    changeRouter,
    importHosts: ['host', 'import', '-f', list, '--trust-on-first-use'],
    freeAddress: (last: number): string => hosts[0]?.address.replace(/\d+$/, String(last)) ?? '',
    /** Writes a generated manifest with these changes and further documents, and returns the arguments that apply it. */
    async write(generated: string, edits: Edits = {}, ...others: readonly object[]): Promise<readonly string[]> {
      const documents = parseAllDocuments(generated);
      for (const [field, value] of Object.entries({ 'BackupSchedule spec.paused': true, ...edits })) {
        const [kind, path = ''] = field.split(' ');
        documents.find((each) => each.get('kind') === kind)?.setIn(path.split('.'), value);
      }
      await writeFile(manifest, [...documents.map(String), ...others.map((each) => stringify(each))].join('---\n'));
      return ['apply', '-f', manifest, '--yes'];
    },
    /** Returns the names of the hosts that have this address. */
    async findHolders(address: string): Promise<readonly string[]> {
      const said = await Promise.all(hosts.map(({ name }) => readInside(name, `ip -4 -o address show to ${address}`)));
      return hosts.filter((_, index) => said[index] !== '').map(({ name }) => name);
    },
    [Symbol.asyncDispose]: remove,
  };
}
