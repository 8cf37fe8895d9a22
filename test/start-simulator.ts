import { randomBytes } from 'node:crypto';
import { createClock, type SimulatedClock } from '../simulator/clock.ts';
import { writePrivately } from '../simulator/saved-state.ts';
import { createSimulatorServer } from '../simulator/server.ts';
import { Simulator } from '../simulator/simulator.ts';
import { listen } from './listen.ts';

/**
 * Starts a simulator in the test's own process, because a process of its own would take a second to start.
 * @returns a function that stops it
 */
export async function startSimulator(accessFile: string, speed: number): Promise<() => void> {
  const clock = createClock({ speed, start: Date.now() });
  return serveSimulator(accessFile, { simulator: new Simulator(clock), clock });
}

/** Like `startSimulator`, for a simulator that the test has made. */
export async function serveSimulator(
  accessFile: string,
  parts: { readonly simulator: Simulator; readonly clock: SimulatedClock },
): Promise<() => void> {
  const token = randomBytes(32).toString('hex');
  const server = createSimulatorServer({ ...parts, token });
  writePrivately(accessFile, JSON.stringify({ address: `http://127.0.0.1:${await listen(server)}`, token, pid: process.pid }));
  return () => {
    server.close();
    server.closeAllConnections();
  };
}
