import type { ExtraArg } from '../kubeadm/extra-args.ts';

/**
 * Says which of a cluster's flags a temporary etcd or API server gets. These are lists of what is allowed, because the servers run on the
 * worker's host, where other flags could name a file, a port or another server.
 */

/** Flags that decide which stored objects an API server finds and serves. */
const forReading = /^(?:etcd-prefix|feature-gates|runtime-config.*|emulat.*|min-compatibility-version|service-.*-range)$/;

/** Further flags whose values an API server checks when it starts. */
const forRehearsal =
  /^(?:(?:en|dis)able-admission-plugins|tls-(?:min-version|cipher-suites|curve-preferences)|max-.*-inflight|default-.*-seconds|storage-(?:backend|media-type)|event-ttl|goaway-chance|show-hidden-metrics-for-version|api-audiences|service-account-max-token-expiration|watch-cache-sizes|allow-privileged|profiling)$/;

const ofEtcd =
  /^(?:feature-gates|auto-compaction-.*|snapshot-count|max-(?:request-bytes|txn-ops|wals)|cipher-suites|tls-m..-version|log-level)$/;

/** Plugins that would call others, or could refuse the writes with which an API server starts. */
const withheldPlugins = [
  'MutatingAdmissionWebhook',
  'ValidatingAdmissionWebhook',
  'MutatingAdmissionPolicy',
  'ValidatingAdmissionPolicy',
  'ImagePolicyWebhook',
  'EventRateLimit',
];

export const writeFlag = ({ name, value }: ExtraArg): string => `--${name}=${value}`;

export function readFlags(command: readonly string[]): readonly ExtraArg[] {
  return command.flatMap((word) => {
    const [, name, value = 'true'] = /^--([^=]+)(?:=(.*))?$/s.exec(word) ?? [];
    return name === undefined ? [] : [{ name, value }];
  });
}

export function chooseApiServerFlags(given: readonly ExtraArg[], purpose: 'reading' | 'rehearsal'): readonly string[] {
  const chosen = given.filter(({ name }) => forReading.test(name) || (purpose === 'rehearsal' && forRehearsal.test(name)));
  return [...chosen.map(withoutWithheld), { name: 'disable-admission-plugins', value: withheldPlugins.join() }].map(writeFlag);
}

function withoutWithheld(flag: ExtraArg): ExtraArg {
  if (flag.name !== 'enable-admission-plugins') return flag;
  const plugins = flag.value.split(',').filter((plugin) => !withheldPlugins.includes(plugin));
  return { ...flag, value: plugins.join() };
}

export function chooseEtcdFlags(given: readonly ExtraArg[]): readonly string[] {
  return given.filter(({ name }) => ofEtcd.test(name)).map(writeFlag);
}
