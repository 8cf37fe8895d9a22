/** The built-in variables of a class, and the names of the objects that it makes. */
import { asParsedJson, type RenderTemplates } from '../go-template.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import type { Traced } from '../read/traced.ts';
import { checkTemplate, doesNotRender } from './patches.ts';
import { fieldOf, type Member } from './settings.ts';
import { metadataOf, versionOf } from './write-objects.ts';

/** A member of a topology, with the key of its built-in variables. */
export type NamedMember = Member & { readonly role: 'controlPlane' | 'machineDeployment' | 'machinePool'; readonly name: Traced };

/** Stands in for `.random`. It follows from the member, because a manifest must give the same names each time it is read. */
const suffixOf = (seed: string): string => {
  const alphabet = 'bcdfghjklmnpqrstvwxz2456789';
  const hash = new TextEncoder().encode(seed).reduce((before, byte) => (before * 257 + byte) % 2_147_483_647, 1);
  return [0, 1, 2, 3, 4].map((place) => alphabet.charAt((hash / alphabet.length ** place) % alphabet.length)).join('');
};

const templateOf = ({ ofClass }: Member): Traced => fieldOf(ofClass, 'naming.template');

/** Names the members by the class's templates. Without one, the name is CLUSTER-control-plane, or CLUSTER-NAME for a pool. */
export const nameMembers = async (cluster: Traced, members: readonly Omit<NamedMember, 'name'>[], render: RenderTemplates) => {
  const clusterName = cluster.at('metadata', 'name');
  const custom = members.filter((member) => templateOf(member).text !== '');
  const jobs = custom.map((member) => {
    const topologyName = member.own.at('name').text;
    const random = suffixOf(`${clusterName.text}/${member.role}/${topologyName}`);
    return {
      template: templateOf(member).text,
      data: asParsedJson({ cluster: { name: clusterName }, [member.role]: { topologyName }, random }),
    };
  });
  const rendered = jobs.length === 0 ? [] : await render(jobs);
  const problems: ManifestProblem[] = [];
  const named = members.map((member): NamedMember => {
    const { text, error } = rendered[custom.indexOf(member)] ?? {};
    problems.push(...checkTemplate(templateOf(member)), ...(error === undefined ? [] : [templateOf(member).problem(doesNotRender(error))]));
    const own = member.role === 'controlPlane' ? clusterName.with('control-plane') : member.own.at('name');
    return { ...member, name: text === undefined ? own.with(`${clusterName.text}-${own.text}`) : templateOf(member).with(text) };
  });
  return { named, problems };
};

/** Returns `builtin` for the templates of a member, or for the template of the infrastructure. */
export const builtinsOf = (cluster: Traced, member?: NamedMember): object => {
  const [metadata, network] = [cluster.at('metadata'), cluster.at('spec', 'clusterNetwork')];
  const namespace = metadata.at('namespace').text || 'default';
  const [className, classNamespace] = ['name', 'namespace'].map(
    (key) => fieldOf(cluster.at('spec', 'topology'), `classRef.${key}`).text || namespace,
  );
  const version = versionOf(cluster);
  const ofCluster = {
    name: metadata.at('name'),
    namespace,
    metadata: { labels: metadata.at('labels'), annotations: metadata.at('annotations') },
    topology: { version, class: className, classNamespace, classRef: { name: className, namespace: classNamespace } },
    network: {
      serviceDomain: network.at('serviceDomain'),
      services: network.at('services', 'cidrBlocks'),
      pods: network.at('pods', 'cidrBlocks'),
      ipFamily: 'IPv4',
    },
  };
  if (member === undefined) return { cluster: ofCluster };
  const { role, name, own } = member;
  const references =
    role === 'controlPlane'
      ? { machineTemplate: { infrastructureRef: { name } } }
      : { class: own.at('class'), topologyName: own.at('name'), bootstrap: { configRef: { name } }, infrastructureRef: { name } };
  return {
    cluster: ofCluster,
    [role]: { name, version, replicas: own.at('replicas'), metadata: metadataOf(cluster, member), ...references },
  };
};
