import type { Cloud } from '../../api/read/clouds-yaml.ts';

type Values = Readonly<Record<string, unknown>>;

/** Keys that ask Keystone for a scope. An application credential has its own scope, and Keystone refuses a request for one. */
const SCOPE = /^(project|tenant|domain|system|trust)([_-]|$)/;

const omit = (values: Values, keys: RegExp): Values => Object.fromEntries(Object.entries(values).filter(([key]) => !keys.test(key)));

/**
 * Rewrites a cloud of a clouds.yaml so that the `openstack` program can log in with it. Cluster API's provider ignores empty values and
 * the keys that its login method does not need, but the program fails on them.
 */
export function adaptAuth({ auth: written, ...settings }: Cloud): Values {
  const filled = Object.entries(written).filter(([, value]) => value !== '' && value !== null);
  const given: Values = Object.fromEntries(filled.map(([key, value]) => [key.replaceAll('-', '_'), value]));
  const auth = omit(given, /^(default_domain|allow_reauth)$/);
  const type = String(settings['auth_type']);
  if ('application_credential_secret' in auth && !('password' in auth && type.includes('password'))) {
    // Keystone needs the user's domain for a credential that is given by its name.
    const credential = { ...omit(omit(auth, SCOPE), /^password$/), ...inheritDomain(given, 'user') };
    return { ...omit(settings, SCOPE), auth_type: 'v3applicationcredential', auth: withVersion(credential) };
  }
  const login = {
    ...('password' in auth ? omit(auth, /^application_credential_/) : auth),
    ...('default_domain' in given ? { ...inheritDomain(given, 'user'), ...inheritDomain(given, 'project') } : {}),
  };
  return { ...settings, auth: type.startsWith('v3') ? withVersion(login) : login };
}

/** Returns the domain for a user or project that has none of its own: domain_name, else domain_id, else default_domain. */
function inheritDomain(auth: Values, owner: 'user' | 'project'): Values {
  const [id, name] = [`${owner}_domain_id`, `${owner}_domain_name`];
  if (id in auth || name in auth) return {};
  return 'domain_name' in auth ? { [name]: auth['domain_name'] } : { [id]: auth['domain_id'] ?? auth['default_domain'] };
}

/** Appends /v3 to an auth_url that lacks it, because the program's login methods that begin with "v3" do not discover the version. */
function withVersion(auth: Values): Values {
  const url = auth['auth_url'];
  return typeof url !== 'string' || /\/v3[\d.]*\/*$/.test(url) ? auth : { ...auth, auth_url: url.replace(/\/*$/, '/v3') };
}
