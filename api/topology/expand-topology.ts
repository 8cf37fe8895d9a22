/** Expands a Cluster's `spec.topology` and its ClusterClass into the kinds that Slipway reads (ADR 37). */
import type { z } from 'zod';
import { defined } from '../defined.ts';
import type { RenderTemplates } from '../go-template.ts';
import { findVersion } from '../kinds.ts';
import { textAt, type ManifestDocument, problemsAt } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { deriveDocument, trace, type Traced } from '../read/traced.ts';
import { findOtherProvider } from '../read/unsupported-kinds.ts';
import { readDocuments, type ReadDocuments } from '../read/yaml-documents.ts';
import { clusterClassSchema, topologySchema } from '../schema/cluster-class.ts';
import { isUnset } from '../schema/fields.ts';
import { toProblems } from '../schema/issues.ts';
import { checkApiVersion } from '../validation/api-versions.ts';
import { choose } from '../validation/suggestions.ts';
import { notUsed } from '../validation/warning.ts';
import { builtinsOf, nameMembers, type NamedMember } from './builtins.ts';
import { TOO_LARGE } from './budget.ts';
import { applyPatches, checkPatches, type TemplateSlot, type TemplateUse } from './patches.ts';
import { checkHealthCheck, checkHolds, fieldOf } from './settings.ts';
import { readAllVariables } from './variables.ts';
import { instantiate, writeCluster, writeControlPlane, writeDeployment, writePool } from './write-objects.ts';
import { BUILT_IN_CLASSES, BUILT_IN_SOURCE } from './built-in-classes.ts';
import { printClass } from './print-class.ts';

/** Matches the kinds that only a class can use. */
const OF_CLASS = /^(ClusterClass|KubeadmControlPlaneTemplate|(Docker|Dev|SSH|OpenStack)(Cluster|MachinePool)Template)$/;

export const kindOf = (document: ManifestDocument): string => textAt(document, ['kind']) ?? '';

/** Returns the documents with each topology expanded, and without the classes and their templates. */
export const expandTopologies = async (read: ReadDocuments, render: RenderTemplates): Promise<ReadDocuments> => {
  if (findOtherProvider(read.documents) !== undefined) return read;
  const all = read.documents.map((document) => trace(document));
  const classes = all.filter((each) => each.at('kind').text === 'ClusterClass');
  const cluster = all.find((each) => each.at('kind').text === 'Cluster' && !isUnset(each.at('spec', 'topology').value));
  const ofClasses = new Set(classes.flatMap((each) => listReferences(each).map((reference) => findTarget(all, each, reference))));
  // A MachineDeployment beside the topology may share a template with the class.
  for (const spec of all.map((each) => each.at('spec', 'template', 'spec'))) {
    for (const reference of [spec.at('infrastructureRef'), spec.at('bootstrap', 'configRef')]) {
      ofClasses.delete(findTarget(all, spec, reference));
    }
  }
  const expanded = cluster && (await expand(cluster, [...all, ...readBuiltInClass(cluster, classes)], render));
  const others = all.filter((each) => each !== cluster && each !== expanded?.clusterClass && !ofClasses.has(each));
  const unused = others.filter(({ place }) => OF_CLASS.test(kindOf(place.document)));
  const advice = 'refer to it, or remove the document';
  return {
    ...defined({ transitionVariables: expanded?.transitionVariables ?? read.transitionVariables }),
    documents: [
      ...(expanded?.objects ?? [])
        .map(deriveDocument)
        .map((each) => (kindOf(each) === 'Cluster' ? { ...each, topology: expanded?.topology } : each)),
      ...others.filter((each) => !unused.includes(each)).map(({ place }) => place.document),
    ],
    problems: [...read.problems, ...(expanded?.problems ?? [])],
    warnings: [
      ...read.warnings,
      ...(expanded?.warnings ?? []),
      ...unused.map((each) => each.at('metadata', 'name').problem(notUsed(`nothing refers to this ${each.at('kind').text}`, advice))),
    ],
  };
};

/** Returns the documents of the built-in class that a Cluster names, unless the manifest has a class of that name. */
const readBuiltInClass = (cluster: Traced, classes: readonly Traced[]): readonly Traced[] => {
  const { text: name } = fieldOf(cluster.at('spec', 'topology'), 'classRef.name');
  if (classes.some((each) => each.at('metadata', 'name').text === name) || !BUILT_IN_CLASSES.includes(name)) return [];
  const read = () => readDocuments(printClass(name), `${BUILT_IN_SOURCE} ${name}`).documents.map((document) => trace(document));
  return builtIn.getOrInsertComputed(name, read);
};

