import { hostname } from 'node:os';
import { Readable } from 'node:stream';
import { pipeline } from 'node:stream/promises';
import { createGunzip, gunzipSync } from 'node:zlib';
import { closeBackups, lookIntoBackup } from '../../client/backup/look-into-backup.ts';
import { newestBackup, requireBackupId } from '../../client/backup/request.ts';
import { NotFoundError, PartialError } from '../../client/errors.ts';
import { type BackupLook, describeReached, type OpenBackup } from '../../domain/backup/look.ts';
import type { ObjectChange } from '../../domain/backup/objects/compare-objects.ts';
import type { ObjectSelection } from '../../domain/backup/objects/select-objects.ts';
import { type OutputFlags, writeValue } from '../output.ts';
import { type ReadReport, describeUnread } from '../../domain/backup/objects/api-resource.ts';
import { defined } from '../../api/defined.ts';
import { describeDateTime } from '../../api/validation/dates.ts';
import { exitCodeOf } from '../exit-codes.ts';
import { readKeyFile, sealKey } from './key-file.ts';
import { ensureForward } from '../move/forward-ports.ts';
import { renderNext } from '../render/next.ts';
import { renderTable } from '../render/table.ts';
import { localHome } from '../../client/local/home.ts';
import { findMoved } from '../../client/moved/move-record.ts';
import { shellWord } from '../../client/shell-word.ts';
import { untilDetached } from '../signals.ts';
import { withTemporal } from '../with-temporal.ts';
import { writeData, writeStory, writeWarning } from '../terminal.ts';
import { keepOutOfGit } from '../keep-out-of-git.ts';
import { refuseOverwrite, writePrivateFile } from '../kubeconfig/private-file.ts';
import { isKubeconfigOf } from '../kubeconfig/renewable.ts';
import { printable } from '../../domain/printable.ts';
import { exactly } from '../../api/exact-json.ts';
import { writeYaml } from './write-yaml.ts';
import type { TemporalSession } from '../../client/temporal/session.ts';
import { makeBackupId } from '../../domain/backup/backup-id.ts';
import { isoTime } from '../../domain/status/cluster-view.ts';
import { requireAt } from './moment-argument.ts';

type KeyFlag = { readonly key?: string; readonly at?: string };
export type OpenFlags = KeyFlag & { readonly ttl: number; readonly filename?: string };
export type SelectionFlags = KeyFlag & Omit<ObjectSelection, 'kinds'> & { readonly kind?: readonly string[] };

const unchanged = 'the cluster was not touched';

async function ask(cluster: string, given: string | undefined, flags: KeyFlag, look: BackupLook) {
  const at = await requireAt(flags, given);
  const named = given === undefined ? undefined : requireBackupId(given, cluster);
  const keyFile = flags.key === undefined ? undefined : await readKeyFile(flags.key);
  return withTemporal(async (session) => {
    const id = at === undefined ? (named ?? (await newestBackup(session, cluster))) : makeBackupId({ at, random: 'moment' });
    const what = at === undefined ? `backup ${id}` : `the moment ${describeDateTime(at)}`;
    writeStory(`opening ${what} of cluster ${cluster}`);
    const answer = await askWorker(session, { cluster, id, look, ...defined({ at }) }, keyFile);
    if (answer.report?.reached) writeStory(describeReached(answer.report.reached));
    return { id, what, ...answer };
  });
}

export async function askWorker(session: TemporalSession, request: Parameters<typeof lookIntoBackup>[1], keyFile: string | undefined) {
  const key = keyFile === undefined ? undefined : await sealKey(session, keyFile);
  return untilDetached({ what: 'interrupted', unchanged }, (signal) =>
    lookIntoBackup(session, { ...request, ...defined({ key }) }, signal),
  );
}

/** Parses an answer that has a line of JSON for each item. */
export function itemsOf<Item>(pages: readonly Uint8Array[]): Item[] {
  const lines = textOf(pages).split('\n').slice(0, -1);
  return lines.map((line) => JSON.parse(line));
}

const textOf = (pages: readonly Uint8Array[]): string => gunzipSync(Buffer.concat(pages)).toString();

