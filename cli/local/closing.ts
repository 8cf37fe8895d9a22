import { existsSync, rmSync, writeFileSync } from 'node:fs';
import { readVariable } from '../../api/environment.mjs';
import { UsageError } from '../../client/errors.ts';
import type { LocalHome } from '../../client/local/home.ts';
import { runningRecord } from '../../client/local/process-record.ts';
import { isConfigured, resolveTarget } from '../../client/temporal/target.ts';
import { choiceFile, isOpenUnasked } from '../../config/closing-choice.mjs';
import { asTyped } from '../render/next.ts';
import { isInstalled } from '../service/service-manager.ts';
import { writeWarning } from '../terminal.ts';
import { knownVariables } from './saved-variables.ts';
import { downloadServer, requireCli, requireServer } from './temporal-programs.ts';

export type ClosingFlags = { readonly close?: true; readonly open?: true };

/** True if the server that `slipway up` starts must ask for credentials. */
export function isClosed(home: LocalHome): boolean {
  return existsSync(choiceFile(home.root, 'closed'));
}

const meanings = {
  closed: 'Only the holders of a token can use this installation. `slipway up --open` changes that.\n',
  open: 'Every user of this computer can use this installation. `slipway up --close` changes that.\n',
};

function record(home: LocalHome, choice: keyof typeof meanings): void {
  writeFileSync(choiceFile(home.root, choice), meanings[choice]);
  rmSync(choiceFile(home.root, choice === 'open' ? 'closed' : 'open'), { force: true });
}

/**
 * Records whether the installation is closed. A flag decides, else the recorded choice, else SLIPWAY_OPEN; without these it is closed. Gets
 * Temporal's server first, so that a failure leaves everything as it is.
 * @param mayCompile false records nothing, and so leaves the installation open, if Temporal's server cannot be downloaded
 * @throws UsageError or SetupError
 */
export async function chooseClosing(home: LocalHome, flags: ClosingFlags, { mayCompile }: { readonly mayCompile: boolean }): Promise<void> {
  // A shell may name the installation's own server for Temporal's CLI.
  if (isOpenUnasked(home.root, process.env['TEMPORAL_ADDRESS'])) delete process.env['TEMPORAL_ADDRESS'];
  if (isConfigured()) {
    if ((flags.close ?? flags.open) === undefined) return;
    throw new UsageError({
      what: "--close and --open are for the server that `slipway up` starts, and Temporal's configuration names another one",
      unchanged: 'nothing was started or stopped',
      next: ['unset TEMPORAL_ADDRESS and TEMPORAL_PROFILE, then run the command again', 'for Docker Compose: deploy/start.sh --close'],
    });
  }
  if (flags.open === true) return record(home, 'open');
  if (isClosed(home)) return;
  if (flags.close !== true) {
    if (existsSync(choiceFile(home.root, 'open'))) return;
    const variables = { ...(isInstalled(home) && knownVariables(home)), ...process.env };
    if (readVariable('SLIPWAY_OPEN', variables) === '1') return record(home, 'open');
  }
  if (mayCompile) await requireServer();
  await requireCli();
  if (!(await downloadServer())) return;
  record(home, 'closed');
  if (existsSync(home.database)) tellOtherUsers();
}

function tellOtherUsers(): void {
  const lines = [
    'this installation was open to every user of this computer, and is being closed; its clusters and histories stay',
    '  Your own commands and scripts work as before. A browser needs the link of: slipway ui',
    '  Other users and their scripts need a file of yours in TEMPORAL_CONFIG_FILE: slipway user add NAME -f FILE',
    '  To keep it open: slipway up --open',
  ];
  writeWarning(asTyped(lines.join('\n')));
}

/** Prints one line if this installation's server lets everybody in. */
export function warnIfOpen(home: LocalHome): void {
  const server = runningRecord(home, 'temporal');
  const risk = 'every user of this computer, and pages in its browsers, can command all clusters and hosts';
  if (server !== undefined && server.isClosed !== true) {
    writeWarning(asTyped(`this installation is open: it uses Temporal's development server, so ${risk}. To close it: slipway up --close`));
  } else if (server === undefined && isConfigured() && !hasLogin()) {
    writeWarning(`this installation is open: Temporal needs no credentials, so ${risk}. To close Docker Compose: deploy/start.sh --close`);
  }
}

function hasLogin(): boolean {
  const { apiKey, tls, metadata = {} } = resolveTarget().connection;
  return apiKey !== undefined || Object.keys(metadata).length > 0 || (typeof tls === 'object' && Boolean(tls?.clientCertPair));
}