const builtIn = new Map<string, readonly Traced[]>();

/** Where a class and a topology list their workers, and which templates each member has. */
const ROLES = {
  controlPlane: { selector: 'controlPlane', templates: ['templateRef', 'machineInfrastructure.templateRef'], write: writeControlPlane },
  machineDeployment: {
    selector: 'machineDeploymentClass',
    templates: ['bootstrap.templateRef', 'infrastructure.templateRef'],
    write: writeDeployment,
  },
  machinePool: { selector: 'machinePoolClass', templates: ['bootstrap.templateRef', 'infrastructure.templateRef'], write: writePool },
} as const;

const WORKERS = ['machineDeployment', 'machinePool'] as const;

const workersIn = (node: Traced, role: (typeof WORKERS)[number]): readonly Traced[] => node.at('workers', `${role}s`).items;

const slotsOf = ({ role, ofClass }: Pick<NamedMember, 'role' | 'ofClass'>): readonly [TemplateSlot, TemplateSlot] => {
  const slot = { role: ROLES[role].selector, ...(role !== 'controlPlane' && { workerClass: ofClass.at('class').text }) };
  const [bootstrap, machine] = ROLES[role].templates;
  return [
    { ...slot, reference: fieldOf(ofClass, bootstrap) },
    { ...slot, reference: fieldOf(ofClass, machine) },
  ];
};

/** Returns all places at which a class refers to a template, that of the infrastructure first. */
const listSlots = (spec: Traced): readonly [TemplateSlot, ...TemplateSlot[]] => [
  { role: 'infrastructureCluster', reference: fieldOf(spec, 'infrastructure.templateRef') },
  ...slotsOf({ role: 'controlPlane', ofClass: spec.at('controlPlane') }),
  ...WORKERS.flatMap((role) => workersIn(spec, role).flatMap((ofClass) => slotsOf({ role, ofClass }))),
];

const listReferences = (clusterClass: Traced): readonly Traced[] => listSlots(clusterClass.at('spec')).map(({ reference }) => reference);

/** Returns the object that a reference names. Of several, it takes the one in the reference's namespace, else in that of `from`. */
const findTarget = (all: readonly Traced[], from: Traced, reference: Traced): Traced | undefined => {
  const [kind, name] = [reference.at('kind').text, reference.at('name').text];
  const namespace = reference.at('namespace').text || textAt(from.place.document, ['metadata', 'namespace']);
  const named = all.filter(({ place: { document } }) => kindOf(document) === kind && textAt(document, ['metadata', 'name']) === name);
  return named.find((each) => each.at('metadata', 'namespace').text === namespace) ?? named[0];
};

const notFound = (kind: string, name: Traced): ManifestProblem =>
  name.problem({
    reason: 'Not found',
    message: `there is no ${kind} of this name in the manifest`,
    expected: `add it, or give its file with another -f${kind === 'ClusterClass' ? `. Built in: ${BUILT_IN_CLASSES.join(', ')}` : ''}`,
  });

const checkShape = (node: Traced, schemaOf: typeof topologySchema | typeof clusterClassSchema): readonly ManifestProblem[] => {
  const { document, path } = node.place;
  const version = findVersion('Cluster', document.value['apiVersion']);
  if (version !== 'v1beta1' && version !== 'v1beta2') {
    return problemsAt(document, ['apiVersion'], checkApiVersion('Cluster', document.value['apiVersion']));
  }
  const issues: readonly z.core.$ZodIssue[] = schemaOf(version).safeParse(node.value).error?.issues ?? [];
  return issues.flatMap((issue) => toProblems(document, { ...issue, path: [...path, ...issue.path] }));
};

type Expanded = Partial<Pick<ReadDocuments, 'warnings' | 'transitionVariables'>> & {
  readonly clusterClass?: Traced;
  readonly topology?: unknown;
  readonly objects: readonly Traced[];
  readonly problems: readonly ManifestProblem[];
};

