import { registryName, type ClusterEgress, type Registry } from '../cluster-egress.ts';
import { defined } from '../defined.ts';
import { findManifest } from '../read/find-manifest.ts';
import { readSecretText } from '../read/provided-data.ts';
import { findResource, type Resource } from '../read/read-resources.ts';
import { readLogin } from '../read/repository-login.ts';
import { CA_KEY } from './helm-releases.ts';

type Named = { readonly name: string } | undefined;

const toUniform = (url: string): string => new URL(url).href.replace(/\/+$/, '');

const byHost = (a: Registry, b: Registry): number => (a.host < b.host ? -1 : 1);

/** Makes one entry of those for Docker Hub's names. Where they differ, that for docker.io wins, because it is sorted first. */
const mergeRegistries = (registries: readonly Registry[]): readonly Registry[] =>
  [...Map.groupBy(registries.toSorted(byHost), ({ host }) => registryName(host))]
    .map(([host, same]) => ({
      ...same.reduce((first, next) => ({ ...next, ...first })),
      host,
      mirrors: [...new Set(same.flatMap(({ mirrors }) => mirrors))],
    }))
    .toSorted(byHost);

export const convertEgress = (resources: readonly Resource[]): ClusterEgress | undefined => {
  const spec = findResource(resources, 'ClusterEgress')?.manifest?.spec;
  if (spec === undefined) return undefined;
  const { proxy, caSecret, registries = [] } = spec;
  const authority = (named: Named) => named && { plain: readSecretText(findManifest(resources, 'Secret', named.name), CA_KEY) };
  const login = (named: Named, host: string) =>
    named && { plain: JSON.stringify(readLogin(findManifest(resources, 'Secret', named.name), host)) };
  const convertRegistry = ({ host, mirrors = [], ...entry }: (typeof registries)[number]): Registry => ({
    host: host.toLowerCase(),
    mirrors: mirrors.map(toUniform),
    ...defined({
      credentials: login(entry.credentialsSecret, host),
      caCertificates: authority(entry.caSecret),
      insecureSkipVerify: entry.insecureSkipVerify || undefined,
    }),
  });
  return {
    ...defined({
      proxy: proxy && {
        url: toUniform(proxy.url),
        // Not all programs understand "*.example.com".
        noProxy: [...new Set(proxy.noProxy?.map((entry) => entry.toLowerCase().replace(/^\*/, '')))].toSorted(),
        ...defined({ credentials: login(proxy.credentialsSecret, proxy.url) }),
      },
      caCertificates: authority(caSecret),
    }),
    registries: mergeRegistries(registries.map(convertRegistry)),
  };
};
