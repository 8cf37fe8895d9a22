import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:net';
import { join } from 'node:path';
import { SetupError, UsageError } from '../../client/errors.ts';
import type { LocalHome } from '../../client/local/home.ts';
import { readJsonFields } from '../../client/local/read-files.ts';
import { findPortHolder, type PortHolder } from './port-holder.ts';

type ServerPorts = { readonly port: number; readonly uiPort: number };

export type PortUse = {
  readonly port: number;
  /** Purpose of the port as error messages name it, for example "Temporal's server". */
  readonly purpose: string;
  readonly flag: string;
  readonly variable: string;
};

export function webUiPort(port: number): PortUse {
  return { port, purpose: "Temporal's Web UI", flag: '--ui-port', variable: 'SLIPWAY_UI_PORT' };
}

/**
 * Checks that ports are free.
 * @throws SetupError that names the ports in use, their purpose, and a command with free ones
 */
export async function requireFreePorts(uses: readonly PortUse[]): Promise<void> {
  const tried = await Promise.all(uses.map(async (use) => ({ ...use, code: await bindOnce(use.port) })));
  const taken = tried.filter(({ code }) => code !== undefined);
  if (taken.length === 0) return;
  const holders = new Map(taken.map(({ port }) => [port, findPortHolder(port)]));
  const reasons = taken.map(
    ({ port, purpose, code }) =>
      `port ${port} of 127.0.0.1, needed for ${purpose}, ${code === 'EADDRINUSE' ? `is in use by ${nameHolder(holders.get(port))}` : `cannot be used (${code})`}`,
  );
  const left = new Set([...holders.values()].flatMap((holder) => (holder?.isLeft === true ? [holder.pid] : [])));
  const flags = await Promise.all(taken.map(async ({ flag, port }) => `${flag} ${await freePortAfter(port)}`));
  throw new SetupError({
    what: reasons.join('; '),
    unchanged: 'nothing was started',
    next: [
      ...[...left].map((pid) => `kill ${pid}   (its working folder no longer exists), then slipway up`),
      `slipway up ${flags.join(' ')}   (or set ${taken.map(({ variable }) => variable).join(', ')})`,
      'to use a Temporal server that you run yourself: TEMPORAL_ADDRESS=host:port slipway up',
    ],
  });
}

function nameHolder(holder: PortHolder | undefined): string {
  return holder === undefined ? 'another process' : `process ${holder.pid} (${holder.program})`;
}

/** Returns the first free port above `port`, to suggest to the user as an alternative. */
async function freePortAfter(port: number): Promise<string> {
  for (let next = port + 1; next <= Math.min(port + 100, 65_535); next += 1) if ((await bindOnce(next)) === undefined) return String(next);
  return '<another port>';
}

async function bindOnce(port: number): Promise<string | undefined> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once('error', (error: NodeJS.ErrnoException) => resolve(error.code ?? error.message));
    server.listen({ port, host: '127.0.0.1', exclusive: true }, () => server.close(() => resolve(undefined)));
  });
}

/** Returns different ports of 127.0.0.1 that are free now. */
export async function findFreePorts(count: number): Promise<readonly number[]> {
  const probes = Array.from({ length: count }, () => createServer().listen(0, '127.0.0.1'));
  await Promise.all(probes.map((probe) => once(probe, 'listening')));
  const ports = probes
    .map((probe) => probe.address())
    .map((address) => (typeof address === 'object' && address !== null ? address.port : 0));
  await Promise.all(probes.map((probe) => once(probe.close(), 'close')));
  return ports;
}

/**
 * Saves the local Temporal server's ports, so that the next `slipway up` reuses them. The default ports may belong to another installation.
 */
export function rememberPorts(home: LocalHome, ports: ServerPorts): void {
  writeFileSync(portsFile(home), JSON.stringify(ports), { mode: 0o600 });
}

export function rememberedPorts(home: LocalHome): ServerPorts | undefined {
  const { port, uiPort } = readJsonFields(portsFile(home));
  return typeof port === 'number' && typeof uiPort === 'number' ? { port, uiPort } : undefined;
}

function portsFile(home: LocalHome): string {
  return join(home.run, 'ports.json');
}

export function parsePort(text: string, name: string): number {
  const port = /^\d{1,5}$/.test(text) ? Number(text) : Number.NaN;
  if (port >= 1 && port <= 65_535) return port;
  throw new UsageError({ what: `${name}: "${text}" is not a port; use a number from 1 to 65535` });
}
