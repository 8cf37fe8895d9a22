import { textAt, type ManifestDocument, type Path } from '../read/manifest-document.ts';

/** Stands for a secret that `validate`, or the plan of a user who may only read, does not have. It never reaches an apply. */
export const STAND_IN = 'slipway-stand-in-for-a-secret';

const OBJECT = JSON.stringify({ apiVersion: 'v1', kind: 'ConfigMap', metadata: { name: STAND_IN, namespace: 'default' } });

/** Returns a value of the form that its field needs. Checks of keys, certificates and hashes let it pass. */
export const standInFor = (document: ManifestDocument, path: Path): string => {
  const isYaml =
    /\.(ya?ml|json)$|^valuesTemplate$/.test(String(path.at(-1))) || textAt(document, ['type'])?.endsWith('/resource-set') === true;
  const text = isYaml ? OBJECT : STAND_IN;
  return path[0] === 'data' && textAt(document, ['kind']) === 'Secret' ? btoa(text) : text;
};

export const hasStandIn = (text: string): boolean => text.includes(STAND_IN) || text.includes(btoa(STAND_IN));
