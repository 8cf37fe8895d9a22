import { z } from 'zod';
import { fillHostName } from '../cloud-init.ts';
import { LIMITS } from '../limits.ts';
import { nameOpenStackPool } from '../provider-name.ts';
import { overlaps, parseNetwork } from '../validation/networks.ts';
import { readEmbeddedYaml } from './embedded-yaml.ts';
import { decodeContent, ENCODINGS } from './file-content.ts';
import { itemsAt, textAt, type ManifestDocument, type Path, type Place } from './manifest-document.ts';
import { decodeText, readSecretData } from './provided-data.ts';
import { findResource, type Resource } from './read-resources.ts';

/** A static Pod of kube-vip that holds an address for the API servers. `path` leads to the `path` of its entry in `files`. */
export type KubeVip = Place & {
  /** The IP address or DNS name, in lower case; undefined if the Pod does not name it, or names a placeholder that a command replaces. */
  readonly address: string | undefined;
  readonly mountsSuperAdmin: boolean;
};

const FILES: Path = ['spec', 'kubeadmConfigSpec', 'files'];

/** Length above which a file is not parsed, because many large files would take seconds. A Pod of kube-vip has about 2,000 characters. */
const POD_LENGTH = 16_000;

const containerSchema = z.object({
  image: z.string(),
  args: z.array(z.string()).catch([]),
  env: z.array(z.object({ name: z.string(), value: z.coerce.string().optional() })).catch([]),
});
const volumeSchema = z.object({ hostPath: z.object({ path: z.string() }).optional() });
const podSchema = z.object({ spec: z.object({ containers: z.array(containerSchema), volumes: z.array(volumeSchema).catch([]) }) });

/** Results of `findKubeVip`, because several rules and the conversion ask for one manifest's. */
const found = new WeakMap<readonly Resource[], KubeVip | undefined>();

/** Returns the kube-vip in the control plane's `files`; undefined if there is none, or if it serves only Services. */
export const findKubeVip = (resources: readonly Resource[]): KubeVip | undefined => {
  if (!found.has(resources)) found.set(resources, readKubeVip(resources));
  return found.get(resources);
};

const readKubeVip = (resources: readonly Resource[]): KubeVip | undefined => {
  const document = findResource(resources, 'KubeadmControlPlane')?.document;
  if (document === undefined) return undefined;
  for (const index of itemsAt(document, FILES).slice(0, LIMITS.files).keys()) {
    const path = [...FILES, index, 'path'];
    if (textAt(document, path)?.startsWith('/etc/kubernetes/manifests/') !== true) continue;
    const pod = readKubeVipPod(readFile(resources, document, [...FILES, index]));
    if (pod !== undefined) return { document, path, ...pod };
  }
  return undefined;
};

/** Reads the text of a file. Returns undefined unless it is a Pod of kube-vip that holds an address for the API servers. */
export const readKubeVipPod = (text: string): Omit<KubeVip, keyof Place> | undefined => {
  if (text.length > POD_LENGTH || !text.includes('kube-vip')) return undefined;
  const pod = podSchema.safeParse(readEmbeddedYaml(fillHostName(text, 'name')).values[0]).data;
  const container = pod?.spec.containers.find(servesControlPlane);
  const mountsSuperAdmin = pod?.spec.volumes.some(({ hostPath }) => hostPath?.path === '/etc/kubernetes/super-admin.conf') === true;
  return container && { address: readAddress(container), mountsSuperAdmin };
};

const readFile = (resources: readonly Resource[], document: ManifestDocument, file: Path): string => {
  const field = (...path: Path): string => textAt(document, [...file, ...path]) ?? '';
  const secret = findResource(resources, 'Secret', field('contentFrom', 'secret', 'name'))?.manifest;
  const written = (secret && readSecretData(secret).get(field('contentFrom', 'secret', 'key'))) ?? Buffer.from(field('content'));
  const bytes = decodeContent(written, ENCODINGS.find((known) => known === field('encoding')) ?? '');
  return (bytes && decodeText(bytes)) ?? '';
};

type Container = z.output<typeof containerSchema>;

const readVariable = ({ env }: Container, name: string): string | undefined => env.findLast((one) => one.name === name)?.value || undefined;

const servesControlPlane = (container: Container): boolean =>
  container.image.includes('kube-vip') &&
  (/^(1|t|true)$/i.test(readVariable(container, 'cp_enable') ?? '') ||
    container.args.some((flag) => /^--controlplane(=true)?$/.test(flag)));

const readAddress = (container: Container): string | undefined => {
  const flag = /--(?:address|vip)[= ](\S+)/.exec(container.args.join(' '))?.[1];
  const address = readVariable(container, 'address') ?? readVariable(container, 'vip_address') ?? flag ?? '';
  return /^[a-z0-9-]+(\.[a-z0-9-]+)+$/i.test(address) ? address.toLowerCase() : undefined;
};

const toNetwork = (text: string) => parseNetwork(text.includes('/') ? text : `${text}/32`);

/** Returns whether the control plane's ports on OpenStack may use an address. For a DNS name, any allowed address counts. */
export const passesPortSecurity = (resources: readonly Resource[], address: string): boolean => {
  const name = findResource(resources, 'KubeadmControlPlane')?.manifest?.spec.machineTemplate.infrastructureRef.name;
  const template = name === undefined ? undefined : findResource(resources, 'OpenStackMachineTemplate', name)?.manifest;
  // Other rules report a template that is missing or invalid.
  if (template === undefined) return true;
  const pool = findResource(resources, 'SSHHostPool', nameOpenStackPool(findResource(resources, 'Cluster')?.name ?? ''));
  const ofPool = pool === undefined ? [] : itemsAt(pool.document, ['spec', 'provisioner', 'parameters', 'port', 'allowedAddresses']);
  const { port } = template.spec.template.spec.parameters;
  const wanted = toNetwork(address);
  return (port === undefined ? ofPool : (port.allowedAddresses ?? []))
    .map((allowed) => toNetwork(String(allowed)))
    .some((allowed) => wanted === undefined || (allowed !== undefined && overlaps(allowed, wanted)));
};

/**
 * Returns the host of an OpenStackCluster's endpoint if the user serves it; undefined if Slipway runs a load balancer. As in Cluster API,
 * the user serves an endpoint without a load balancer and without a floating IP. A fixed IP counts only if kube-vip can hold it.
 */
export const findOpenStackHost = (resources: readonly Resource[]): string | undefined => {
  const spec = findResource(resources, 'OpenStackCluster')?.manifest?.spec;
  if (spec === undefined || spec.hasLoadBalancer || spec.parameters.endpointFloatingIP !== undefined) return undefined;
  const host = findResource(resources, 'Cluster')?.manifest?.spec.controlPlaneEndpoint?.host ?? spec.host;
  if (host !== undefined) return host.toLowerCase();
  const { endpointFixedIP: fixed, floatingIPs, externalNetwork } = spec.parameters;
  if (fixed === undefined || (floatingIPs !== false && externalNetwork !== false)) return undefined;
  return fixed === findKubeVip(resources)?.address && passesPortSecurity(resources, fixed) ? fixed : undefined;
};
