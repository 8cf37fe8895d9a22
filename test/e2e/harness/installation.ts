import { randomBytes } from 'node:crypto';
import { mkdir, mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Client, Connection } from '@temporalio/client';
import { z } from 'zod';
import { localHome, type LocalHome } from '../../../client/local/home.ts';
import { startCli, type CliOptions, type CliResult, type RunningCli } from './cli.ts';
import { removeInstallation } from './docker.ts';
import { removeForeignObjects } from './foreign-objects.ts';
import { findFreePorts } from './free-ports.ts';
import { killRecorded, requireProcess } from './local-processes.ts';
import { note } from './note.ts';
import { describeOwner } from './owner.ts';
import { repeatEarlyQueries } from '../../../workflows/contracts/early-queries.ts';
import { readOwnerProfile } from '../../../config/temporal-config.mjs';
import { hasServer } from '../../../cli/local/temporal-programs.ts';

const storeIdentity = z.object({ id: z.uuid() });

export const homePrefix = 'slipway-e2e-';

/** An installation of Slipway with a home, a Temporal server, a worker and a store of its own. */
export type Installation = {
  readonly name: string;
  readonly home: LocalHome;
  readonly env: NodeJS.ProcessEnv;
  /** Results of all `slipway` commands that the test has run, oldest first. */
  readonly transcript: readonly CliResult[];
  readonly start: (args: readonly string[], options?: CliOptions) => RunningCli;
  readonly run: (args: readonly string[], options?: CliOptions) => Promise<CliResult>;
  /** Runs a `slipway` command and returns its standard output. @throws with all its output if the exit code is not 0 */
  readonly succeed: (args: readonly string[], options?: CliOptions) => Promise<string>;
  /** Starts Temporal's server and the worker if they are not running, with the variables in `env`. */
  readonly up: (env?: NodeJS.ProcessEnv) => Promise<void>;
  readonly temporal: () => Promise<Client>;
  /** Returns the store's ID, with which containers, networks and volumes are labelled. */
  readonly storeId: () => Promise<string>;
  /** Returns a short valid cluster name that no other test uses. */
  readonly clusterName: (short: string) => string;
  /** Ends the installation's processes, and removes its Docker objects and its home. */
  readonly remove: () => Promise<void>;
};

export async function createInstallation(name: string): Promise<Installation> {
  const root = await mkdtemp(join(tmpdir(), `${homePrefix}${name}-`));
  // Records this test process as the directory's owner, so that a later test run can remove the directory once the process has ended.
  await writeFile(join(root, 'owner.json'), describeOwner());
  await mkdir(join(root, 'tmp'));
  const env = cleanEnvironment(root);
  const home = localHome(env);
  const [port, uiPort] = await findFreePorts(2);
  const transcript: CliResult[] = [];
  const running = new Set<RunningCli>();
  let connection: Connection | undefined;

  const startWith = (environment: NodeJS.ProcessEnv, args: readonly string[], options?: CliOptions): RunningCli => {
    const cli = startCli({ ...environment, ...options?.env }, args, options);
    running.add(cli);
    const remember = async (): Promise<void> => {
      transcript.push(await cli.ended);
      running.delete(cli);
    };
    void remember();
    return cli;
  };
  const succeedWith = async (environment: NodeJS.ProcessEnv, args: readonly string[], options?: CliOptions): Promise<string> => {
    const { code, stdout, stderr } = await startWith(environment, args, options).ended;
    if (code !== 0) throw new Error(`slipway ${args.join(' ')}: exit code ${code}\n${stdout}${stderr}`);
    return stdout;
  };

  return {
    name,
    home,
    env,
    transcript,
    start: (args, options) => startWith(env, args, options),
    run: (args, options) => startWith(env, args, options).ended,
    succeed: (args, options) => succeedWith(env, args, options),
    async up(extra = {}) {
      await succeedWith({ ...env, ...extra }, ['up', '--port', String(port), '--ui-port', String(uiPort)]);
    },
    async temporal() {
      connection ??= await Connection.connect({ ...readOwnerProfile(env), address: requireProcess(home, 'temporal').address });
      return new Client({ connection, interceptors: { workflow: [repeatEarlyQueries] } });
    },
    storeId: () => readStoreId(root),
    clusterName: (short) => `e2e-${short}-${randomBytes(2).toString('hex')}`,
    async remove() {
      for (const cli of running) cli.kill('SIGKILL');
      await connection?.close();
      await removeHome(root);
    },
  };
}

/** Removes an installation's processes, Docker objects and home. The processes end first, because they could create more objects. */
export async function removeHome(root: string): Promise<void> {
  await killRecorded(localHome({ SLIPWAY_HOME: root }));
  const storeId = await readStoreId(root).catch(() => undefined);
  if (storeId !== undefined) {
    await removeInstallation(storeId);
    await removeForeignObjects(storeId);
  }
  await rm(root, { recursive: true, force: true });
  note(`removed ${root}`);
}

async function readStoreId(root: string): Promise<string> {
  const text = await readFile(join(root, 'store', 'data', 'store.json'), 'utf8');
  return storeIdentity.parse(JSON.parse(text)).id;
}

/** Returns the environment without settings of Slipway, Temporal and Node, which must not reach the installation. */
function cleanEnvironment(root: string): NodeJS.ProcessEnv {
  const kept = Object.entries(process.env).filter(
    ([key]) => /^SLIPWAY_(CACHE|SOFTWARE)$/.test(key) || !/^(SLIPWAY|TEMPORAL|NODE|VITEST|FORCE_COLOR|NO_COLOR)/.test(key),
  );
  // A test never waits for Temporal's server to be compiled.
  const open = hasServer() ? {} : { SLIPWAY_OPEN: '1' };
  return {
    ...Object.fromEntries(kept),
    ...open,
    SLIPWAY_HOME: root,
    SLIPWAY_NO_SERVICE: '1',
    TMPDIR: join(root, 'tmp'),
    NO_COLOR: '1',
    COLUMNS: '1000',
  };
}
