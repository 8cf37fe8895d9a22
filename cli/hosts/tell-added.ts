import type { Host } from '../../domain/hosts/host.ts';
import { isQuarantined } from '../../domain/hosts/host-state.ts';
import { renderFindings } from '../render/findings.ts';
import { describeHostAddress } from '../render/hosts.ts';
import { renderNext } from '../render/next.ts';
import { colorsFor, writeProblem, writeStory, writeSuccess } from '../terminal.ts';
import { counted } from '../render/text.ts';

/**
 * Prints a line about a host that was added or changed. With `whole`, also prints all findings of the host's check.
 * @returns whether the host can become a Machine
 */
export function tellAdded(
  { host, updated }: { readonly host: Host; readonly updated: boolean },
  { whole }: { readonly whole: boolean },
): boolean {
  const colors = colorsFor(process.stderr);
  const { name, findings = [] } = host;
  const done = `host ${name} (${describeHostAddress(host)}) is ${updated ? 'changed' : 'added'}`;
  if (!isQuarantined(host)) {
    writeSuccess(
      `${done}${whole || findings.length === 0 ? '' : `; ${counted(findings.length, 'warning')}: slipway host describe ${name}`}`,
    );
    if (whole && findings.length > 0) writeStory(renderFindings(findings, colors));
    return true;
  }
  writeProblem(`${colors.yellow('!')} ${done}, and in quarantine: no Machine gets it before its check passes`);
  writeProblem(renderFindings(whole ? findings : findings.filter(({ severity }) => severity === 'failure'), colors));
  if (whole) writeStory(renderNext([`slipway host check ${name}   (once that is fixed)`]));
  return false;
}
