import type Dockerode from 'dockerode';
import { findEngineProblem } from '../../api/engine-needs.mjs';
import { missingCapabilities, requiredCapabilities } from './capabilities.ts';
import { kernelModulesMount, machineRights, type EngineLimits } from './container-spec.ts';
import { raceAbort } from '../runtime/race-abort.ts';
import { callEngine } from './engine.ts';
import { DockerRequestError, EngineNotSuitableError } from './errors.ts';
import type { Labels } from './labels.ts';
import { runThrowaway } from './throwaway-container.ts';

type LimitsRequest = { readonly image: string; readonly labels: Labels; readonly signal: AbortSignal };

const probeTimeoutMs = 60_000;

/** Maximum number of probe containers. Each failed probe reveals one of three features that the Docker host may lack. */
const maxAttempts = 5;

const noBridgeFilter = 'br_netfilter=missing';
/** Tries what a Machine's entrypoint does at each start, because nobody would see that fail. NetworkPolicies need xt_NFQUEUE. */
const loadBridgeFilter = `modprobe xt_NFQUEUE 2>/dev/null; [ -e /proc/sys/net/bridge ] || modprobe br_netfilter || echo ${noBridgeFilter}`;

/**
 * Finds out once per Docker engine which privileges a container can get: starts a probe container and drops what the engine refuses.
 * Reading the worker's /proc would not do, because the engine may run on another host or in a VM. A probe usually takes 0.3 s.
 */
export function createEngineLimits(docker: Dockerode): (request: LimitsRequest) => Promise<EngineLimits> {
  const known = new Map<string, Promise<EngineLimits>>();
  return async (request) => {
    const info = await callEngine('ask the Docker engine for its settings', request.signal, () => docker.info());
    const problem = findEngineProblem(info);
    if (problem !== undefined) throw new EngineNotSuitableError(`${problem.what}. No Machine was created. To go on, ${problem.remedy}`);
    const id = String(info.ID);
    const limits = known.get(id) ?? probe(docker, { ...request, signal: AbortSignal.timeout(probeTimeoutMs) }, usesUserNamespaces(info));
    known.set(id, limits);
    // Forgets a failed probe of the Docker engine, because the failure may have been temporary.
    limits.catch(() => known.delete(id));
    // All callers share one probe of the Docker engine, so a cancelled caller only stops waiting and does not end the probe.
    return raceAbort(request.signal, limits);
  };
}

async function probe(docker: Dockerode, request: LimitsRequest, remapsUsers: boolean): Promise<EngineLimits> {
  let limits: EngineLimits = { missingCapabilities: [], kernelModules: true, kernelLog: true, remapsUsers };
  for (let attempt = 1; ; attempt += 1) {
    const hostConfig = { ...machineRights(limits), Mounts: kernelModulesMount(limits) };
    try {
      const output = await runThrowaway({ docker, ...request, command: ['/bin/sh', '-c', loadBridgeFilter], hostConfig });
      if (!output.includes(noBridgeFilter)) return limits;
      throw new EngineNotSuitableError(
        "the Docker engine's host has not loaded the kernel module br_netfilter, which the Pod network needs, and a container cannot load it. No Machine was created. Run on that host: sudo modprobe br_netfilter && echo br_netfilter | sudo tee /etc/modules-load.d/slipway.conf",
      );
    } catch (error) {
      const learned = attempt < maxAttempts ? await learn(docker, request, { limits, error }) : undefined;
      if (learned === undefined) throw error;
      limits = learned;
    }
  }
}

/**
 * Reads from a probe container's start error which feature the Docker host lacks, and returns the updated limits. Returns undefined if the
 * error names no missing feature.
 */
async function learn(
  docker: Dockerode,
  request: LimitsRequest,
  refusal: { readonly limits: EngineLimits; readonly error: unknown },
): Promise<EngineLimits | undefined> {
  const { limits, error } = refusal;
  if (!(error instanceof DockerRequestError)) return undefined;
  const { message } = error;
  if (limits.kernelModules && message.includes('/lib/modules')) return { ...limits, kernelModules: false };
  if (limits.kernelLog && message.includes('/dev/kmsg')) return { ...limits, kernelLog: false };
  if (limits.missingCapabilities.length > 0 || !/\bcaps\b|capabilit|bounding set/i.test(message)) return undefined;
  return { ...limits, missingCapabilities: await readMissingCapabilities(docker, request) };
}

/**
 * Finds the capabilities that no container of this Docker engine can get. Reads the bounding set of the containerd shim, because a
 * container inherits that set and cannot extend it.
 */
async function readMissingCapabilities(docker: Dockerode, request: LimitsRequest): Promise<readonly string[]> {
  const output = await runThrowaway({
    docker,
    ...request,
    command: ['/bin/sh', '-c', 'cat "/proc/$PPID/status" && echo ---- && cat /proc/sys/kernel/cap_last_cap'],
    hostConfig: { PidMode: 'host' },
  });
  const [status = '', lastCapability = ''] = output.split('----\n');
  const missing = missingCapabilities(status, lastCapability);
  if (missing === undefined) {
    throw new EngineNotSuitableError(
      'the Docker engine refuses a container with all capabilities, and Slipway cannot find out which ones are missing. Nothing was created. Run the engine with all capabilities, or on another host.',
    );
  }
  const needed = requiredCapabilities.filter((name) => missing.includes(name));
  if (needed.length === 0) return missing;
  throw new EngineNotSuitableError(
    `the Docker engine's host does not grant containers ${needed.join(' and ')}, which a Kubernetes node needs. Nothing was created. Run the engine on a host that is not itself a restricted container.`,
  );
}

function usesUserNamespaces(info: { readonly SecurityOptions?: unknown }): boolean {
  return Array.isArray(info.SecurityOptions) && info.SecurityOptions.some((option) => String(option).startsWith('name=userns'));
}
