import { ANY_REGISTRY, hasApiPath, registryName } from '../cluster-egress.ts';
import { CA_KEY } from '../convert/helm-releases.ts';
import { itemsAt, problemsAt, textAt, type ManifestDocument, type Path } from '../read/manifest-document.ts';
import type { ManifestProblem } from '../read/manifest-problem.ts';
import { readSecretText } from '../read/provided-data.ts';
import { readCertificateEnd } from '../read/provided-pki.ts';
import { findResource, ofKind, type Resource } from '../read/read-resources.ts';
import { readLogin } from '../read/repository-login.ts';
import { NO_CA } from './helm-rules.ts';
import { notUsed } from './warning.ts';
import type { Wrong } from './wrong.ts';
import { hasStandIn } from '../secrets/stand-in.ts';

/** A field of a ClusterEgress that may name a Secret. `loginFor` is the host whose login it holds; undefined: it holds authorities. */
type SecretField = { readonly path: Path; readonly loginFor?: string };

export const listEgressSecrets = (document: ManifestDocument): readonly SecretField[] => [
  { path: ['spec', 'caSecret', 'name'] },
  { path: ['spec', 'proxy', 'credentialsSecret', 'name'], loginFor: textAt(document, ['spec', 'proxy', 'url']) ?? '' },
  ...itemsAt(document, ['spec', 'registries']).flatMap((_entry, index) => {
    const at = (...path: Path): Path => ['spec', 'registries', index, ...path];
    return [{ path: at('caSecret', 'name') }, { path: at('credentialsSecret', 'name'), loginFor: textAt(document, at('host')) ?? '' }];
  }),
];

const NO_LOGIN: Wrong = {
  reason: 'Not found',
  message: 'this Secret has no login for this host',
  expected: "give it the keys username and password, or Docker's .dockerconfigjson with this host in auths",
};

/** Checks what the Secrets of a ClusterEgress hold. Never quotes a Secret. */
export const checkEgressRules = (resources: readonly Resource[]): readonly ManifestProblem[] =>
  ofKind(resources, 'ClusterEgress').flatMap(({ document }) =>
    listEgressSecrets(document).flatMap(({ path, loginFor }) => {
      const name = textAt(document, path);
      const secret = name === undefined ? undefined : findResource(resources, 'Secret', name)?.manifest;
      if (secret === undefined) return [];
      if (loginFor !== undefined) return problemsAt(document, path, readLogin(secret, loginFor) === undefined ? NO_LOGIN : undefined);
      const text = readSecretText(secret, CA_KEY);
      return problemsAt(document, path, readCertificateEnd(text) === undefined && !hasStandIn(text) ? NO_CA : undefined);
    }),
  );

const judgeMirrorPath = (mirror: string): Wrong | undefined => {
  const { origin, pathname } = new URL(mirror);
  const path = pathname.replace(/\/+$/, '');
  if (path === '' || hasApiPath(mirror)) return undefined;
  return {
    reason: 'Differs',
    message: `containerd will ask for ${path}/v2/IMAGE, but Harbor and many other registries serve /v2${path}/IMAGE`,
    expected: `write the whole path: "${origin}/v2${path}", or else "${origin}${path}/v2"`,
  };
};

/** `hosts` are those of all entries, and `mirrors` the URLs of all their mirrors. */
const judgeRegistryHost = (host: string, hosts: readonly string[], mirrors: readonly URL[]): Wrong | undefined => {
  if (host === ANY_REGISTRY || mirrors.some((mirror) => mirror.host === host)) return undefined;
  const meant = mirrors.find((mirror) => mirror.hostname === host.replace(/:\d+$/, '') && !hosts.includes(mirror.host));
  if (meant !== undefined) {
    return notUsed(`it does not apply to the mirror ${meant.origin}, because the port counts`, `write "${meant.host}"`);
  }
  if (/(^|\.)hub\.docker\.(com|io)$|^registry\.docker\.io$/.test(host)) {
    return notUsed('it does not apply to images such as nginx or docker.io/library/nginx', 'write "docker.io"');
  }
  if (/[.:]|^localhost$/.test(host)) return undefined;
  return notUsed('in the name of an image, a host has a dot or a port', 'write one such as "docker.io"');
};

/** Warns of entries for registries that containerd would not use as the user means them. */
export const findIdleRegistries = (resources: readonly Resource[]): readonly ManifestProblem[] =>
  ofKind(resources, 'ClusterEgress').flatMap(({ document, manifest }) => {
    const registries = manifest?.spec.registries ?? [];
    const hosts = registries.map(({ host }) => registryName(host));
    const all = registries.flatMap(({ mirrors = [] }) => mirrors.map((mirror) => new URL(mirror)));
    return registries.flatMap(({ host, mirrors = [], ...entry }, index) => {
      const at = (path: Path, wrong: Wrong | undefined) => problemsAt(document, ['spec', 'registries', index, ...path], wrong);
      const name = registryName(host);
      const bare = mirrors.map((mirror) => new URL(mirror).host).find((mirror) => !hosts.includes(registryName(mirror)));
      const notOfMirror =
        bare === undefined
          ? undefined
          : notUsed(
              `it applies to ${name} itself, not to its mirror`,
              `add an entry with the host "${bare}", and the mirror's settings if it has any`,
            );
      const repeated: Wrong = {
        reason: 'Differs',
        message: 'is a second name of Docker Hub, which has only one login',
        expected: 'write one entry for "docker.io"',
      };
      return [
        ...at(['host'], hosts.indexOf(name) < index ? repeated : judgeRegistryHost(name, hosts, all)),
        ...mirrors.flatMap((mirror, number) => at(['mirrors', number], judgeMirrorPath(mirror))),
        ...(['caSecret', 'insecureSkipVerify'] as const).flatMap((field) => (entry[field] ? at([field], notOfMirror) : [])),
      ];
    });
  });
