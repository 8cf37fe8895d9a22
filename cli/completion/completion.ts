export type Candidate = { readonly value: string; readonly description?: string };

export type NameKind = 'cluster' | 'machine' | 'operation' | 'owner' | 'target' | 'host';

/** What a shell can complete at the cursor. */
export type Completion = {
  /** Completion candidates that the CLI knows without Temporal, such as commands and flags. */
  readonly candidates: readonly Candidate[];
  /** Object names to complete, which must be fetched from Temporal. `prefix`: text before each name, for example "cluster/". */
  readonly names?: { readonly kind: NameKind; readonly prefix: string; readonly cluster?: string };
  readonly files: boolean;
};
