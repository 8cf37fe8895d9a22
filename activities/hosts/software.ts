import { hash } from 'node:crypto';
import { listUpstream, policiesRelease } from '../../api/upstream.mjs';
import { architectures, type Software, supportedMinors } from '../../api/versions.mjs';
import { DownloadError } from '../../config/download.mjs';
import { decideSource, type PinnedSoftware, pinsOf, type SoftwareChoice } from '../../domain/hosts/software-source.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { hasJoined } from '../../domain/state/machine.ts';
import { VersionNotAvailableError } from '../docker/errors.ts';
import type { Store } from '../seams/store.ts';
import type { ClusterRecords } from '../store/cluster-records.ts';
import { encodeDocument, readDocument } from '../store/documents.ts';
import type { SoftwareFiles } from './software-files.ts';
import type { Delivered } from './spread-software.ts';
import { createUpstreamSoftware, resolveSoftware, type UpstreamSources } from './upstream-software.ts';

type Wanted = Software & {
  readonly cluster: Pick<ClusterIdentity, 'uid'>;
  /** True leaves out upstream's kube-network-policies, which not every kernel can run. */
  readonly withoutPolicies?: boolean;
};

/** Provides Kubernetes and the runtime for hosts: upstream's releases by digest, or else a software file (ADR 40). */
export type HostSoftware = {
  /** @throws VersionNotAvailableError if hosts can get this Kubernetes version from nowhere */
  check(version: string): Promise<void>;
  /** Stores the source and its digests with the cluster, the first time that it needs a release. @throws VersionNotAvailableError */
  open(wanted: Wanted, onProgress?: (doing: string) => void): Promise<Delivered>;
  readonly files: Pick<SoftwareFiles, 'open'>;
};

type Deps = UpstreamSources & {
  readonly files: SoftwareFiles;
  readonly store: Store;
  readonly records: Pick<ClusterRecords, 'load'>;
  readonly isFileOnly: boolean;
};

const prefix = 'software/';

export function createHostSoftware(deps: Deps): HostSoftware {
  const { files, store, records, isFileOnly } = deps;
  const describe = createUpstreamSoftware(deps);
  const choosing = new Map<string, Promise<SoftwareChoice>>();
  /** The digests that `check` has resolved, by version and architecture. `choose` reuses them for a new cluster. */
  const offered = new Map<string, Map<string, PinnedSoftware>>();
  const read = async (key: string): Promise<SoftwareChoice> => (await readDocument(store, 'software', key)) ?? {};

  /** Returns the choice under `key`, and makes it if there is none. */
  const choose = async ({ cluster, ...software }: Wanted, key: string, onProgress?: (doing: string) => void): Promise<SoftwareChoice> => {
    if (!isFileOnly && (await store.get(key)) !== undefined) return read(key);
    const { version } = software;
    const keys = (await store.list(prefix)).filter((each) => each.split('/')[2] === cluster.uid);
    const [all, record] = [await Promise.all(keys.map(read)), await records.load(cluster.uid)];
    const { action } = decideSource({
      isFileOnly,
      earlier: all.filter((_, index) => keys[index]?.split('/')[1] === version),
      isRunning: record?.machines.some((machine) => hasJoined(machine) && machine.version === version) === true,
      isSetUp: files.has(version),
    });
    const resolve = (): Promise<PinnedSoftware | undefined> =>
      resolveSoftware(software, { pins: pinsOf(all), triesOnce: action === 'ask' && files.has(version) }).catch((error: unknown) => {
        if (action === 'upstream' || !(error instanceof DownloadError)) throw error;
        return undefined;
      });
    const known = all.length === 0 && !files.has(version) ? offered.get(version)?.get(software.architecture) : undefined;
    const pinned = action === 'file' ? undefined : (known ?? (await resolve()));
    // A file that cannot be written must not become the cluster's choice.
    if (pinned === undefined) await files.open(software, onProgress);
    const choice = pinned === undefined ? {} : { pinned };
    return (await store.createIfAbsent(key, encodeDocument('software', choice))) || isFileOnly ? choice : read(key);
  };

  return {
    files,
    async check(version) {
      const isKnown = supportedMinors().some((minor) => version.startsWith(`${minor}.`));
      const mayFetch = isKnown && !isFileOnly;
      if (offered.has(version) || files.has(version) || (mayFetch && (await store.list(`${prefix}${version}/`)).length > 0)) return;
      const ask = async (architecture: string): Promise<void> => {
        const pinned = await resolveSoftware({ version, architecture }, {});
        offered.getOrInsert(version, new Map()).set(architecture, pinned);
      };
      const [answer] = await Promise.allSettled(mayFetch ? Object.values(architectures).map(ask) : []);
      if (offered.has(version)) return;
      const cause: unknown = answer?.status === 'rejected' && answer.reason;
      const why = cause instanceof Error ? `its release cannot be downloaded (${cause.message}), and ` : '';
      throw new VersionNotAvailableError(
        `Kubernetes ${version}: ${why}${files.folder} has no software file for hosts. Nothing was changed. Run: slipway setup --only hosts --kubernetes-version ${version}`,
      );
    },
    async open({ withoutPolicies = false, ...wanted }, onProgress) {
      const { cluster, version, architecture } = wanted;
      // A later Slipway may want another runtime with the same Kubernetes, and then adds a choice.
      const key = `${prefix}${version}/${cluster.uid}/${architecture}-${hash('sha256', namesOf(wanted)).slice(0, 12)}.json`;
      const { pinned } = await choosing.getOrInsertComputed(key, () => choose(wanted, key, onProgress).finally(() => choosing.delete(key)));
      if (pinned === undefined) return files.open(wanted, onProgress);
      return describe(wanted, { ...pinned, images: pinned.images.filter(({ name }) => !withoutPolicies || name !== policiesRelease.name) });
    },
  };
}

function namesOf(software: Software): string {
  if (software.version.startsWith('v') && !supportedMinors().some((minor) => software.version.startsWith(`${minor}.`))) return '';
  const { files, images } = listUpstream(software);
  return [...files.map(({ url }) => url), ...images.map(({ name }) => name)].join(' ');
}
