/**
 * Runs the simulator's process. It listens on 127.0.0.1 and writes its address and token to the access file (mode
 * 0600). It ends on SIGTERM, or when the access file is deleted or replaced.
 *
 * Usage: node simulator/main.ts --access-file FILE [--state-file FILE] [--speed 10] [--port 0]
 */
import { randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, rmSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { z } from 'zod';
import { createClock } from './clock.ts';
import { createSimulatorServer } from './server.ts';
import { Simulator } from './simulator.ts';
import { readState, writePrivately } from './saved-state.ts';

const homeCheckMs = 2000;

// Without a listener, output that cannot be written, as on a full disk, would end the simulator.
for (const stream of [process.stdout, process.stderr]) stream.on('error', () => undefined);

const { values } = parseArgs({
  options: {
    'access-file': { type: 'string' },
    'state-file': { type: 'string' },
    speed: { type: 'string', default: '10' },
    port: { type: 'string', default: '0' },
  },
});
const options = z
  .object({
    'access-file': z.string().min(1),
    'state-file': z.string().min(1).optional(),
    speed: z.coerce.number().min(0.01).max(10_000),
    port: z.coerce.number().int().min(0).max(65_535),
  })
  .parse(values);

const stateFile = options['state-file'];
const saved = stateFile === undefined ? undefined : readState(stateFile);
const clock = createClock({ speed: options.speed, start: Math.max(Date.now(), saved?.now ?? 0) });
const simulator = new Simulator(clock, saved);
const token = randomBytes(32).toString('hex');
const server = createSimulatorServer({ simulator, clock, token });
server.listen(options.port, '127.0.0.1');
await once(server, 'listening');
const bound = server.address();
const address = `http://127.0.0.1:${typeof bound === 'object' && bound !== null ? bound.port : options.port}`;

const path = options['access-file'];
const access = JSON.stringify({ address, token, pid: process.pid });
writePrivately(path, access);
process.stdout.write(`simulator ready: ${address}, ${options.speed} times real time, process ${process.pid}\n`);

let isEnding = false;
const watch = setInterval(() => {
  if (isEnding || !isOurs()) end();
}, homeCheckMs);
process.on('SIGTERM', end);
process.on('SIGINT', end);

function isOurs(): boolean {
  try {
    return readFileSync(path, 'utf8').trim() === access;
  } catch {
    return false;
  }
}

function end(): void {
  isEnding = true;
  const isHome = isOurs();
  // Saves the simulator's state only if its access file is still there. Otherwise the folder was probably deleted on purpose.
  if (isHome && stateFile !== undefined && !save(stateFile)) return;
  clearInterval(watch);
  if (isHome) rmSync(path, { force: true });
  server.close();
  server.closeAllConnections();
  process.exitCode = 0;
}

function save(file: string): boolean {
  try {
    writePrivately(file, JSON.stringify(simulator.save()));
    return true;
  } catch (error) {
    process.stderr.write(`the simulator keeps running until it can save its clusters in ${file}: ${String(error)}\n`);
    return false;
  }
}
