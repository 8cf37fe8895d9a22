import { defined } from '../../api/defined.ts';
import type { DesiredCluster, DesiredEndpoint } from '../../api/desired-cluster.ts';
import { readKubeVipPod } from '../../api/read/kube-vip.ts';
import type { CheckedSource } from '../../domain/recovery/checked-backup.ts';

/** A specification, and the texts of its secrets by reference. */
type Specification = { readonly desired: DesiredCluster; readonly interned: Readonly<Record<string, string>> };

/** Returns the control plane's text files and commands with their references. */
function listTexts({ desired, interned }: Specification): readonly (readonly [string, string])[] {
  const { files, preKubeadmCommands, postKubeadmCommands, bootCommands = [] } = desired.controlPlane.bootstrap;
  const contents = files.filter(({ binary }) => binary !== true).map(({ content }) => content);
  const references = [...contents, ...preKubeadmCommands, ...postKubeadmCommands, ...bootCommands].map(
    (value) => 'ref' in value && value.ref,
  );
  return Object.entries(interned).filter(([reference]) => references.includes(reference));
}

/** Matches IP addresses or DNS names, but not as part of longer ones. */
function matchHosts(...hosts: readonly string[]): RegExp {
  return new RegExp(`(?<![\\w.]|\\w-)(?:${hosts.join('|').replaceAll('.', '\\.')})(?![\\w-]|\\.\\w)`, 'gi');
}

/** Returns the address that the control planes announce themselves. Undefined: a load balancer serves the endpoint. */
export function findAnnounced(specification: Specification): CheckedSource['source']['announced'] {
  const host = specification.desired.endpoint?.host;
  if (host === undefined) return undefined;
  if (specification.desired.endpoint?.onControlPlanes !== undefined) return { address: host };
  const texts = listTexts(specification).map(([, text]) => text);
  const pod = texts.map(readKubeVipPod).find((found) => found !== undefined);
  // A command may write the Pod or fill in its address.
  const isNamed = texts.some((text) => /kube-vip|keepalived|vrrp_instance/.test(text)) && texts.some((text) => matchHosts(host).test(text));
  const address = pod?.address ?? (isNamed ? host : undefined);
  return pod === undefined && !isNamed ? undefined : defined({ address });
}

/** Gives a specification another endpoint: also in certSANs, and in the files and commands of control planes that announce it. */
export function withEndpoint(specification: Specification, endpoint: DesiredEndpoint | undefined): Specification {
  if (endpoint?.host === undefined) return specification;
  const { host } = endpoint;
  const { desired, interned } = specification;
  const announced = findAnnounced(specification)?.address;
  const old = [desired.endpoint?.host, announced].filter((each) => each !== undefined);
  const moved =
    announced === undefined ? [] : listTexts(specification).map(([ref, text]) => [ref, text.replace(matchHosts(...old), host)] as const);
  const before = desired.controlPlane.clusterConfiguration;
  const certSANs = [...new Set(before.apiServer.certSANs.map((name) => (old.includes(name.toLowerCase()) ? host : name)))];
  const clusterConfiguration = { ...before, apiServer: { ...before.apiServer, certSANs } };
  return {
    desired: { ...desired, endpoint, controlPlane: { ...desired.controlPlane, clusterConfiguration } },
    interned: { ...interned, ...Object.fromEntries(moved) },
  };
}
