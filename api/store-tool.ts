import type { StoreAddress } from './store-address.ts';

/** Result of copying Slipway's store to another location. The keys appear in JSON output, so they must not change. */
export type StoreCopy = {
  /** ID of the store. The copy has the same ID as the source. */
  readonly id: string;
  readonly from: string;
  readonly to: string;
  /** Number of values that were copied; `bytes` is their total size. */
  readonly count: number;
  readonly bytes: number;
  /** Digest ("sha256:…") of all keys and values, which is the same for the source store and its copy. */
  readonly digest: string;
};

/** Request of the CLI to workers/store-tool.ts. It is sent as a message, not as arguments, because an address may contain a password. */
export type StoreToolRequest =
  | { readonly kind: 'copy'; readonly from: StoreAddress; readonly to: StoreAddress }
  | { readonly kind: 'generateKey'; readonly path: string }
  /** Without `path`, the key in Slipway's home is replaced by a new one. */
  | { readonly kind: 'changeKey'; readonly path?: string };

export type StoreToolAnswer =
  | { readonly kind: 'copied'; readonly copy: StoreCopy }
  | { readonly kind: 'generated' }
  | { readonly kind: 'changed'; readonly count: number; readonly damaged: readonly string[]; readonly path: string }
  | { readonly kind: 'refused' | 'failed'; readonly message: string };
