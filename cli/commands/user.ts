import { existsSync, rmSync } from 'node:fs';
import { setTimeout as delay } from 'node:timers/promises';
import type { Command } from 'commander';
import { readVariable } from '../../api/environment.mjs';
import { currentActor } from '../../client/actor.ts';
import { ConflictError, NotFoundError, UsageError } from '../../client/errors.ts';
import { localHome, prepareHome, type LocalHome } from '../../client/local/home.ts';
import { withHomeLock } from '../../client/local/lock.ts';
import { readRecord } from '../../client/local/process-record.ts';
import { findMoved } from '../../client/moved/move-record.ts';
import { noteRemovedUser, readRemovedUsers } from '../../config/removed-users.mjs';
import { loadTemporalConfig, readOwnerProfile } from '../../config/temporal-config.mjs';
import { keepOutOfGit } from '../keep-out-of-git.ts';
import { writePrivateFile } from '../kubeconfig/private-file.ts';
import { TOKEN_REFRESH_MS } from '../local/closed-server.ts';
import { issueToken, listUsers, ownUsers, renderProfile, revokeToken, type User } from '../local/credentials.ts';
import { passOn } from '../move/on-host.ts';
import { outputOption, writeValue, type OutputFlags } from '../output.ts';
import { formatAge } from '../render/age.ts';
import { renderColumns } from '../render/table.ts';
import { writeData, writeStory, writeSuccess } from '../terminal.ts';

export function register(command: Command): void {
  command.description('Manages who besides its owner can use a closed installation (docs/security.md).');
  command
    .command('add')
    .summary('print the file with which a user connects')
    .description(
      'Prints a file with a new token. The user names it in TEMPORAL_CONFIG_FILE, for `slipway` and for `temporal`.\n' +
        'Without --read-only the user can do all that you can do with clusters and hosts, and run programs as you.',
    )
    .argument('<name>', 'a name for the user, which Temporal records in its histories')
    .option('--read-only', 'allow only get, describe, history, logs and the like; no credentials')
    .option('-f, --file <file>', 'create this file, which only you can read, instead of printing it')
    .action(add);
  command
    .command('list')
    .summary('list the users and their roles')
    .description('Lists the users that you have added.')
    .addOption(outputOption())
    .action(list);
  command
    .command('remove')
    .summary("revoke a user's token and kubeconfigs")
    .description(
      "Revokes a user's token, and the kubeconfigs that the user has fetched. If a cluster's API is away, exits with 50, and Slipway completes it later.",
    )
    .argument('<name>', 'name from `slipway user list`')
    .action(remove);
}

const isOwn = (name: string): boolean => Object.values<string>(ownUsers).includes(name);
const listAdded = (home: LocalHome): readonly User[] => listUsers(home).filter(({ name }) => !isOwn(name));
const unchanged = 'no token was issued or revoked';

async function add(name: string, { readOnly, file }: { readonly readOnly?: true; readonly file?: string }): Promise<void> {
  if (!/^\w[\w.@-]{0,62}$/.test(name) || isOwn(name)) {
    const rule = isOwn(name) ? 'Slipway uses it itself' : 'use up to 63 letters, digits and _ . @ -';
    throw new UsageError({ what: `${JSON.stringify(name)} cannot be a user's name: ${rule}`, unchanged });
  }
  if (file !== undefined && existsSync(file)) throw new ConflictError({ what: `${file} exists already`, unchanged });
  const address = readOwnerProfile()?.address;
  if (address === undefined) {
    const what = 'only the owner of a closed installation can add users';
    throw new ConflictError({ what, where: `SLIPWAY_HOME ${localHome().root}`, unchanged, next: ['slipway up --close'] });
  }
  const { namespace = 'default' } = loadTemporalConfig();
  await keepOutOfGit(file);
  const moved = findMoved(localHome());
  if (moved !== undefined) {
    if (file !== undefined) writePrivateFile(file, '');
    const profile = await passOn(moved, ['user', 'add', name, ...(readOnly ? ['--read-only'] : [])]);
    if (file === undefined) return void (profile && writeData(profile));
    return profile === undefined ? rmSync(file) : writePrivateFile(file, profile);
  }
  await changeUsers((home) => {
    if (listAdded(home).some((user) => user.name === name)) {
      throw new ConflictError({ what: `user ${name} exists already`, unchanged, next: [`slipway user remove ${name}`] });
    }
    // Fails before a token exists if the file cannot be written.
    if (file !== undefined) writePrivateFile(file, '');
    const token = issueToken(home, { name, role: readOnly ? 'read' : 'write' }, namespace);
    const webUi = readVariable('SLIPWAY_WEB_UI') ?? readRecord(home, 'temporal')?.webUi;
    const comment = webUi === undefined ? '' : `# Web UI: ${webUi} (to log in: slipway ui)\n`;
    const profile = `${comment}${renderProfile(home, { address, namespace, token })}`;
    if (file === undefined) writeData(profile);
    else writePrivateFile(file, profile);
  });
  writeSuccess(`user ${name} may ${readOnly ? 'read' : 'read and change everything'}`);
  writeStory('Hand the file over so that nobody else can read it. The user sets TEMPORAL_CONFIG_FILE to its path.');
}

async function list({ output }: OutputFlags): Promise<void> {
  const moved = findMoved(localHome());
  if (moved !== undefined) return void process.stdout.write((await passOn(moved, ['user', 'list', '--output', output])) ?? '');
  const items = listAdded(localHome());
  if (output !== 'table') return writeValue({ items }, output);
  if (items.length === 0) return writeStory('No user has been added.');
  return writeData(
    renderColumns(items, {
      NAME: ({ name }) => name,
      ROLE: ({ role }) => role,
      AGE: ({ since }) => formatAge(Date.now() - Date.parse(since)),
    }),
  );
}

async function remove(name: string): Promise<void> {
  const moved = findMoved(localHome());
  if (moved !== undefined) return void (await passOn(moved, ['user', 'remove', '--', name]));
  const [{ root }, actor] = [localHome(), currentActor()];
  // A second run reports whether the revocations of the first are complete.
  let removal = readRemovedUsers(root).findLast(({ user }) => user === name);
  await changeUsers((home) => {
    const user = listAdded(home).find((each) => each.name === name);
    if (user === undefined && removal === undefined) {
      throw new NotFoundError({ what: `there is no user ${JSON.stringify(name)}`, unchanged, next: ['slipway user list'] });
    }
    if (user?.role === 'write') {
      // The token works until Temporal's server has read the change.
      removal = { user: name, actor, at: Date.now() + 1.5 * TOKEN_REFRESH_MS };
      noteRemovedUser(root, removal);
    }
    revokeToken(home, name);
  });
  writeSuccess(`the token of user ${name} is revoked`);
  if (removal !== undefined) await (await import('../kubeconfig/access.ts')).revokeAccessOf(removal);
}

/** Makes a change, and waits until Temporal's server has read it. */
async function changeUsers(change: (home: LocalHome) => void): Promise<void> {
  const home = localHome();
  prepareHome(home);
  await withHomeLock(home, async () => change(home));
  await delay(1.5 * TOKEN_REFRESH_MS);
}
