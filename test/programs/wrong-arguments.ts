const OIDC = { 'oidc-issuer-url': 'https://issuer.example', 'oidc-client-id': 'demo' };

/** Arguments with which no API server starts, with Slipway's refusal and the API server's own error. */
export const WRONG_ARGUMENTS: readonly (readonly [args: Readonly<Record<string, string>>, refusal: RegExp, error: RegExp])[] = [
  [{ 'insecure-port': '0' }, /has no flag --insecure-port/, /unknown flag/],
  [{ 'event-ttl': '2d' }, /cannot read this value.*a duration/, /invalid argument "2d"/],
  [{ 'audit-log-maxage': '30d' }, /cannot read this value.*a whole number/, /invalid argument "30d"/],
  [{ profiling: 'no' }, /cannot read this value.*"true" or "false"/, /invalid argument "no"/],
  [{ 'feature-gates': 'RemoveSelfLink=false' }, /has no feature gate RemoveSelfLink/, /unrecognized feature gate/],
  [{ 'feature-gates': 'NodeSwap' }, /neither true nor false/, /missing bool value|invalid/],
  [{ 'feature-gates': 'CPUManagerPolicyOptions=false' }, /has locked the feature gate/, /feature is locked/],
  [{ 'enable-admission-plugins': 'PodSecurityPolicy' }, /has no admission plugin PodSecurityPolicy/, /PodSecurityPolicy\W+ is unknown/],
  [{ 'disable-admission-plugins': 'NodeRestriction' }, /both enabled by kubeadm and disabled/, /overlapped/],
  [{ 'admission-control': 'LimitRanger' }, /--enable-admission-plugins, which kubeadm sets/, /mutually exclusive/],
  [{ 'service-account-signing-endpoint': '/tmp/file' }, /which kubeadm sets/, /mutually exclusive/],
  [{ ...OIDC, 'authentication-config': '/tmp/file' }, /both --oidc-client-id and --authentication-config/, /mutually exclusive/],
  [{ 'oidc-issuer-url': 'https://issuer.example' }, /without --oidc-client-id/, /must be specified together/],
  [{ 'authorization-mode': 'RBAC', 'authorization-config': '/tmp/file' }, /both --authorization-mode and/, /can not be specified when/],
  [{ 'authorization-mode': 'Node,RBAC,Webhook' }, /without --authorization-webhook-config-file/, /config file not passed/],
  [{ 'authorization-webhook-config-file': '/tmp/file' }, /without --authorization-mode=Webhook/, /without mode Webhook/],
  [{ 'authorization-mode': 'ABAC' }, /without --authorization-policy-file/, /policy file not passed/],
  [{ 'authorization-policy-file': '/tmp/file' }, /without --authorization-mode=ABAC/, /without mode ABAC/],
];
