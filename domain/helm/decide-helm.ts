import { DEFAULT_HELM_TIMEOUT_MS, DEFAULT_MAX_HISTORY, type HelmOptions } from '../../api/helm-release.ts';

/** A revision of a release, from the labels of the Secret in which helm stores it. */
export type Revision = {
  readonly number: number;
  /** Helm's status, such as "deployed" or "pending-upgrade". */
  readonly status: string;
  /** Fingerprint of the chart, values and options. Undefined: Slipway made neither this revision nor the one that it follows. */
  readonly fingerprint?: string;
  /** Number of the revision that Slipway gave these labels. helm copies them to later revisions. Slipway 0.2.0 did not write it. */
  readonly labelled?: number;
};

function isOwn({ number, fingerprint, labelled }: Revision, revisions: readonly Revision[]): boolean {
  return fingerprint !== undefined && number === (labelled ?? revisions.find((each) => each.fingerprint === fingerprint)?.number);
}

/** Returns the revision that a person's helm is working on, or was when it died. Slipway changes nothing while there is one. */
export function findForeignPending(revisions: readonly Revision[], { atomic }: HelmOptions): Revision | undefined {
  const [last, before] = revisions.toReversed();
  if (last === undefined || !last.status.startsWith('pending-')) return undefined;
  // With `atomic`, the helm that made the failed revision also makes the rollback.
  const cause = atomic && last.status === 'pending-rollback' && before?.status === 'failed' ? before : last;
  return isOwn(cause, revisions) ? undefined : last;
}

/** Returns the revision whose objects an upgrade changes or deletes. Undefined: helm installs the release. */
export function findCurrent<Found extends Revision>(revisions: readonly Found[]): Found | undefined {
  const last = revisions.at(-1);
  return last?.status === 'uninstalled' ? undefined : (revisions.findLast(({ status }) => status === 'deployed') ?? last);
}

type Decided<Action> = Action & { readonly reasons: readonly string[] };

/** `discard` deletes helm's record of the newest revision, after which the caller decides again. The release's objects stay. */
export type InstallDecision = Decided<{ readonly action: 'none' | 'upgrade' | 'discard' | 'finishUninstall' }>;

/** Decides how to bring a release with these revisions, oldest first, to the wanted one. `findForeignPending` must find none. */
export function decideInstall(
  revisions: readonly Revision[],
  wanted: { readonly fingerprint: string; readonly once: boolean },
): InstallDecision {
  const last = revisions.at(-1);
  if (last === undefined) return { action: 'upgrade', reasons: ['the cluster has no such release'] };
  // Helm refuses to change a pending release. Slipway runs one helm at a time, so its own pending revision is that of a killed one.
  if (last.status.startsWith('pending-')) {
    return { action: 'discard', reasons: [`revision ${last.number} was interrupted`] };
  }
  if (last.status === 'uninstalling') return { action: 'finishUninstall', reasons: ['an uninstall was interrupted'] };
  const isThere = last.status === 'deployed' && (wanted.once || last.fingerprint === wanted.fingerprint);
  return isThere
    ? { action: 'none', reasons: [`revision ${last.number} is deployed already`] }
    : { action: 'upgrade', reasons: [`revision ${last.number} is ${last.status}`] };
}

export type UninstallDecision = Decided<{ readonly action: 'none' | 'uninstall' } | { readonly action: 'rollback'; readonly to: number }>;

/**
 * Decides how to take back a release that has left the manifest. If a person had installed it, and Slipway never `completed` an upgrade of
 * it, it returns to that person's revision, so that an abort deletes nothing that was there before.
 */
export function decideUninstall(revisions: readonly Revision[], { completed }: { readonly completed: boolean }): UninstallDecision {
  const last = revisions.at(-1);
  if (last === undefined || last.status === 'uninstalled') return { action: 'none', reasons: ['the cluster has no such release'] };
  const isForeign = (each: Revision): boolean => each.fingerprint === undefined || (each.status === 'deployed' && !isOwn(each, revisions));
  const foreign = completed ? undefined : revisions.findLast(isForeign);
  if (foreign === undefined || foreign.status === 'uninstalled') return { action: 'uninstall', reasons: ['uninstalled'] };
  return foreign === last
    ? { action: 'none', reasons: [`revision ${last.number} stays, because Slipway did not install it`] }
    : { action: 'rollback', to: foreign.number, reasons: [`rolled back to revision ${foreign.number}, which Slipway did not install`] };
}

export function timeoutOf({ timeoutMs = DEFAULT_HELM_TIMEOUT_MS }: HelmOptions): number {
  return timeoutMs;
}

/** Returns the flags of `helm upgrade --install`. They choose Helm 3's ways to apply and to wait, which Cluster API's provider has. */
export function upgradeFlags(options: HelmOptions): readonly string[] {
  const { upgrade = {} } = options;
  return [
    '--server-side=false',
    `--history-max=${upgrade.maxHistory ?? DEFAULT_MAX_HISTORY}`,
    ...commonFlags(options),
    ...chosen({
      '--wait=legacy': options.wait ?? options.waitForJobs ?? options.atomic,
      '--wait-for-jobs': options.waitForJobs,
      '--rollback-on-failure': options.atomic,
      '--skip-crds': options.skipCRDs,
      '--disable-openapi-validation': options.disableOpenAPIValidation,
      '--take-ownership': options.takeOwnership,
      '--create-namespace': options.install === undefined,
      '--force-replace': upgrade.force,
      '--cleanup-on-fail': upgrade.cleanupOnFail,
      '--reuse-values': upgrade.reuseValues,
      '--reset-then-reuse-values': upgrade.resetThenReuseValues,
      // Without it, helm would keep the last values if the manifest has none any more.
      '--reset-values': upgrade.reuseValues === undefined && upgrade.resetThenReuseValues === undefined,
    }),
  ];
}

export function uninstallFlags(options: HelmOptions): readonly string[] {
  const { keepHistory, description } = options.uninstall ?? {};
  return [
    ...commonFlags(options),
    ...chosen({ '--keep-history': keepHistory, [`--description=${description}`]: description !== undefined }),
  ];
}

export function commonFlags(options: HelmOptions): readonly string[] {
  return [`--timeout=${Math.ceil(timeoutOf(options) / 1000)}s`, ...chosen({ '--no-hooks': options.disableHooks })];
}

function chosen(flags: Readonly<Record<string, boolean | undefined>>): readonly string[] {
  return Object.keys(flags).filter((flag) => flags[flag] === true);
}
