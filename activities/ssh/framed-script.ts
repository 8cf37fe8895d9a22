import { quote } from '../../domain/kubeadm/quote.ts';

/** Last line of each script sent over SSH. A script without it arrived incomplete and must not run. */
const END_MARK = '#slipway:end';

/** Exit code, and beginning of standard error, when the script or its input arrived incomplete. */
export const INCOMPLETE = { exitCode: 254, prefix: 'slipway: incomplete:' } as const;

/**
 * Shell program that reads a script and its input from standard input and runs the script once both are complete.
 *
 * It does not use `sh -c SCRIPT`, because arguments appear in the process list and are limited to 128 KiB. It does not
 * use `sh -s`, because the script could then have no input of its own. A lost connection looks like the end of the
 * input, so that a command could take half a file for a whole one. Input is therefore first written to an unnamed file
 * in /run, which systemd keeps in memory. `head -c` reads exactly that many bytes from a pipe and leaves the rest.
 */
const BOOTSTRAP = `LC_ALL=C; export LC_ALL
incomplete() { echo "${INCOMPLETE.prefix} $1" >&2; exit ${INCOMPLETE.exitCode}; }
script=$(head -c "$1")
case $script in
*'${END_MARK}') ;;
*) incomplete "the script was cut off" ;;
esac
if [ "$2" -gt 0 ]; then
  umask_before=$(umask); umask 077
  spool=$(mktemp /run/slipway-input.XXXXXXXXXX) || incomplete "no place for its input"
  exec 3>"$spool" 4<"$spool"; rm -f "$spool"
  head -c "$2" >&3
  size=$(stat -L -c %s /proc/$$/fd/4)
  exec 0<&4 3>&- 4<&-
  [ "$size" = "$2" ] || incomplete "$size of $2 bytes of input came"
  umask "$umask_before"; unset spool size umask_before
fi
set --
eval "$script"`;

export type FramedScript = {
  /** Command line for the SSH exec request. Contains only fixed text and numbers. */
  readonly command: string;
  /** Standard input of the command: the script, followed by the script's own input. */
  readonly stdin: Buffer;
};

export type FramedScriptRequest = {
  /** Login name, root by default. The script always runs as root. */
  readonly user?: string;
  /** POSIX shell script. It may call `exit`. Its standard input is `input`, or empty. */
  readonly script: string;
  readonly input?: string | Uint8Array;
  /** Seconds after which the Machine kills the script and its children. Undefined means no limit. */
  readonly limitSeconds?: number;
};

/** @throws RangeError if the script contains a NUL character, which no shell accepts */
export function frameScript({ user = 'root', script, input, limitSeconds }: FramedScriptRequest): FramedScript {
  if (script.includes('\0')) {
    throw new RangeError('a shell script cannot hold a NUL character');
  }
  const text = Buffer.from(`${script}\n${END_MARK}`);
  const data = Buffer.from(input ?? '');
  const limit = limitSeconds === undefined ? '' : `timeout --kill-after=5 ${Math.ceil(limitSeconds)} `;
  // -n makes sudo fail instead of asking for a password, which nothing could enter.
  const asRoot = user === 'root' ? '' : 'sudo -n ';
  return {
    command: `exec ${asRoot}${limit}sh -c ${quote(BOOTSTRAP)} slipway ${text.length} ${data.length}`,
    stdin: Buffer.concat([text, data]),
  };
}
