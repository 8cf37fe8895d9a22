import type { Command } from 'commander';
import { readVariable } from '../../api/environment.mjs';
import { messageOf, NotAllowedError, NotFoundError, SetupError } from '../../client/errors.ts';
import { localHome } from '../../client/local/home.ts';
import { readRecord, runningRecord } from '../../client/local/process-record.ts';
import { lastLogLines } from '../../client/local/read-files.ts';
import { findMoved } from '../../client/moved/move-record.ts';
import { describeInstallation } from '../../client/temporal/installation.ts';
import { resolveTarget } from '../../client/temporal/target.ts';
import { sendRequest } from '../../config/http.mjs';
import { credentialFiles, findIssuedToken } from '../local/credentials.ts';
import { LINK_MINUTES, linksPath } from '../local/web-ui-gate.ts';
import { forwardInstallation } from '../move/forward-ports.ts';
import { passOn } from '../move/on-host.ts';
import { writeData, writeStory } from '../terminal.ts';
import { withTemporal } from '../with-temporal.ts';

const TIMEOUT_MS = 30_000;
const unchanged = 'no link was made';

export function register(command: Command): void {
  command
    .description(
      `Prints a link that logs a browser in to Temporal's Web UI, with your rights. It works once, within ${LINK_MINUTES} minutes.\n` +
        'If you reach the Web UI at another address than the worker names, as through SSH, set SLIPWAY_WEB_UI.',
    )
    .action(async () => {
      const moved = resolveTarget().origin === 'moved' ? findMoved(localHome()) : undefined;
      if (moved !== undefined) {
        const link = await passOn(moved, ['ui']);
        if (link === undefined) return;
        return writeData(link.replace(`:${moved.ports.uiPort}/`, `:${await forwardInstallation(localHome(), 'uiPort')}/`));
      }
      const { webUi, token } = await findWebUi();
      if (token === undefined) return writeData(`${webUi}\n`);
      // A browser sends nothing after "#" to a server, so a preview of the link does not use it up.
      writeData(`${webUi}/login#${await requestCode(webUi, token)}\n`);
      writeStory(`The link works once, within ${LINK_MINUTES} minutes. The browser then stays logged in.`);
    });
}

/** `token` is undefined if the Web UI asks for none of Slipway's. */
async function findWebUi(): Promise<{ readonly webUi: string; readonly token: string | undefined }> {
  const home = localHome();
  const own = resolveTarget().origin === 'local' ? readRecord(home, 'temporal') : undefined;
  if (own?.webUi !== undefined) {
    if (own.isClosed !== true) return { webUi: own.webUi, token: undefined };
    // Another user's program could listen on the port of a gate that has ended.
    if (runningRecord(home, 'web-ui-gate') === undefined) throw noAnswer(own.webUi, 'it has ended');
    return { webUi: own.webUi, token: lastLogLines(credentialFiles(home).webUiToken) };
  }
  const webUi = readVariable('SLIPWAY_WEB_UI') ?? (await withTemporal((session) => describeInstallation(session, TIMEOUT_MS))).webUi;
  if (webUi !== undefined) return { webUi: webUi.replace(/\/+$/, ''), token: findIssuedToken(home) };
  throw new NotFoundError({
    what: 'Slipway knows of no Web UI, because the Temporal server is your own',
    unchanged,
    next: ["set the worker's SLIPWAY_WEB_UI to the address of that server's Web UI"],
  });
}

async function requestCode(webUi: string, token: string): Promise<string> {
  const url = URL.parse(`${webUi}${linksPath}`);
  if (url === null) throw noAnswer(webUi, 'that is no URL');
  const request = { method: 'POST', headers: { authorization: `Bearer ${token}` }, silenceMs: TIMEOUT_MS };
  const { statusCode, body } = await sendRequest(url, request).catch((error: unknown) => {
    throw noAnswer(webUi, messageOf(error));
  });
  const code = await body.text();
  if (statusCode === 200 && /^[\w-]+$/.test(code)) return code;
  if (statusCode !== 401 && statusCode !== 403) throw noAnswer(webUi, `HTTP status ${statusCode}`);
  throw new NotAllowedError({
    what: 'Temporal refuses your token',
    where: webUi,
    unchanged,
    next: ["ask the installation's owner for a new file of `slipway user add`"],
  });
}

function noAnswer(webUi: string, reason: string): SetupError {
  return new SetupError({
    what: `the Web UI at ${webUi} does not answer: ${reason}`,
    unchanged,
    next: ['slipway up   (as the owner)', 'from another computer: forward that port over SSH, and name its address in SLIPWAY_WEB_UI'],
  });
}
