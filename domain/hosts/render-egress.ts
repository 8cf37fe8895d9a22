import { ANY_REGISTRY, hasApiPath, registryName, type ClusterEgress, type Registry } from '../../api/cluster-egress.ts';
import type { Login } from '../../api/helm-release.ts';
import type { SecretValue } from '../../api/secrets/secret-value.ts';
import { authoritiesPath, dropInOf, hostsFolder, mergedConfigPath, ownConfigPath, registriesPath } from './egress-scripts.ts';
import { egressFolder, proxyVariables, proxyVariablesPath } from './system/proxy.ts';

export type EgressFile = { readonly path: string; readonly content: string; readonly mode: string };

/** The plain texts of a ClusterEgress's secrets. */
export type Revealed = { readonly text: (value: SecretValue) => string; readonly login: (value: SecretValue) => Login };

/** Only root may read them, because some hold logins. */
const privately = (path: string, lines: readonly string[]): EgressFile => ({ path, content: `${lines.join('\n')}\n`, mode: '0600' });

const publicly = (path: string, lines: readonly string[]): EgressFile => ({ ...privately(path, lines), mode: '0644' });

/** Returns the files that the package manager needs. `own` lists what is reached without the proxy. */
export function renderForSystem(
  { proxy, caCertificates }: ClusterEgress,
  revealed: Revealed,
  own: readonly string[],
): readonly EgressFile[] {
  const variables = proxy && proxyVariables(proxy, proxy.credentials && revealed.login(proxy.credentials), own);
  return [
    ...(variables === undefined
      ? []
      : [
          privately(
            proxyVariablesPath,
            Object.entries(variables).map(([name, value]) => `${name}='${value}'`),
          ),
        ]),
    ...(caCertificates === undefined ? [] : [publicly(authoritiesPath, [revealed.text(caCertificates).trim()])]),
  ];
}

/** Returns the files for containerd and the kubelet. */
export function renderForRuntime({ registries }: ClusterEgress, revealed: Revealed): readonly EgressFile[] {
  const withProxy = ['[Service]', `EnvironmentFile=-${proxyVariablesPath}`];
  return [
    publicly(dropInOf('kubelet'), withProxy),
    // config.toml stays as it is, because upgrades write it anew. Its `imports` would replace the whole plugin's settings in containerd 1.6.
    publicly(dropInOf('containerd'), [
      ...withProxy,
      'ExecStart=',
      `ExecStart=/bin/sh -c '(umask 077; cat ${ownConfigPath} ${registriesPath} >${mergedConfigPath}) && exec containerd --config ${mergedConfigPath}'`,
    ]),
    privately(registriesPath, ['', ...renderRegistryTable(), ...registries.flatMap((registry) => renderLogin(registry, revealed))]),
    ...registries.flatMap((registry) => [
      ...(registry.caCertificates === undefined ? [] : [publicly(authorityOf(registry), [revealed.text(registry.caCertificates)])]),
      ...renderHosts(registry, registries),
    ]),
  ];
}

const registryTable = 'plugins."io.containerd.grpc.v1.cri".registry';

export const renderRegistryTable = (): readonly string[] => [`[${registryTable}]`, `config_path = "${hostsFolder}"`];

/** A string of JSON is one of TOML too, except for the character DEL. */
const toToml = (text: string): string => JSON.stringify(text).replaceAll('\u007f', '\\u007f');

function renderLogin({ host, credentials }: Registry, revealed: Revealed): readonly string[] {
  if (credentials === undefined) return [];
  const { username, password } = revealed.login(credentials);
  // containerd looks a login up by the host that it connects to.
  const server = host === 'docker.io' ? 'registry-1.docker.io' : host;
  return [`[${registryTable}.configs.${toToml(server)}.auth]`, `username = ${toToml(username)}`, `password = ${toToml(password)}`];
}

const authorityOf = ({ host }: Registry): string => `${egressFolder}/${host}.crt`;

function renderTls(registry: Registry | undefined): readonly string[] {
  return [
    ...(registry?.caCertificates === undefined ? [] : [`ca = ${toToml(authorityOf(registry))}`]),
    ...(registry?.insecureSkipVerify === true ? ['skip_verify = true'] : []),
  ];
}

/** Returns a registry's hosts.toml. One with only a login gets none, so that the owner's file or the mirrors for all registries apply. */
function renderHosts(registry: Registry, all: readonly Registry[]): readonly EgressFile[] {
  const mirrors = registry.mirrors.flatMap((mirror) => {
    const { host } = new URL(mirror);
    return [
      `[host.${toToml(mirror)}]`,
      'capabilities = ["pull", "resolve"]',
      ...(hasApiPath(mirror) ? ['override_path = true'] : []),
      ...renderTls(all.find((other) => other.host === host || other.host === registryName(host))),
    ];
  });
  const tls = renderTls(registry);
  if (mirrors.length + tls.length === 0) return [];
  // containerd 1.6 refuses a file without the table `host`.
  return [publicly(`${egressFolder}/hosts/${registry.host === ANY_REGISTRY ? '_default' : registry.host}`, [...tls, '[host]', ...mirrors])];
}
