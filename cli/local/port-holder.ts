import { readdirSync, readFileSync, readlinkSync } from 'node:fs';
import { basename } from 'node:path';

export type PortHolder = {
  readonly pid: number;
  readonly program: string;
  /** True if the working directory of the process that holds the port no longer exists. */
  readonly isLeft: boolean;
};

/**
 * Returns the process that listens on a port of 127.0.0.1 or of all addresses; undefined if unknown. Only Linux shows
 * this without another command.
 */
export function findPortHolder(port: number): PortHolder | undefined {
  try {
    const sockets = listeningSockets(port);
    if (sockets.size === 0) return undefined;
    const holder = readdirSync('/proc').find((name) => /^\d+$/.test(name) && holdsOne(name, sockets));
    return holder === undefined ? undefined : describe(holder);
  } catch {
    return undefined;
  }
}

/** Returns the sockets that listen on a port, named as in the links of /proc/PID/fd. */
function listeningSockets(port: number): ReadonlySet<string> {
  const wanted = `:${port.toString(16).toUpperCase().padStart(4, '0')}`;
  const listening = '0A';
  const rows = ['tcp', 'tcp6'].flatMap((table) => readFileSync(`/proc/net/${table}`, 'utf8').trim().split('\n').slice(1));
  return new Set(
    rows.flatMap((row) => {
      const [, local = '', , state, , , , , , inode] = row.trim().split(/\s+/);
      return state === listening && local.endsWith(wanted) ? [`socket:[${inode}]`] : [];
    }),
  );
}

function holdsOne(pid: string, sockets: ReadonlySet<string>): boolean {
  try {
    return readdirSync(`/proc/${pid}/fd`).some((fd) => sockets.has(readLink(`/proc/${pid}/fd/${fd}`)));
  } catch {
    // The process's sockets cannot be read, because it belongs to another user or has ended.
    return false;
  }
}

function describe(pid: string): PortHolder {
  const [program = ''] = readFileSync(`/proc/${pid}/cmdline`, 'utf8').split('\0');
  return { pid: Number(pid), program: basename(program), isLeft: readLink(`/proc/${pid}/cwd`).endsWith(' (deleted)') };
}

function readLink(path: string): string {
  try {
    return readlinkSync(path);
  } catch {
    return '';
  }
}