export async function openBackup(cluster: string, given: string | undefined, flags: OpenFlags): Promise<void> {
  if (flags.filename !== undefined) {
    refuseOverwrite(
      flags.filename,
      isKubeconfigOf((entry) => entry.startsWith(`slipway-${cluster}-backup-`)),
    );
  }
  await keepOutOfGit(flags.filename);
  const { id, what, pages } = await ask(cluster, given, flags, { verb: 'open', ttlMs: flags.ttl });
  const { kubeconfig, host, port, until, reached, notes = [] }: OpenBackup = JSON.parse(textOf(pages));
  if (reached) writeStory(describeReached(reached));
  for (const note of notes) writeWarning(note);
  const isMoved = findMoved(localHome()) !== undefined;
  if (isMoved) await ensureForward(localHome(), port);
  const at = isMoved ? hostname() : host;
  writeStory(`${what} can be read at 127.0.0.1:${port} on ${at} until ${describeDateTime(until)}`);
  if (flags.filename === undefined) writeData(kubeconfig);
  else writePrivateFile(flags.filename, kubeconfig);
  writeStory(
    renderNext([
      ...(at === hostname() ? [] : [`ssh -N -L ${port}:127.0.0.1:${port} ${shellWord(host)}   (because the worker runs there)`]),
      ...(flags.filename === undefined ? [] : [`kubectl --kubeconfig ${shellWord(flags.filename)} get namespaces`]),
      `slipway backup close ${cluster} ${id}`,
    ]),
  );
}

export async function closeBackup(cluster: string, id: string | undefined): Promise<void> {
  const only = id === undefined ? undefined : requireBackupId(id, cluster);
  const closed = await withTemporal((session) => closeBackups(session, cluster, only));
  writeStory(
    closed.length === 0
      ? `no ${id === undefined ? '' : 'such '}backup of cluster ${cluster} is open`
      : `closed backup ${closed.join(', ')}`,
  );
}

export function selectionOf({ namespace, kind: kinds, name, selector, all }: SelectionFlags): ObjectSelection {
  return defined({ namespace, kinds, name, selector, all });
}

export async function exportBackup(cluster: string, given: string | undefined, flags: SelectionFlags): Promise<void> {
  await keepOutOfGit(undefined);
  const { what, pages, report } = await ask(cluster, given, flags, { verb: 'export', selection: selectionOf(flags) });
  await pipeline(Readable.from(pages), createGunzip(), toYaml, process.stdout, { end: false });
  conclude(what, report);
  if (report?.objects !== 0) return;
  throw new NotFoundError({
    what: `${what} has no such object${flags.all ? '' : ', except perhaps those that --all includes'}`,
    unchanged,
    next: [
      `slipway backup changes ${cluster}   (find a moment from before the deletion, for --at)`,
      `slipway backup list cluster/${cluster}   (or choose a backup)`,
    ],
  });
}

/** Splits the lines itself, because readline also ends one at characters that JSON does not escape. */
async function* toYaml(chunks: AsyncIterable<Buffer>): AsyncGenerator<string> {
  const decoder = new TextDecoder();
  let rest = '';
  for await (const chunk of chunks) {
    const lines = (rest + decoder.decode(chunk, { stream: true })).split('\n');
    rest = lines.pop() ?? '';
    yield lines.map((line) => writeYaml(JSON.parse(line, exactly(line)))).join('');
  }
}

export async function diffBackup(cluster: string, given: string | undefined, flags: SelectionFlags & OutputFlags): Promise<void> {
  const { id, what, pages, report } = await ask(cluster, given, flags, { verb: 'diff', selection: selectionOf(flags) });
  const items = itemsOf<ObjectChange>(pages);
  const { backup = id, at } = report?.reached ?? {};
  const of = { backup, ...(at !== undefined && { at: isoTime(at) }) };
  if (flags.output !== 'table') await writeValue({ kind: 'BackupDiff', ...of, items, unread: report?.unread }, flags.output);
  else if (items.length > 0) writeData(printable(renderChanges(items)));
  conclude(what, report);
  if (items.length > 0) process.exitCode = exitCodeOf('differs');
  else writeStory(`no such object has changed since ${what}`);
}

function renderChanges(items: readonly ObjectChange[]): string {
  const rows = ['deleted', 'changed', 'added']
    .flatMap((kind) => items.filter(({ change }) => change === kind))
    .map(({ change, namespace = '', resource, name, fields }) => [change, namespace, `${resource}/${name}`, listFields(fields)]);
  return renderTable({ header: ['CHANGE', 'NAMESPACE', 'OBJECT', 'FIELDS'], rows });
}

export function listFields(fields: readonly string[] = []): string {
  return fields.slice(0, 3).join(', ') + (fields.length > 3 ? ` and ${fields.length - 3} more` : '');
}

/** @throws PartialError if something could not be read */
export function conclude(what: string, { notes = [], unread = [] }: Partial<ReadReport> = {}): void {
  for (const note of notes) writeWarning(note);
  if (unread.length === 0) return;
  throw new PartialError({
    what: [`the answer about ${what} is incomplete`, ...unread.map(describeUnread)].join('\n'),
    unchanged,
    next: ['select other objects of these kinds with --namespace and --name, or try another backup'],
  });
}
