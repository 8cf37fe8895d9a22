import { DEFAULT_HOST } from '../defaults.ts';
import { nameHost, SSH_KEY_SECRET } from '../host-pool.ts';
import { problemAt, type Path } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { decodeText, readSecretData } from '../read/provided-data.ts';
import { ofKind, type Resource } from '../read/read-resources.ts';
import { listKeyReferences, listVariableSources } from '../read/secret-sources.ts';
import { isObjectName } from './names.ts';
import { placeOf } from './provided-rules.ts';
import { checkPrivateKey } from './ssh-private-keys.ts';
import type { Wrong } from './wrong.ts';
import { checkVariableValue } from '../schema/provisioner.ts';

/** Checks SSHHostPools: each host is listed once, and the Secrets that the pools name hold SSH keys. */
export const checkHostPools = (resources: readonly Resource[]): readonly ManifestProblem[] => [
  ...checkHosts(resources),
  ...checkKeys(resources),
  ...checkVariables(resources),
];

const NO_NAME: Wrong = {
  reason: 'Required value',
  message: 'is missing: an IPv6 address cannot be the name',
  expected: 'write a name such as "node-1"',
};
const SAME_ADDRESS: Wrong = {
  reason: 'Duplicate value',
  message: 'another host of the file has this address and port',
  expected: 'keep one of them',
};
const SAME_NAME: Wrong = { reason: 'Duplicate value', message: 'another host of the file has this name', expected: 'use another name' };

/** Checks the hosts of all pools in the file together, because they share one inventory. */
const checkHosts = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const known = new Set<string>();
  const isKnown = (one: string): boolean => known.size === known.add(one).size;
  return ofKind(resources, 'SSHHostPool').flatMap(({ document, manifest }) =>
    (manifest?.spec.hosts ?? []).flatMap((host, index) => {
      const at = (field: string, wrong: Wrong): readonly ManifestProblem[] => [problemAt(document, ['spec', 'hosts', index, field], wrong)];
      const name = nameHost(host);
      if (!isObjectName(name)) return at('name', NO_NAME);
      const port = host.port ?? manifest?.spec.port ?? DEFAULT_HOST.port;
      const [isSameAddress, isSameName] = [isKnown(`${host.address.toLowerCase()} ${port}`), isKnown(name)];
      if (isSameAddress) return at('address', SAME_ADDRESS);
      return isSameName ? at(host.name === undefined ? 'address' : 'name', SAME_NAME) : [];
    }),
  );
};

const checkKeys = (resources: readonly Resource[]): readonly ManifestProblem[] => {
  const named = new Set(listKeyReferences(resources).map(({ secret }) => secret));
  return ofKind(resources, 'Secret')
    .filter(({ name }) => named.has(name))
    .flatMap((secret) => {
      const at = (path: Path, wrong: Wrong | undefined): readonly ManifestProblem[] =>
        wrong === undefined ? [] : [problemAt(secret.document, path, wrong)];
      if (secret.manifest === undefined) return [];
      const { type, key } = SSH_KEY_SECRET;
      if (secret.manifest.type !== type) {
        return at(['type'], {
          reason: 'Unsupported value',
          message: 'is not the type of a Secret that holds an SSH key',
          expected: `use "${type}"`,
        });
      }
      const value = readSecretData(secret.manifest).get(key);
      return at(
        placeOf(secret, key),
        value === undefined
          ? { reason: 'Required value', message: 'is missing', expected: 'write the private key into it' }
          : checkPrivateKey(decodeText(value) ?? ''),
      );
    });
};

const checkVariables = (resources: readonly Resource[]): readonly ManifestProblem[] =>
  listVariableSources(resources).flatMap(({ document, path, secret: name, key }) => {
    const secret = ofKind(resources, 'Secret').find((resource) => resource.name === name);
    if (secret?.manifest === undefined || key === undefined) return [];
    const data = readSecretData(secret.manifest);
    const value = data.get(key);
    if (value === undefined) {
      const expected = data.size === 0 ? 'add it there' : `use one of ${[...data.keys()].join(', ')}`;
      return [problemAt(document, [...path, 'key'], { reason: 'Not found', message: `Secret ${name} has no such key`, expected })];
    }
    const wrong = checkVariableValue(decodeText(value) ?? '\0');
    return wrong === undefined ? [] : [problemAt(document, [...path, 'key'], wrong)];
  });
