import type { Runtime } from '../../api/runtime.ts';
import { versions } from '../../api/versions.mjs';
import { lookForKeepalivedScript } from '../../domain/hosts/address-scripts.ts';
import type { Host } from '../../domain/hosts/host.ts';
import {
  addProgramsScript,
  installRevision,
  installScript,
  lookForNftScript,
  lookForQueueScript,
  lookForSoftwareScript,
  readyScript,
  unpackScript,
} from '../../domain/hosts/install-script.ts';
import { installRuntimeScript } from '../../domain/hosts/runtime-scripts.ts';
import { importStagedScript, lookForStagedScript, replacePoliciesScript, stageScript } from '../../domain/hosts/stage-script.ts';
import { installTools } from '../../domain/hosts/system/linux.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import { untilAllEnded } from '../runtime/until-all-ended.ts';
import type { Machines } from '../seams/machines.ts';
import { stageRuntime, switchRuntime } from './change-runtime.ts';
import { NotInstalledBySlipwayError } from './errors.ts';
import { requireHostOf } from './host-of-machine.ts';
import type { HostDeps } from './inventory.ts';
import { createRunOnHost, findArchitecture } from './run-on-host.ts';
import type { HostSoftware } from './software.ts';
import { createSoftwareSpreader, importTimeoutMs } from './spread-software.ts';

const lookTimeoutMs = 30_000;
const installTimeoutMs = 5 * 60_000;

/** Commands that `deliver` runs on a host. It waits for the host's packages only if one of these is missing. */
const fetchTools = ['curl', 'gzip', 'tar'];

type Request = { readonly cluster: ClusterIdentity; readonly onProgress: (doing: string) => void };

/** Installs Kubernetes and its runtime on hosts. */
export function createHostInstaller(
  deps: HostDeps & { readonly software: HostSoftware },
): Required<Pick<Machines, 'install' | 'stage' | 'installDetector' | 'stageRuntime' | 'switchRuntime'>> {
  const { inventory, runner, software } = deps;
  const [runOn, deliver] = [createRunOnHost(runner), createSoftwareSpreader(deps)];

  /** Brings a program that nobody releases, so that set-up compiles it when a host first needs it. */
  const addBuilt = async (host: Host, request: Request, version: string, scriptFor: (archive: string) => string, signal: AbortSignal) => {
    const built = await software.files.open({ version, architecture: await findArchitecture(runner, host, signal) }, request.onProgress);
    await deliver({ ...request, host, software: built, what: `installing ${version}`, signal }, scriptFor);
  };

  /** Runs the `look` scripts, and opens the software for the host. Its ID includes the revision of the install script. */
  const open = async (host: Host, request: Request & { readonly version: string }, look: readonly string[], signal: AbortSignal) => {
    const { cluster, version, onProgress } = request;
    const script = [...look, lookForQueueScript].join('\n');
    const { stdout: found } = await runOn(host, 'looking for software', script, { signal, timeoutMs: lookTimeoutMs });
    const [architecture, lacksQueue] = [await findArchitecture(runner, host, signal), found.includes('queue=missing\n')];
    const opened = await software.open({ cluster, version, architecture, withoutPolicies: lacksQueue }, onProgress);
    return {
      found,
      id: `${opened.id}-${installRevision}`,
      delivery: { cluster, host, software: opened, isAll: true, onProgress, signal } as const,
      replacePolicies: async (): Promise<void> => {
        if (!lacksQueue || opened.assembly === undefined) return;
        await addBuilt(host, request, `kube-network-policies-${versions.networkPolicies}`, replacePoliciesScript, signal);
      },
    };
  };

  const installPackages = async (host: Host, names: readonly string[], onProgress: Request['onProgress'], signal: AbortSignal) => {
    if (names.length === 0) return;
    onProgress(`packages ${names.join(', ')}`);
    const what = `installing ${names.join(', ')}${host.packageRepository === undefined ? '' : ` from ${host.packageRepository.uri}`}`;
    await runOn(host, what, installTools(names, host.packageRepository), { signal, timeoutMs: installTimeoutMs });
  };

  const stageOn = async (host: Host, request: Request & { readonly runtime: Runtime }, signal: AbortSignal): Promise<boolean> =>
    stageRuntime({ ...deps, deliver }, { host, signal }, { ...request, architecture: await findArchitecture(runner, host, signal) });

  return {
    async install(request, signal) {
      const { cluster, allocation, machine, version, needsNft = false, runtime, onProgress } = request;
      const { host, claim } = await requireHostOf(inventory, cluster, machine);
      const holdsEndpoint = claim?.made?.role === 'control-plane' && allocation.onControlPlanes !== undefined;
      const look = [lookForSoftwareScript, ...(needsNft ? [lookForNftScript] : []), ...(holdsEndpoint ? [lookForKeepalivedScript] : [])];
      const { found, id, delivery, replacePolicies } = await open(host, request, look, signal);
      const missing = [...new Set(found.split('\n').flatMap((line) => /^missing=(.+)$/.exec(line)?.[1] ?? []))];
      if (missing.length > 0 || !found.includes(`software=${id}\n`)) {
        const what = `installing Kubernetes ${version}`;
        const packages = installPackages(host, missing, onProgress, signal);
        const unpack = async (): Promise<void> => {
          if (missing.some((tool) => fetchTools.includes(tool))) await packages;
          onProgress(`Kubernetes ${version} and its images`);
          if (!found.includes(`unpacked=${id}\n`)) await deliver({ ...delivery, what }, (archive) => unpackScript({ id, archive }));
        };
        await untilAllEnded([packages, unpack()]);
        await runOn(host, what, installScript(), { signal, timeoutMs: importTimeoutMs });
      }
      if (runtime !== undefined && (await stageOn(host, { cluster, runtime, onProgress }, signal))) {
        await runOn(host, 'installing its runtime', installRuntimeScript, { signal, timeoutMs: installTimeoutMs });
      }
      await runOn(host, 'starting containerd and the services of a Machine', readyScript, { signal, timeoutMs: installTimeoutMs });
      await replacePolicies();
    },
    async stage(request, signal) {
      const { cluster, machine, version, onProgress } = request;
      const { host } = await requireHostOf(inventory, cluster, machine);
      const { found, id, delivery, replacePolicies } = await open(host, request, [lookForStagedScript], signal);
      if (!found.includes('\ninstalled\n')) throw new NotInstalledBySlipwayError(host.name, machine);
      onProgress(`Kubernetes ${version} and its images`);
      const what = `copying Kubernetes ${version}`;
      if (!found.includes(`staged=${id}\n`)) await deliver({ ...delivery, what }, (archive) => stageScript({ id, archive }));
      await runOn(host, what, importStagedScript, { signal, timeoutMs: importTimeoutMs });
      await replacePolicies();
    },
    async installDetector(request, signal) {
      const { host } = await requireHostOf(inventory, request.cluster, request.machine);
      const look = 'command -v node-problem-detector || true';
      if ((await runOn(host, 'looking for software', look, { signal, timeoutMs: lookTimeoutMs })).stdout !== '') return;
      await addBuilt(host, request, `node-problem-detector-${versions.nodeProblemDetector}`, addProgramsScript, signal);
    },
    async stageRuntime(request, signal) {
      return stageOn((await requireHostOf(inventory, request.cluster, request.machine)).host, request, signal);
    },
    async switchRuntime(request, signal) {
      return switchRuntime(deps, { host: (await requireHostOf(inventory, request.cluster, request.machine)).host, signal }, request);
    },
  };
}
