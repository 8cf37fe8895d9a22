import * as fc from 'fast-check';
import { describe, expect, it, test } from 'vitest';
import { createFrameReader, FrameError, FRAMES_BEGIN, type DurableFrame } from '../../../activities/ssh/durable-frames.ts';
import { lastLines } from '../../../activities/ssh/last-lines.ts';
import { createLineSplitter } from '../../../activities/ssh/line-splitter.ts';
import { createOutputTail } from '../../../activities/ssh/output-tail.ts';

/** Splits a buffer into pieces of the given sizes, followed by one piece with the remaining bytes. */
function cutUp(bytes: Buffer, [size, ...more]: readonly number[]): readonly Buffer[] {
  return size === undefined ? [bytes] : [bytes.subarray(0, size), ...cutUp(bytes.subarray(size), more)];
}

const text = fc.string({ unit: fc.constantFrom('a', 'ü', '€', '😀', '\n', '\r\n') });
const sizes = fc.array(fc.integer({ min: 0, max: 7 }));

describe("keeping the tail of a command's output", () => {
  it("the kept tail of a command's output consists of whole characters", async () => {
    await fc.assert(
      fc.property(text, sizes, fc.integer({ min: 4, max: 20 }), (whole, chunks, limit) => {
        const tail = createOutputTail(limit);
        cutUp(Buffer.from(whole), chunks).forEach(tail.append);
        const kept = tail.text();
        expect(whole.endsWith(kept)).toBe(true);
        expect(tail.text()).toBe(kept);
        const length = Buffer.byteLength(kept);
        expect(length).toBeLessThanOrEqual(limit);
        expect(length).toBeGreaterThan(Math.min(Buffer.byteLength(whole), limit) - 4);
      }),
    );
  });

  it("keeping the tail of a command's output uses a limited amount of memory", () => {
    const tail = createOutputTail(1000);
    for (let n = 0; n < 10_000; n += 1) {
      tail.append(Buffer.from(`line ${n}\n`));
    }
    expect(tail.text()).toHaveLength(1000);
    expect(tail.text().endsWith('line 9999\n')).toBe(true);
  });
});

describe("splitting a command's output into lines", () => {
  it("splitting a command's output into lines returns every line once, whatever the size of the arriving pieces", async () => {
    await fc.assert(
      fc.property(text, sizes, (whole, chunks) => {
        const lines: string[] = [];
        const splitter = createLineSplitter((line) => lines.push(line));
        cutUp(Buffer.from(whole), chunks).forEach(splitter.push);
        splitter.end();
        const expected = whole.split(/\r?\n/);
        expect(lines).toEqual(expected.at(-1) === '' ? expected.slice(0, -1) : expected);
      }),
    );
  });

  it("splitting a command's output returns a very long line in parts, without waiting for its line break", () => {
    const lines: string[] = [];
    const splitter = createLineSplitter((line) => lines.push(line));
    splitter.push(Buffer.alloc(100_000, 'x'));
    expect(lines.length).toBeGreaterThan(5);
  });
});

describe("the last lines of a command's output", () => {
  it("the excerpt of a command's last output lines leaves out blank lines and cuts long ones", () => {
    expect(lastLines(`a\n\nb  \n   \n${'c'.repeat(401)}\n`, 2)).toBe(`b\n${'c'.repeat(400)} …`);
    expect(lastLines('', 3)).toBe('');
  });
});

const encode = (frames: readonly DurableFrame[]): Buffer =>
  Buffer.concat([Buffer.from(FRAMES_BEGIN), ...frames.flatMap(({ type, body }) => [Buffer.from(`${type} ${body.length}\n`), body])]);

const frame = fc.record({
  type: fc.constantFrom<DurableFrame['type']>('d', 'o', 'e', 'h', 'r', 'x'),
  body: fc.uint8Array({ maxLength: 200 }).map((bytes) => Buffer.from(bytes)),
});

describe("the reader of a remote command's framed output", () => {
  it("the reader of a remote command's framed output reads all frames, in pieces of any size and after any other text", async () => {
    const chatter = fc.constantFrom('', 'Welcome!\n', 'o 3\nabc');
    await fc.assert(
      fc.property(fc.array(frame), chatter, fc.array(fc.integer({ min: 1, max: 50 })), (frames, before, chunks) => {
        const bytes = Buffer.concat([Buffer.from(before), encode(frames)]);
        expect(cutUp(bytes, chunks).flatMap(createFrameReader())).toEqual(frames);
      }),
    );
  });

  it("the reader of a remote command's framed output returns a frame only when it is complete", () => {
    const bytes = encode([{ type: 'r', body: Buffer.from('succeeded') }]);
    for (let length = 0; length < bytes.length; length += 1) {
      expect(createFrameReader()(bytes.subarray(0, length))).toEqual([]);
    }
  });

  test.each(['hello\n', 'q 3\nabc', 'o -1\n', 'o 12345678901\n', 'o 1048577\n', 'o three\n', 'a line that never ends at all'])(
    "the reader of a remote command's framed output refuses %j, which has no valid frame header",
    (sent) => {
      expect(() => createFrameReader()(Buffer.from(FRAMES_BEGIN + sent))).toThrow(FrameError);
    },
  );

  it("the reader of a remote command's framed output gives up on a long output in which the start marker never appears", () => {
    const read = createFrameReader();
    expect(() => {
      for (let n = 0; n < 100; n += 1) {
        read(Buffer.alloc(1024, 'x'));
      }
    }).toThrow(FrameError);
  });
});
