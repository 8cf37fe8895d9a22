/** Rewrites a MachinePool, and a worker Machine of its own, as a MachineDeployment with templates. */
import { GROUPS } from '../kinds.ts';
import { notUsed } from '../validation/warning.ts';
import type { ManifestProblem } from './manifest-problem.ts';
import { isMadeByController, withoutWritten } from './saved-objects.ts';
import { deriveDocument, trace, type Traced } from './traced.ts';
import type { ReadDocuments } from './yaml-documents.ts';

/** Matches the kinds that describe the machines of a pool or a Machine. */
const PART = /^(KubeadmConfig|(Docker|Dev|SSH|OpenStack)Machine|(Docker|Dev)MachinePool)$/;

const templateKindOf = (kind: Traced): Traced => kind.with(`${kind.text.replace(/Pool$/, '')}Template`);

const specOf = (owner: Traced): Traced => (owner.at('kind').text === 'Machine' ? owner.at('spec') : owner.at('spec', 'template', 'spec'));

const referencesOf = (owner: Traced): readonly Traced[] => [
  specOf(owner).at('bootstrap', 'configRef'),
  specOf(owner).at('infrastructureRef'),
];

const isOwner = (object: Traced): boolean =>
  object.at('apiVersion').text.startsWith(`${GROUPS.core}/`) &&
  /^Machine(Pool)?$/.test(object.at('kind').text) &&
  !object.at('metadata', 'labels', 'cluster.x-k8s.io/control-plane').isSet;

const toTemplate = (part: Traced): Traced => {
  const { providerIDList: _written, template, ...fields } = part.at('spec').fields;
  const spec = part.at('spec').with({ ...fields, ...(part.at('kind').text === 'DockerMachinePool' ? template?.fields : { template }) });
  return part.with({ ...part.fields, kind: templateKindOf(part.at('kind')), spec: { template: { spec } } });
};

const toDeployment = (owner: Traced): Traced => {
  const spec = specOf(owner);
  const [configRef, infrastructureRef] = referencesOf(owner).map((reference) =>
    PART.test(reference.at('kind').text) ? reference.with({ ...reference.fields, kind: templateKindOf(reference.at('kind')) }) : reference,
  );
  const { failureDomains, providerIDList: _written, ...ofPool } = owner.at('spec').fields;
  const bootstrap = spec.at('bootstrap').with({ ...spec.at('bootstrap').fields, configRef });
  const machineSpec = spec.with({ failureDomain: failureDomains?.at(0), ...spec.fields, bootstrap, infrastructureRef });
  const { labels, annotations, ...head } = owner.at('metadata').fields;
  const fields =
    owner.at('kind').text === 'Machine'
      ? {
          metadata: head,
          spec: { clusterName: spec.at('clusterName'), replicas: 1, template: { metadata: { labels, annotations }, spec: machineSpec } },
        }
      : { spec: { ...ofPool, template: { ...ofPool['template']?.fields, spec: machineSpec } } };
  return owner.with({ ...owner.fields, kind: 'MachineDeployment', ...fields });
};

const checkDomains = (owner: Traced): readonly ManifestProblem[] => {
  const domains = owner.at('spec', 'failureDomains');
  if (domains.items.length <= 1) return [];
  return [domains.problem({ reason: 'Unsupported value', message: 'a pool is in one failure domain', expected: 'write a pool for each' })];
};

/** Also leaves out Namespaces, which only a management cluster needs. */
export const asDeployments = ({ documents, problems, warnings }: ReadDocuments): ReadDocuments => {
  const objects = documents.map((document) => (isMadeByController(document) ? undefined : trace(withoutWritten(document).document)));
  const owners = objects.filter((object) => object !== undefined).filter(isOwner);
  const referred = new Set(owners.flatMap(referencesOf).map((reference) => `${reference.at('kind').text}/${reference.at('name').text}`));
  const namespaces = objects.filter((object) => object?.at('kind').text === 'Namespace');
  return {
    documents: documents.flatMap((document, index) => {
      const object = objects[index];
      if (object === undefined) return document;
      if (isOwner(object)) return deriveDocument(toDeployment(object));
      const [kind, name] = [object.at('kind').text, object.at('metadata', 'name').text];
      if (PART.test(kind) && referred.has(`${kind}/${name}`)) return deriveDocument(toTemplate(object));
      return kind === 'Namespace' ? [] : document;
    }),
    problems: [...problems, ...owners.flatMap(checkDomains)],
    warnings: [...warnings, ...namespaces.flatMap((each) => each?.at('kind').problem(notUsed('Slipway needs no Namespace objects')) ?? [])],
  };
};
