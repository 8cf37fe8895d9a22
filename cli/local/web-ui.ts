import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { versions } from '../../api/versions.mjs';
import { SetupError } from '../../client/errors.ts';
import type { LocalHome } from '../../client/local/home.ts';
import { productRoot } from '../../client/local/own-program.ts';
import { readRecord, runningRecord, writeRecord, type ProcessRecord, type LocalProcessName } from '../../client/local/process-record.ts';
import { lastLogLines } from '../../client/local/read-files.ts';
import { startProcess, untilReady } from '../../client/local/start-process.ts';
import { shellWord } from '../../client/shell-word.ts';
import { slipwayVersion } from '../../client/version.ts';
import { ownerProfilePath, toolPath } from '../../config/tool-paths.mjs';
import { isSecretCodecAddress } from '../codec/codec-address.ts';
import { writePrivateFile } from '../kubeconfig/private-file.ts';
import { asTyped } from '../render/next.ts';
import { credentialFiles, issueToken, ownUsers, SERVER_NAME, findIssuedToken } from './credentials.ts';
import { findFreePorts, requireFreePorts, webUiPort } from './ports.ts';
import { requireServer } from './temporal-programs.ts';
import { createWebUiGate } from './web-ui-gate.ts';
import { stopWebUi, webUiProcesses } from './stop-process.ts';

/** The gate is Slipway's own code, so an upgrade of Slipway replaces it. */
const versionOf = (name: LocalProcessName): string => (name === 'web-ui-gate' ? slipwayVersion() : versions.temporalUi);

/** True if both processes of a closed installation's Web UI run. */
function isWebUiRunning(home: LocalHome): boolean {
  return webUiProcesses.every((name) => runningRecord(home, name)?.version === versionOf(name));
}

/**
 * Starts the Web UI of a closed installation and its gate, with a new token, unless both are running. Returns a function that waits until
 * they answer.
 * @throws SetupError
 */
export async function ensureWebUi(home: LocalHome, { webUi = '', address }: ProcessRecord): Promise<() => Promise<void>> {
  if (isWebUiRunning(home)) return () => Promise.resolve();
  await requireServer();
  await stopWebUi(home);
  await requireFreePorts([webUiPort(Number(webUi.split(':').at(-1)))]);
  writePrivateFile(credentialFiles(home).webUiToken, issueToken(home, { name: ownUsers.webUi, role: 'admin' }));
  const [port = 0] = await findFreePorts(1);
  writePrivateFile(join(home.run, 'web-ui.yaml'), JSON.stringify(configure(home, { port, temporalGrpcAddress: address }), undefined, 2));
  const log = join(home.logs, 'web-ui.log');
  const start = async (name: LocalProcessName, at: string, [command = '', ...args]: readonly string[]) => {
    const started = await startProcess({ command, args, env: { ...process.env, SLIPWAY_HOME: home.root }, cwd: home.run, log });
    const { pid, identity } = started;
    writeRecord(home, { name, pid, identity, startedAt: Date.now(), log, address: at, version: versionOf(name) });
    return started;
  };
  const behind = `https://127.0.0.1:${port}`;
  const server = await start('web-ui', behind, [toolPath('ui-server'), '--config', '.', '--env', 'web-ui', 'start']);
  const cli = [process.execPath, join(productRoot, 'cli', 'bin.mjs')];
  const gate = await start('web-ui-gate', webUi, [...cli, 'up', '--web-ui-gate', webUi, behind]);
  const answers = () =>
    fetch(`${webUi}/healthz`).then(
      ({ ok }) => ok,
      () => false,
    );
  return () =>
    untilReady({ ...gate, exited: Promise.race([server.exited, gate.exited]) }, answers, (ended) => {
      const what = `Temporal's Web UI ${ended === undefined ? 'did not answer in time' : `ended (${ended})`}`;
      return new SetupError({ what, where: `log: ${log}`, evidence: lastLogLines(log, 10), next: ['fix that, then: slipway up'] });
    });
}

function configure(home: LocalHome, addresses: { readonly port: number; readonly temporalGrpcAddress: string }): object {
  const { certificate, key } = credentialFiles(home);
  const endpoint = process.env['TEMPORAL_CODEC_ENDPOINT'] ?? '';
  return {
    host: '127.0.0.1',
    ...addresses,
    tls: { caFile: certificate, serverName: SERVER_NAME, enableHostVerification: true },
    // With this the gate sends no token to another program that has taken the port.
    uiServerTLS: { certFile: certificate, keyFile: key },
    // The Web UI shows its settings to everybody.
    codec: { endpoint: isSecretCodecAddress(endpoint) ? '' : endpoint },
    cors: { cookieInsecure: true, allowOrigins: [] },
    enableUi: true,
    disableNewsFetch: true,
    hideLogs: true,
  };
}

/** Starts the gate at the URL `at`, in front of the Web UI's server at the URL `behind`. */
export async function serveGate(home: LocalHome, [at = '', behind = '']: readonly string[]): Promise<void> {
  const [own, { protocol, hostname, port }] = [new URL(at), new URL(behind)];
  const tls = protocol === 'https:' && { ca: readFileSync(credentialFiles(home).certificate, 'utf8'), servername: SERVER_NAME };
  await once(createWebUiGate({ hostname, port, ...tls }).listen(Number(own.port || 80), own.hostname), 'close');
}

/** Returns the address of a page of the Web UI, and how to log in if it asks for that. Holds no secret. */
export function describeWebUi(home: LocalHome, webUi: string, page = ''): string {
  return `${webUi}${page}${findIssuedToken(home) === undefined ? '' : asTyped('   (to log in: slipway ui)')}`;
}

/**
 * Returns the lines that tell how to open the Web UI and to use Temporal's CLI; undefined if Slipway knows of no Web UI.
 * @param workersWebUi the worker's SLIPWAY_WEB_UI, which counts for a server that `slipway up` did not start
 */
export function describeEntrances(home: LocalHome, hasOwnServer: boolean, workersWebUi?: string): string | undefined {
  const own = hasOwnServer ? readRecord(home, 'temporal') : undefined;
  const webUi = own?.webUi ?? workersWebUi;
  if (webUi === undefined) return undefined;
  const flags = own === undefined ? [] : own.isClosed === true ? ['--config-file', ownerProfilePath()] : ['--address', own.address];
  return `Web UI:   ${describeWebUi(home, webUi)}\nTemporal: ${[toolPath('temporal'), ...flags].map(shellWord).join(' ')} workflow list`;
}
