/**
 * A text that may be a secret, in one of three forms.
 * - plain: only inside the process that read the manifest
 * - sealed: only between CLI and worker (base64, encrypted to the store's public key)
 * - ref: in workflows and in the store's records
 */
export type SecretValue = { readonly plain: string } | { readonly sealed: string } | { readonly ref: string };