/** Goes on after a problem wherever it can, so that the person sees all of them in one round. */
const expand = async (cluster: Traced, all: readonly Traced[], render: RenderTemplates): Promise<Expanded> => {
  const topology = cluster.at('spec', 'topology');
  const problems = [...checkShape(topology, topologySchema)];
  const [name, namespace] = [fieldOf(topology, 'classRef.name'), fieldOf(topology, 'classRef.namespace')];
  const clusterClass = findTarget(all, cluster, name.with({ kind: 'ClusterClass', name, namespace }));
  if (clusterClass === undefined) return { objects: [], problems: name.isSet ? [...problems, notFound('ClusterClass', name)] : problems };
  const spec = clusterClass.at('spec');
  const slots = listSlots(spec);
  problems.push(...checkShape(clusterClass, clusterClassSchema), ...checkPatches(spec.at('patches').items, slots));

  const workers = WORKERS.flatMap((role) =>
    workersIn(topology, role).flatMap((own) => {
      const [wanted, names] = [own.at('class'), workersIn(spec, role).map((each) => each.at('class').text)];
      const ofClass = workersIn(spec, role)[names.indexOf(wanted.text)];
      if (ofClass !== undefined) return [{ role, own, ofClass }];
      if (wanted.isSet) {
        problems.push(
          wanted.problem({ reason: 'Not found', message: 'the ClusterClass has no such class', expected: choose(wanted.text, names) }),
        );
      }
      return [];
    }),
  );
  const naming = await nameMembers(
    cluster,
    [{ role: 'controlPlane', own: topology.at('controlPlane'), ofClass: spec.at('controlPlane') }, ...workers],
    render,
  );
  const tooLarge = (field: string) => ({ clusterClass, objects: [], problems: [...problems, spec.at(field).hiddenProblem(TOO_LARGE)] });
  const read = readAllVariables(spec.at('variables'), topology, naming.named);
  if (read === undefined) return tooLarge('variables');
  problems.push(...naming.problems, ...read.problems, ...naming.named.flatMap(checkHealthCheck), ...workers.flatMap(checkHolds));

  const use = (slot: TemplateSlot, member?: NamedMember): TemplateUse => ({
    ...slot,
    template: findTarget(all, clusterClass, slot.reference) ?? slot.reference.with(undefined),
    variables: topology.with({ ...read.ofCluster, ...(member && read.overrides.get(member)), builtin: builtinsOf(cluster, member) }),
  });
  const ofInfrastructure = use(slots[0]);
  const members = naming.named.map((member) => {
    const [bootstrap, machine] = slotsOf(member);
    return { member, bootstrap: use(bootstrap, member), machine: use(machine, member) };
  });
  const uses = [ofInfrastructure, ...members.flatMap(({ bootstrap, machine }) => [bootstrap, machine])];
  const lacking = uses.filter(({ template }) => !template.isSet).map(({ reference }) => reference);
  if (lacking.length > 0) {
    const named = lacking.filter((reference) => reference.at('name').isSet);
    return { clusterClass, objects: [], problems: [...problems, ...named.map((each) => notFound(each.at('kind').text, each.at('name')))] };
  }

  const patched = await applyPatches(spec.at('patches'), uses, render);
  if (patched === undefined) return tooLarge('patches');
  // A wrong variable also makes the patches fail that use it.
  if (read.problems.length === 0) problems.push(...patched.problems);
  const templateOf = (each: TemplateUse): Traced => patched.templates.get(each) ?? each.template;
  const infrastructure = instantiate(cluster, templateOf(ofInfrastructure), cluster.at('metadata', 'name'));
  const [controlPlane = infrastructure, ...objects] = members.flatMap(({ member, bootstrap, machine }) =>
    ROLES[member.role].write(cluster, { ...member, bootstrap: templateOf(bootstrap), machine: templateOf(machine) }),
  );
  const names = new Set([...topology.at('variables').items.map((each) => each.at('name').text), ...Object.keys(read.ofCluster)]);
  const variables = [...names].map((each) => ({ name: each, value: read.ofCluster[each] }));
  return {
    clusterClass,
    topology: topology.with({ ...topology.fields, variables }).value,
    problems,
    warnings: read.warnings,
    ...defined({ transitionVariables: read.transitionVariables }),
    objects: [writeCluster(cluster, clusterClass, [infrastructure, controlPlane]), infrastructure, controlPlane, ...objects],
  };
};
