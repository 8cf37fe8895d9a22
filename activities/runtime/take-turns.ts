import { raceAbort } from './race-abort.ts';

/** Returns a function that runs one work at a time, in the order of the calls. */
export function takeTurns() {
  let last: Promise<unknown> = Promise.resolve();
  return <T>(signal: AbortSignal, work: () => Promise<T>): Promise<T> => {
    const turn = raceAbort(signal, last).then(work);
    last = Promise.allSettled([last, turn]).then(() => undefined);
    return turn;
  };
}
