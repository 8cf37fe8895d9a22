import { execFile } from 'node:child_process';
import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { prepareHome, type LocalHome } from '../../client/local/home.ts';
import { processIdentity } from '../../config/process-identity.mjs';
import { isRunning, readRecord, removeRecord, runningRecord, writeRecord, type ProcessRecord } from '../../client/local/process-record.ts';
import { readJsonFields } from '../../client/local/read-files.ts';
import { moveFile } from '../../client/moved/move-record.ts';
import { slipwayVersion } from '../../client/version.ts';
import { writePrivateFile } from '../kubeconfig/private-file.ts';
import { knownVariables, type Variables } from '../local/saved-variables.ts';
import { stopProcesses, webUiProcesses } from '../local/stop-process.ts';
import { withSignalHandler } from '../signals.ts';
import { writeStory } from '../terminal.ts';
import { serviceName } from './service-manager.ts';
import { readSettings, type ServiceSettings } from './service-settings.ts';

const POLL_MS = 1_000;
const [FIRST_RETRY_MS, LONGEST_RETRY_MS] = [5_000, 60_000];

type Start = ServiceSettings & { readonly variables: Variables };
type UpResult = { readonly succeeded: boolean; readonly output: string };

/** Returns the file with `{ succeeded }` of the service's latest start. The CLI deletes it to request another start. */
export const resultFile = (home: LocalHome): string => join(home.run, 'service-result.json');
/** Returns the file with the output of the service's latest start. */
export const serviceLog = (home: LocalHome): string => join(home.logs, 'service.log');

/** Runs the main process of the service: starts Temporal and the worker whenever one is missing, and stops them at SIGTERM. */
export async function supervise(home: LocalHome): Promise<void> {
  const settings: Start = { ...readSettings(home), variables: knownVariables(home) };
  prepareHome(home);
  rmSync(resultFile(home), { force: true });
  // Without a listener, output that cannot be written, as on a full disk, would end the service.
  process.stderr.on('error', () => undefined);
  const record: ProcessRecord = {
    name: 'service',
    pid: process.pid,
    identity: processIdentity(process.pid) ?? '',
    startedAt: Date.now(),
    log: serviceLog(home),
    address: serviceName(home),
    version: slipwayVersion(),
  };
  const stopped = new AbortController();
  await withSignalHandler(
    () => stopped.abort(),
    async () => {
      await keepRunning(home, { settings, record }, stopped.signal);
      await stopProcesses(home);
    },
  );
  removeRecord(home, 'service');
}

/** Never gives up, because at boot the network, Docker or PostgreSQL may start later, and a user's service cannot depend on them. */
async function keepRunning(
  home: LocalHome,
  { settings, record }: { readonly settings: Start; readonly record: ProcessRecord },
  signal: AbortSignal,
): Promise<void> {
  let [failures, retryAt] = [0, 0];
  let isRecorded = false;
  /** Result of the latest start, until its files are written. */
  let unsaved: UpResult | undefined;
  while (!signal.aborted) {
    isRecorded ||= isWritten(() => writeRecord(home, record));
    const isRequested = unsaved === undefined && !existsSync(resultFile(home));
    if (isRequested || (failures > 0 ? performance.now() >= retryAt : hasCrashed(home))) {
      unsaved = await runUp(home, settings, signal);
      if (signal.aborted) return;
      writeStory(unsaved.output);
      retryAt = performance.now() + Math.min(FIRST_RETRY_MS * 2 ** failures, LONGEST_RETRY_MS);
      failures = unsaved.succeeded ? 0 : failures + 1;
    }
    if (unsaved !== undefined && saveResult(home, unsaved)) unsaved = undefined;
    await delay(POLL_MS);
  }
}

function saveResult(home: LocalHome, { succeeded, output }: UpResult): boolean {
  return isWritten(() => {
    writePrivateFile(serviceLog(home), output);
    writePrivateFile(resultFile(home), JSON.stringify({ succeeded }));
  });
}

/** Returns false if `write` throws, as on a full disk. The service retries at its next poll. */
function isWritten(write: () => void): boolean {
  try {
    write();
    return true;
  } catch {
    return false;
  }
}

function hasCrashed(home: LocalHome): boolean {
  const [worker, server] = [runningRecord(home, 'worker'), readRecord(home, 'temporal')];
  if (worker === undefined) return readJsonFields(moveFile(home))['phase'] !== 'moved';
  return (
    server?.address === worker.address &&
    (!isRunning(server) || (server.isClosed === true && webUiProcesses.some((name) => !runningRecord(home, name))))
  );
}

/** Runs `slipway up` in a new process, because Slipway's code may have been upgraded since the service started. */
function runUp(home: LocalHome, { node, program, variables }: Start, signal: AbortSignal): Promise<UpResult> {
  const env = { ...process.env, ...variables, SLIPWAY_HOME: home.root };
  return new Promise((resolve) => {
    execFile(node, [program, 'up', '--supervised'], { env, signal }, (error, _stdout, stderr) =>
      resolve({ succeeded: error === null, output: stderr || (error?.message ?? '') }),
    );
  });
}
