import { quote } from '../../domain/kubeadm/quote.ts';
import type { RemoteFile } from '../seams/command-runner.ts';

/**
 * Shell functions that write files atomically. All files are prepared next to their final places before the first one
 * is renamed, so a full disk changes nothing. Mode and owner are set before renaming, so no process sees an incomplete
 * file or can read a secret too early. `sync` runs before renaming, because otherwise a power failure could leave an
 * empty file. Each file needs few processes, because a control plane gets about a dozen files and starting processes
 * takes most of the time.
 */
const FUNCTIONS = `
prepare() { # MODE OWNER SIZE replace|append PATH; the content is next on standard input
  new=
  folder=\${5%/*}/
  [ -d "$folder" ] || mkdir -p -- "$folder" || return 1
  if [ -d "$5" ]; then echo "it is a folder" >&2; return 1; fi
  new=$(mktemp -- "$folder.slipway-new.XXXXXXXXXX") || return 1
  if head -c "$3" >"$new" && add_to_old "$@" && chown -- "$2" "$new" && chmod -- "$1" "$new"; then
    echo prepared
  else
    rm -f -- "$new"
    return 1
  fi
}
add_to_old() {
  if [ "$4" = replace ] || [ ! -e "$5" ]; then return 0; fi
  # An earlier try may have appended it already: the same end is taken for that.
  if tail -c "$3" -- "$5" | cmp -s - "$new"; then cat -- "$5" >"$new"; return; fi
  whole=$(mktemp -- "$folder.slipway-new.XXXXXXXXXX") || return 1
  if ! cat -- "$5" "$new" >"$whole"; then rm -f -- "$whole"; return 1; fi
  rm -f -- "$new"
  new=$whole
}
place() { mv -fT -- "$1" "$2" && echo written; }
give_up() { rm -f -- "$@"; exit 1; }
umask 022
`;

export type WriteFilesScript = {
  /**
   * Shell script. Prints "prepared" for each prepared file, "placing" before it renames the first one, and "written"
   * for each renamed file.
   */
  readonly script: string;
  /** Standard input of the script: the contents of all files, one after the other. */
  readonly input: Uint8Array;
};

const MODE = /^[0-7]{3,4}$/;
const OWNER = /^[a-z0-9_][a-z0-9_.-]*(?::[a-z0-9_][a-z0-9_.-]*)?$/i;

function renderPrepare(file: RemoteFile): string {
  const owner = file.owner ?? 'root:root';
  if (!file.path.startsWith('/') || file.path.endsWith('/')) {
    throw new RangeError(`a file's path must be absolute and name a file, not ${JSON.stringify(file.path)}`);
  }
  if (!MODE.test(file.mode)) {
    throw new RangeError(`the mode of ${file.path} must be octal like 0600, not ${JSON.stringify(file.mode)}`);
  }
  if (!OWNER.test(owner)) {
    throw new RangeError(`the owner of ${file.path} must be user:group, not ${JSON.stringify(owner)}`);
  }
  const how = file.append === true ? 'append' : 'replace';
  const size = Buffer.byteLength(file.content);
  return `prepare ${file.mode} ${owner} ${size} ${how} ${quote(file.path)} || give_up "$@"; set -- "$@" "$new"`;
}

/** Splits the files to write into batches in which no path occurs twice, because an append must see the earlier write to its file. */
function splitIntoRounds(files: readonly RemoteFile[]): readonly (readonly RemoteFile[])[] {
  const rounds: RemoteFile[][] = [];
  for (const file of files) {
    const round = rounds.at(-1);
    if (round === undefined || round.some(({ path }) => path === file.path)) rounds.push([file]);
    else round.push(file);
  }
  return rounds;
}

/** @throws RangeError if a path is not absolute, a mode is not octal, or an owner is not user[:group] */
export function renderWriteFiles(files: readonly RemoteFile[]): WriteFilesScript {
  const rounds = splitIntoRounds(files).flatMap((round) => [
    ...round.map(renderPrepare),
    'sync -- "$@" && echo placing || give_up "$@"',
    ...round.map((file) => `place "$1" ${quote(file.path)} || give_up "$@"; shift`),
  ]);
  return {
    script: [FUNCTIONS.trim(), ...rounds, ''].join('\n'),
    input: Buffer.concat(files.map((file) => Buffer.from(file.content))),
  };
}
