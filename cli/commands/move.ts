import { spawn } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { openSync } from 'node:fs';
import { join } from 'node:path';
import { Option, type Command } from 'commander';
import { readVariable } from '../../api/environment.mjs';
import { CliError, ConflictError, onlyFor, UsageError } from '../../client/errors.ts';
import { localHome, prepareHome, type LocalHome } from '../../client/local/home.ts';
import { productRoot } from '../../client/local/own-program.ts';
import { runningRecord } from '../../client/local/process-record.ts';
import { readMove, requireReady } from '../../client/moved/move-record.ts';
import { withLock } from '../../config/lock.mjs';
import { networkOfOne } from '../../domain/hosts/cloud-access.ts';
import { holdsScript } from '../../domain/move/move-scripts.ts';
import { decideMove, isAway, type Move, type MoveWish } from '../../domain/move/move.ts';
import { readParameters } from '../arguments/generate-flags.ts';
import { requireName } from '../arguments/resources.ts';
import { confirmOrRefuse } from '../confirm.ts';
import { collectArgument } from '../flags.ts';
import { useSavedVariables } from '../local/saved-variables.ts';
import { askMoveTool } from '../local/store-tool.ts';
import { serveForward } from '../move/forward-ports.ts';
import { requireOwnStore } from '../move/hosted-variables.ts';
import { checkSettings, planMove, planReclaim, planReturn } from '../move/move-plan.ts';
import { saveMove, takeStep } from '../move/move-steps.ts';
import { attempt, requireSuccess } from '../move/on-host.ts';
import { MoveRefusedError } from '../move/refuse-move.ts';
import { isHosted, isInstalled, serviceManager, serviceName } from '../service/service-manager.ts';
import { writeData, writeSuccess, writeWarning } from '../terminal.ts';
import { bringUp } from './up.ts';

type Flags = { readonly yes?: true; readonly dryRun?: true; readonly lost?: true; readonly parameter?: readonly string[] };

const unchanged = 'nothing was changed';

export function register(command: Command): void {
  command
    .description(
      'Hands the whole installation to a host of the inventory, or to a new server of a pool, so that backups and repairs go on while\n' +
        'this computer is off. Your commands then reach it through SSH. Without an argument, brings it back.\n' +
        'After an interruption, run the same command again (docs/move.md).',
    )
    .argument('[target]', 'HOST, host/HOST or pool/POOL')
    .option('--parameter <name=value>', "override one of the pool's parameters for the server, such as serverType=cx23", collectArgument)
    .option('--lost', 'give the host up, and continue here from the copy of the time of the move')
    .option('--dry-run', 'show the plan, and do nothing')
    .option('-y, --yes', 'do not ask')
    .addOption(new Option('--forward <ports...>', "lead the first port to the host's second").hideHelp())
    .action(async (target: string | undefined, flags: Flags & { readonly forward?: readonly string[] }) => {
      if (flags.forward !== undefined) return serveForward(localHome(), flags.forward.map(Number));
      if (target !== undefined && flags.lost) {
        throw new UsageError({ what: '--lost takes no host', unchanged, next: ['slipway move --lost'] });
      }
      if (flags.parameter && !target?.startsWith('pool/')) throw new UsageError({ what: '--parameter is only for pool/POOL', unchanged });
      if (isHosted) throw new ConflictError({ what: 'only the computer from which Slipway has come can move it', unchanged });
      const home = useSavedVariables();
      prepareHome(home);
      const busy = (holder: number) => new ConflictError({ what: `another slipway move (process ${holder}) is at work`, unchanged });
      const work = () => (target === undefined ? moveBack(home, flags) : moveAway(home, target, flags));
      return withLock({ path: join(home.run, 'move.lock'), waitMs: 0, busy }, work);
    });
}

