import { OIDC_DEFAULTS } from '../oidc-login.ts';
import { readCertificateEnd } from '../read/provided-pki.ts';
import { checkThat, type Check } from '../validation/wrong.ts';
import { list, object, text } from './fields.ts';
import { headOf, status, textMap } from './metadata.ts';

const checkIssuer = checkThat((url) => /^https:\/\/[a-z\d.-]{1,253}(:\d{1,5})?(\/[\w.~:/-]{0,500})?$/i.test(url) && URL.canParse(url), {
  message: 'is not an https URL without login, query and fragment',
  expected: 'write the `issuer` of the provider\'s discovery document, such as "https://login.example.com/realms/staff"',
});

/** Matches the paths that providers add to their issuer for the discovery document and the login. */
const ENDPOINT = /\/(\.well-known(\/.*)?|protocol\/openid-connect(\/.*)?|authorize\/?)$/i;

const checkNoEndpoint = checkThat((url) => !ENDPOINT.test(url), {
  message: 'is an endpoint of the provider, not its issuer, so no login would work',
  expected:
    "write the `issuer` of the provider's discovery document: usually that document's URL without /.well-known/openid-configuration",
});

const checkWord = (expected: string) =>
  checkThat(/^[!-~]{1,255}$/, { message: 'must be 1 to 255 ASCII characters without spaces', expected });

const word = (example: string) => text(checkWord(`write one such as "${example}"`));

const checkClaimValue = checkThat(/^\P{Cc}{1,255}$/u, {
  message: 'must be one line of 1 to 255 characters',
  expected: 'write the value that the claim has in a token',
});

/** A prefix must end with a separator, because otherwise "sys" and the provider's group "tem:masters" would make a reserved name. */
const checkPrefix: Check<string> = (prefix) => {
  const expected = 'write one such as "oidc:"';
  if (!/^[a-z\d][\w.:/-]{0,200}[:#]$/i.test(prefix)) {
    return {
      message: 'must be a name that ends with ":" or "#", so that the provider cannot name users and groups of Kubernetes',
      expected,
    };
  }
  return /^(system|kubeadm|slipway):/i.test(prefix)
    ? { reason: 'Forbidden', message: 'would let the provider name users and groups that have rights of their own', expected }
    : undefined;
};

const CERTIFICATE = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g;
/** Longest text of the certificate authorities. It is part of each workflow's input and of kubectl's arguments. */
const AUTHORITY_LENGTH = 16_384;

const checkAuthority = checkThat(
  (pem) =>
    pem.length <= AUTHORITY_LENGTH &&
    pem.replaceAll(CERTIFICATE, '').trim() === '' &&
    (pem.match(CERTIFICATE) ?? ['']).every((certificate) => readCertificateEnd(certificate) !== undefined),
  {
    message: 'must hold only certificates in PEM, at most 16 KiB',
    expected: "write the provider's certificate authority, without its key",
  },
);

const withDefault = (field: keyof typeof OIDC_DEFAULTS, description: string) => ({ description, default: OIDC_DEFAULTS[field] });

/** Schema of Slipway's ClusterLogin kind. */
export const clusterLoginSchema = object({
  ...headOf('ClusterLogin'),
  spec: object({
    clusterName: text().describe('Name of the Cluster.'),
    issuerURL: text(checkIssuer, checkNoEndpoint).describe('URL of the OIDC provider, exactly as in the claim `iss` of its tokens.'),
    clientID: word('kubernetes').describe('The client that kubectl logs in with. Tokens must have it as their audience.'),
    clientSecret: text(checkWord('copy it from the provider'))
      .optional()
      .describe("The client's secret, if the provider demands one. It is stored encrypted, and each kubeconfig of `--oidc` has it."),
    certificateAuthority: text(checkAuthority).optional().describe("PEM certificates for checking the provider, instead of the system's."),
    usernameClaim: word('email').optional().meta(withDefault('usernameClaim', 'Claim that names the user.')),
    usernamePrefix: text(checkPrefix).optional().meta(withDefault('usernamePrefix', 'Put before the name of each user.')),
    groupsClaim: word('groups').optional().meta(withDefault('groupsClaim', "Claim that lists the user's groups.")),
    groupsPrefix: text(checkPrefix).optional().meta(withDefault('groupsPrefix', 'Put before the name of each group.')),
    requiredClaims: textMap({ key: checkWord('name a claim such as "hd"'), value: () => checkClaimValue })
      .optional()
      .describe('Claims that each token must have with these texts, such as `hd: example.com`.'),
    extraScopes: list(word('groups'), { max: 20, key: (scope) => scope })
      .optional()
      .describe('Scopes that kubectl asks for besides `openid`, such as `groups`. Slipway adds those of standard claims, such as `email`.'),
  }),
  status,
});
