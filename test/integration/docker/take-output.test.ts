import { randomBytes } from 'node:crypto';
import { Readable } from 'node:stream';
import { buffer } from 'node:stream/consumers';
import { pipeline } from 'node:stream/promises';
import { setImmediate as turn } from 'node:timers/promises';
import { expect, test } from 'vitest';
import { takeOutput } from '../../../activities/docker/take-output.ts';

const [output, problems] = [1, 2];

function frame(kind: number, content: Buffer): Buffer {
  const header = Buffer.alloc(8);
  header.writeUInt8(kind, 0);
  header.writeUInt32BE(content.length, 4);
  return Buffer.concat([header, content]);
}

async function take(sent: Buffer, pieceBytes: number) {
  const said: Buffer[] = [];
  const taken = takeOutput({ what: 'copy', onProblem: (text) => said.push(Buffer.from(text)) });
  const pieces = Array.from({ length: Math.ceil(sent.length / pieceBytes) }, (_, index) =>
    sent.subarray(index * pieceBytes, (index + 1) * pieceBytes),
  );
  const [content] = await Promise.all([buffer(taken), pipeline(Readable.from(pieces), taken)]);
  return { content, said: Buffer.concat(said).toString('utf8') };
}

test('reading a Docker exec stream separates standard output and standard error, wherever the stream is split', async () => {
  const [first, second] = [randomBytes(300), randomBytes(40)];
  const sent = Buffer.concat([
    frame(output, first),
    frame(problems, Buffer.from('half ')),
    frame(output, Buffer.alloc(0)),
    frame(output, second),
    frame(problems, Buffer.from('done')),
  ]);
  for (const pieceBytes of [1, 3, 7, 8, 9, 64, 311, sent.length]) {
    const { content, said } = await take(sent, pieceBytes);
    expect([content.equals(Buffer.concat([first, second])), said], `in pieces of ${pieceBytes}`).toEqual([true, 'half done']);
  }
});

test.for([1, 8, 20])('a Docker exec stream that ends %s bytes into a frame causes an error', async (bytes) => {
  await expect(take(frame(output, randomBytes(30)).subarray(0, bytes), 1000)).rejects.toMatchObject({
    name: 'DockerRequestError',
    message: 'copy: the output was cut off',
  });
});

test("a stream that does not have Docker's frame format causes an error", async () => {
  await expect(take(Buffer.from('plain text of a terminal'), 1000)).rejects.toMatchObject({
    message: expect.stringContaining('unknown kind'),
  });
});

test('a Docker exec stream is read no faster than its consumer takes the output', async () => {
  const pieces = 100;
  let sent = 0;
  const source = Readable.from(
    (function* () {
      for (; sent < pieces; sent += 1) yield frame(output, Buffer.alloc(64 * 1024));
    })(),
  );
  const taken = takeOutput({ what: 'copy', onProblem: () => undefined });
  const done = pipeline(source, taken);
  for (let turns = 0; turns < 2000; turns += 1) await turn();
  expect(sent).toBeLessThan(40);
  expect((await buffer(taken)).length).toBe(pieces * 64 * 1024);
  await done;
});
