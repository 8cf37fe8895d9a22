import { askServingScript } from '../../domain/hosts/balancer-scripts.ts';
import type { Host, HostEntry } from '../../domain/hosts/host.ts';
import { OwnedByAnotherError } from '../docker/errors.ts';
import type { CommandRunner } from '../seams/command-runner.ts';
import { SshError, SshJumpHostError } from '../ssh/errors.ts';
import { hostTarget } from './host-target.ts';
import type { HostDeps } from './inventory.ts';
import { switchOnAgain } from './power.ts';
import { quarantineActor } from './quarantine.ts';
import { answers } from './run-on-host.ts';
import { restoreClusterKeyScript } from '../../domain/hosts/machine-scripts.ts';

const lookTimeoutMs = 5_000;
/** Milliseconds during which the problems of a newly claimed host are ignored, because its setup may still be running. */
const graceMs = 10 * 60_000;

/** Number of hosts that are checked in parallel. Each host that does not answer takes five seconds. */
const sideBySide = 50;

/**
 * Records outages that the cluster health check cannot see: a host in use that does not answer over SSH, or one stopped load balancer host
 * out of several. Also powers on load balancer hosts that are off, unless they are cordoned or cannot be switched, and gives a Machine's host
 * its cluster's key back.
 */
export async function lookAtUsedHosts({ inventory, runner }: HostDeps, signal: AbortSignal, now = Date.now): Promise<void> {
  const used = (await inventory.list()).filter(
    ({ claim }) => claim !== undefined && (claim.machine === undefined || claim.made !== undefined),
  );
  const look = async ({ host, claim }: HostEntry): Promise<void> => {
    const isMachine = claim?.machine !== undefined;
    const found = await (isMachine ? findSilence : findOutage)(runner, host, signal).catch((error: unknown) => {
      if (error instanceof SshJumpHostError) return error.cause;
      if (error instanceof OwnedByAnotherError) return undefined;
      throw error;
    });
    const isUnknown = typeof found === 'object';
    const reason = isUnknown ? `its ${found.problem}` : now() - (claim?.at ?? 0) < graceMs ? undefined : found;
    if (reason !== host.outage?.reason) {
      await inventory.update(host.name, ({ outage: _before, ...rest }) =>
        reason === undefined ? rest : { ...rest, outage: { at: now(), actor: quarantineActor, reason, ...(isUnknown && { isUnknown }) } },
      );
    }
    // Powers on only load balancer hosts. Remediation takes care of hosts that run a Machine.
    if (found !== undefined && !isUnknown && !isMachine) await switchOnAgain(inventory, host, signal);
  };
  for (let start = 0; start < used.length; start += sideBySide) await Promise.all(used.slice(start, start + sideBySide).map(look));
}

const noAnswer = 'it does not answer by SSH';

async function findSilence(runner: CommandRunner, host: Host, signal: AbortSignal): Promise<string | undefined> {
  return (await answers(runner, host, signal, restoreClusterKeyScript(host.user))) ? undefined : noAnswer;
}

async function findOutage(runner: CommandRunner, host: Host, signal: AbortSignal): Promise<string | undefined> {
  try {
    const { stdout } = await runner.run(hostTarget(host), askServingScript, { signal, timeoutMs: lookTimeoutMs });
    return stdout.includes('running')
      ? undefined
      : 'HAProxy or keepalived does not run there: journalctl --unit slipway-haproxy --unit slipway-keepalived';
  } catch (error) {
    if (!(error instanceof SshError) || error instanceof SshJumpHostError) throw error;
    return noAnswer;
  }
}
