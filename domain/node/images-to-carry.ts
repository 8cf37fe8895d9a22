/**
 * Returns the container images that a source Machine has (`there`) and a target Machine lacks (`here`), limited to the given repositories,
 * such as "kube-proxy". A full name in `repositories` selects only that image.
 */
export function imagesToCarry({
  there,
  here,
  repositories,
}: Record<'there' | 'here' | 'repositories', readonly string[]>): readonly string[] {
  return there.filter((image) => !here.includes(image) && [repositoryOf(image), image].some((name) => repositories.includes(name)));
}

/**
 * Returns the last part of an image's repository: "coredns" for "registry.k8s.io/coredns/coredns:v1.12.1". Returns an
 * empty string for an image with only a digest.
 */
function repositoryOf(image: string): string {
  return /([^/:@]+):[^/:@]+$/.exec(image)?.[1] ?? '';
}
