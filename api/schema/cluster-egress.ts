import ipaddr from 'ipaddr.js';
import { z } from 'zod';
import { ANY_REGISTRY } from '../cluster-egress.ts';
import { checkObjectName, isServerName } from '../validation/names.ts';
import { checkThat, type Check } from '../validation/wrong.ts';
import { addWrong, list, object, text } from './fields.ts';
import { headOf, status } from './metadata.ts';

const checkNoLogin = checkThat((address) => !address.includes('@'), {
  reason: 'Forbidden',
  message: 'must not hold a login',
  expected: 'put the login into a Secret, and name it in credentialsSecret',
});

/** @param path matches the paths that the URL may have */
const checkUrl =
  (example: string, path: RegExp): Check<string> =>
  (address) => {
    const url = URL.parse(address);
    const isValid = url !== null && /^https?:$/.test(url.protocol) && isServerName(url.hostname) && url.search + url.hash === '';
    return isValid && path.test(url.pathname)
      ? undefined
      : { message: 'is not a valid address', expected: `write one such as "${example}"` };
  };

const isHostAndPort = (value: string): boolean => /^[^:]+(:\d{1,5})?$/.test(value) && isServerName(value.replace(/:\d+$/, ''));

const checkRegistry = checkThat((host) => host === ANY_REGISTRY || isHostAndPort(host), {
  message: 'is not the host of a registry',
  expected: `write it as in the names of images, such as "registry.example.com:5000", or "${ANY_REGISTRY}"`,
});

const checkDirect = checkThat((entry) => isHostAndPort(entry.replace(/^\*?\./, '')) || ipaddr.IPv4.isValidCIDR(entry), {
  message: 'is not a host, a domain or a network',
  expected: 'write one entry such as ".example.com" or "10.0.0.0/8"',
});

const secret = (description: string) =>
  object({ name: text(checkObjectName) })
    .optional()
    .describe(description);

const registry = object({
  host: text(checkNoLogin, checkRegistry).describe(
    'As in the names of images. `*` stands for all that have no mirrors or authority of their own.',
  ),
  mirrors: list(text(checkNoLogin, checkUrl('https://mirror.example.com:5000', /^[\w./-]*$/)), { max: 10, key: (url) => url })
    .optional()
    .describe("URLs that are asked first. A path that has `/v2` is used as it is. For a mirror's login, add an entry with its host."),
  credentialsSecret: secret("A Secret with `username` and `password`, or with Docker's `.dockerconfigjson`."),
  caSecret: secret("A Secret whose `ca.crt` has the registry's certificate authority."),
  insecureSkipVerify: z.boolean().optional().describe('Accepts any certificate of this registry.'),
}).superRefine((entry, context) => {
  for (const field of ['credentialsSecret', 'caSecret', 'insecureSkipVerify'] as const) {
    if (entry.host !== ANY_REGISTRY || !entry[field]) continue;
    addWrong(context, [field], {
      reason: 'Forbidden',
      message: 'would apply to every registry',
      expected: "move it to an entry with the mirror's host",
    });
  }
});

/** Schema of Slipway's ClusterEgress kind. */
export const clusterEgressSchema = object({
  ...headOf('ClusterEgress'),
  spec: object({
    clusterName: text().describe('Name of the Cluster.'),
    proxy: object({
      url: text(checkNoLogin, checkUrl('http://proxy.example.com:3128', /^\/$/)).describe('Used for HTTP and HTTPS.'),
      noProxy: list(text(checkDirect), { max: 200 })
        .optional()
        .describe("Hosts, domains and networks that are reached directly. Slipway adds the cluster's networks, Machines and endpoint."),
      credentialsSecret: secret('A Secret with `username` and `password`.'),
    }).optional(),
    caSecret: secret('A Secret whose `ca.crt` has certificate authorities that the Machines and helm trust.'),
    registries: list(registry, { max: 100, key: ({ host }) => host.toLowerCase() }).optional(),
  }),
  status,
});
