import { readVariable } from '../../api/environment.mjs';
import { messageOf } from '../../client/errors.ts';
import type { LocalHome } from '../../client/local/home.ts';
import { findMoved } from '../../client/moved/move-record.ts';
import { refuseFlags } from '../flags.ts';
import { writeWarning } from '../terminal.ts';
import { forwardInstallation } from './forward-ports.ts';
import { saveShellVariables } from './hosted-variables.ts';
import { sendNewSoftware } from './install-programs.ts';
import { takeStep } from './move-steps.ts';

type Flags = Partial<Record<'open' | 'port' | 'uiPort' | 'simulator' | 'simulatorSpeed', unknown>>;

/** Does what `slipway up` or the service must do about a move. Returns true if the installation is on its host, so that nothing starts here. */
export async function settleMove(home: LocalHome, wish: 'up' | 'boot', flags: Flags = {}): Promise<boolean> {
  const moved = findMoved(home);
  const isAsked = wish === 'up' && moved?.phase === 'moved';
  if (isAsked) {
    refuseFlags(flags, ['open', 'simulator', 'simulatorSpeed', 'port', 'uiPort'], 'is not for an installation that has moved');
    saveShellVariables(home);
  }
  const action = await takeStep(home, wish);
  if (isAsked && action === 'startThere') {
    await sendNewSoftware(moved, readVariable('SLIPWAY_SOFTWARE') === 'file');
    await forwardInstallation(home).catch((error: unknown) => writeWarning(messageOf(error)));
  }
  return action === 'startThere' || action === 'there';
}
