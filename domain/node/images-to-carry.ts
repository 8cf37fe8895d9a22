/**
 * Returns the container images to copy to a Machine: those of `repositories` that the source Machine has (`there`) and the target lacks
 * (`here`). A repository is named by its last part, for example "kube-proxy".
 */
export function imagesToCarry({
  there,
  here,
  repositories,
}: Record<'there' | 'here' | 'repositories', readonly string[]>): readonly string[] {
  return there.filter((image) => !here.includes(image) && repositories.includes(repositoryOf(image)));
}

/**
 * Returns the last part of an image's repository: "coredns" for "registry.k8s.io/coredns/coredns:v1.12.1". Returns an
 * empty string for an image with only a digest.
 */
function repositoryOf(image: string): string {
  return /([^/:@]+):[^/:@]+$/.exec(image)?.[1] ?? '';
}
