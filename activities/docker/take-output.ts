import { Transform } from 'node:stream';
import { DockerRequestError } from './errors.ts';

const headerBytes = 8;
const [output, problems, engineProblems] = [1, 2, 3] as const;

/**
 * Extracts stdout from Docker's multiplexed stream and passes stderr to `onProblem`. Each frame has an 8-byte header: stream number, three
 * zero bytes, length. Unlike dockerode's demuxStream(), this respects backpressure.
 */
export function takeOutput({ what, onProblem }: { readonly what: string; readonly onProblem: (said: Buffer) => void }): Transform {
  let header = Buffer.alloc(0);
  let [kind, left] = [0, 0];
  return new Transform({
    transform(chunk: Buffer, _encoding, done) {
      let rest = chunk;
      const take = (bytes: number): Buffer => {
        const taken = rest.subarray(0, bytes);
        rest = rest.subarray(taken.length);
        return taken;
      };
      while (rest.length > 0) {
        if (left > 0) {
          const content = take(left);
          left -= content.length;
          if (kind === output) this.push(content);
          else onProblem(content);
          continue;
        }
        header = Buffer.concat([header, take(headerBytes - header.length)]);
        if (header.length < headerBytes) break;
        [kind, left] = [header.readUInt8(0), header.readUInt32BE(4)];
        header = Buffer.alloc(0);
        if (![output, problems, engineProblems].some((known) => known === kind)) {
          return done(new DockerRequestError(`${what}: the engine sent output of the unknown kind ${kind}`));
        }
      }
      done();
    },
    flush(done) {
      done(left === 0 && header.length === 0 ? null : new DockerRequestError(`${what}: the output was cut off`));
    },
  });
}