async function moveAway(home: LocalHome, argument: string, flags: Flags): Promise<void> {
  const name = requireName(argument.replace(/^(hosts?|pool)\//, ''));
  const [target, begun] = [argument.startsWith('pool/') ? { pool: name } : { host: name }, readMove(home)];
  const { action, reasons } = decideMove(begun?.phase, 'away');
  if (
    begun &&
    (['unpack', 'cleanUp'].includes(action) || (begun.server ? begun.server.pool !== target.pool : begun.host !== target.host))
  ) {
    const next = ['slipway move   (ends it, with the installation on this computer)', `slipway move ${argument}`];
    throw new ConflictError({ what: `there is a move to ${begun.host}: ${reasons.join('; ')}`, unchanged, next });
  }
  checkSettings(home);
  requireOwnStore(home);
  if (!isAway(begun?.phase)) {
    const survey = await askMoveTool('survey', target);
    const [id, { key, ...hostKeys }] = [randomUUID(), survey.keys];
    const server = target.pool && { pool: name, parameters: readParameters(flags.parameter ?? []), ...hostKeys };
    const fresh = server ? { id, key, server, host: `installation-${id.slice(0, 8)}-1` } : { id, key, host: name };
    const move: Move = { ...(begun ?? fresh), phase: 'preparing', mirror: readVariable('SLIPWAY_MIRROR') };
    if (!(await agree(await planMove(home, move, survey), `Move Slipway to ${move.host}?`, flags))) return;
    if (runningRecord(home, 'worker') === undefined) await bringUp({}, { usesDocker: false });
    saveMove(home, move);
  } else if (flags.dryRun) return writeData(`Slipway is on ${begun?.host} already.`);
  await withGuard(home, () =>
    carryOut(home, 'away').catch(async (error: unknown) => {
      if (!(error instanceof MoveRefusedError) && readMove(home)?.phase !== 'starting') throw error;
      writeWarning('Slipway does not run there, so the move is undone');
      await carryOut(home, 'back').catch(onlyFor(CliError, ({ message }) => writeWarning(`${message}. To go on with that: slipway move`)));
      throw error;
    }),
  );
  // The service has nothing to start here, and one of an older version would keep trying.
  if (isInstalled(home)) await serviceManager.stop(serviceName(home));
  const { host, server, login } = readMove(home) ?? {};
  writeSuccess(`Slipway runs on ${host}, and this computer may sleep. To bring it back: slipway move`);
  const { limitingPools = [] } = server === undefined ? {} : await askMoveTool('survey', {});
  if (limitingPools.length > 0 && login !== undefined) {
    writeWarning(
      `add ${networkOfOne(login.address)} to the sshNetworks or allowedCIDRs of pool ${limitingPools.join(', ')} in your manifest`,
    );
  }
}

async function moveBack(home: LocalHome, flags: Flags): Promise<void> {
  const [move, wish] = [readMove(home), flags.lost ? 'lost' : 'back'] as const;
  if (move === undefined) return writeSuccess('Slipway is on this computer');
  const { action, reasons } = decideMove(move.phase, wish);
  if (action === 'fetch' || action === 'reclaim') {
    const holds = attempt(requireReady(move), holdsScript(move)).then(
      (result) => requireSuccess(move, 'looking for the store', result) !== '',
    );
    if (action === 'fetch' ? !(await holds) : await holds.catch(onlyFor(CliError, () => false))) {
      const [what, next] = action === 'fetch' ? ['has lost the installation', 'slipway move --lost'] : ['is not lost', 'slipway move'];
      throw new ConflictError({ what: `${move.host} answers, and ${what}`, unchanged, next: [next] });
    }
    const plan = action === 'fetch' ? await planReturn(home, move) : planReclaim(move);
    if (!(await agree(plan, 'Run Slipway on this computer?', flags))) return;
  } else if (flags.dryRun) return writeData(`The move to ${move.host} would end: ${reasons.join('; ')}.`);
  await withGuard(home, () => carryOut(home, wish));
  writeSuccess('Slipway runs on this computer');
}

async function agree(plan: string, question: string, { dryRun, yes }: Flags): Promise<boolean> {
  writeData(plan);
  return !dryRun && confirmOrRefuse({ yes, question, what: 'this moves the whole installation' });
}

async function carryOut(home: LocalHome, wish: MoveWish): Promise<void> {
  if (readMove(home)?.phase === 'cleaning') await bringUp({}, { usesDocker: false });
  const action = await takeStep(home, wish);
  if (action !== 'here' && action !== 'there') await carryOut(home, action === 'reclaim' ? 'back' : wish);
}

/** If `work` fails or this process dies, a guard process runs `slipway up`, which starts the copy that counts. */
async function withGuard(home: LocalHome, work: () => Promise<void>): Promise<void> {
  const [log, up] = [openSync(join(home.logs, 'move.log'), 'a', 0o600), [process.execPath, join(productRoot, 'cli', 'bin.mjs'), 'up']];
  const guard = spawn('/bin/sh', ['-c', 'read -r _ || exec "$@"', 'sh', ...up], { detached: true, stdio: ['pipe', log, log] });
  guard.unref();
  try {
    await work();
    guard.stdin?.write('\n');
  } finally {
    guard.stdin?.end();
  }
}
