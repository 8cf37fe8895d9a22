import { randomBytes } from 'node:crypto';
import { createClock } from '../simulator/clock.ts';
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
  const token = randomBytes(32).toString('hex');
  const server = createSimulatorServer({ simulator: new Simulator(clock), clock, token });
  writePrivately(accessFile, JSON.stringify({ address: `http://127.0.0.1:${await listen(server)}`, token, pid: process.pid }));
  return () => {
    server.close();
    server.closeAllConnections();
  };
}
