import { versions } from '../../api/versions.mjs';
import { createRunOnHost } from './run-on-host.ts';
import type { CommandRunner } from '../seams/command-runner.ts';
import type { HostSoftware } from './software.ts';
import type { Host } from '../../domain/hosts/host.ts';
import { type Runtime, RUNTIME_PART_NAMES, RUNTIME_PARTS } from '../../api/runtime.ts';
import { lookForRuntimeScript, beginStagingScript, stageRuntimeScript, switchRuntimeScript } from '../../domain/hosts/runtime-scripts.ts';
import { HostRuntimeError } from './errors.ts';
import type { RuntimeSwitch } from '../seams/machines.ts';
import { kubeadmLimits, longestWaitSeconds } from '../../domain/kubeadm/time-limits.ts';
import { hostTarget } from './host-target.ts';
import { restoredExitCode } from '../../domain/kubeadm/settings-script.ts';
import { lastLines } from '../ssh/last-lines.ts';
import { scrub } from '../../domain/secrets/scrub.ts';
import type { ClusterIdentity } from '../../domain/state/identity.ts';
import type { Deliver } from './spread-software.ts';

const timeoutMs = 5 * 60_000;

type Deps = { readonly runner: CommandRunner; readonly software: HostSoftware; readonly deliver: Deliver };
type OnHost = { readonly host: Host; readonly signal: AbortSignal };

/**
 * Copies the runtime's software files to a host, and changes nothing that runs there. A part that the manifest no longer names gets
 * Slipway's default.
 * @returns false if the host has this runtime already
 * @throws VersionNotAvailableError, HostRuntimeError
 */
export async function stageRuntime(
  { runner, software, deliver }: Deps,
  { host, signal }: OnHost,
  wanted: {
    readonly cluster: ClusterIdentity;
    readonly runtime: Runtime;
    readonly architecture: string;
    readonly onProgress: (doing: string) => void;
  },
): Promise<boolean> {
  const { cluster, runtime, architecture, onProgress } = wanted;
  const runOn = createRunOnHost(runner);
  const found = (await runOn(host, 'looking at its runtime', lookForRuntimeScript, { signal, timeoutMs })).stdout.split('\n');
  if (!found.includes('installed')) {
    throw new HostRuntimeError(
      `host ${host.name} does not run Slipway's containerd, so its runtime was not changed. Replace its Machine, or update its packages: slipway host patch`,
    );
  }
  const files = [];
  for (const part of RUNTIME_PART_NAMES.filter((each) => runtime[each] !== undefined || found.includes(`${RUNTIME_PARTS[each]}.tgz`))) {
    const name = RUNTIME_PARTS[part];
    const file = await software.open({ cluster, version: `${name}-${runtime[part] ?? versions[part]}`, architecture }, onProgress);
    files.push({ ...file, name, which: runtime[part] === undefined ? ('default' as const) : ('named' as const) });
  }
  const id = files.flatMap((file) => (file.which === 'named' ? file.id : [])).join(' ');
  if (found.includes(`runtime=${id}`)) return false;
  await runOn(host, 'copying its runtime', beginStagingScript(id), { signal, timeoutMs });
  for (const { name, which, ...file } of files) {
    const delivery = { cluster, host, software: file, what: `copying ${name}`, onProgress, signal };
    await deliver(delivery, (archive) => stageRuntimeScript(name, which, archive));
  }
  return true;
}

/** Switches a drained Machine to the staged runtime. The script goes on if the worker ends. @throws HostRuntimeError */
export async function switchRuntime({ runner }: Pick<Deps, 'runner'>, { host, signal }: OnHost, change: RuntimeSwitch): Promise<void> {
  const { desired, switched: machine, step, generation, onOutput } = change;
  const limits = kubeadmLimits(longestWaitSeconds(desired, machine));
  const command = { operation: `runtime-${step}`, generation, script: switchRuntimeScript({ desired, machine }), ...limits };
  const { exitCode, stderr } = await runner.runDurable(hostTarget(host), command, { signal, onOutput });
  if (exitCode === 0) return;
  const after = exitCode === restoredExitCode ? 'has its former runtime again' : 'has not come back with its former runtime';
  throw new HostRuntimeError(
    `Machine ${machine.name} ${after}. With the new one: ${lastLines(scrub(stderr), 6).trim()}\nNo other host gets it. Name another release, or go back: slipway rollout undo cluster/${desired.name}`,
  );
}
