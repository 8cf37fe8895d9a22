import { OUTPUT_LIMIT } from './output-tail.ts';

/** A message from the script that runs a durable command on the Machine. */
export type DurableFrame = {
  /**
   * Frame type, as written by durable-script.ts. d: state of an earlier run of the command; o: stdout; e: stderr; h: heartbeat; r: exit
   * status; x: the Machine refused the command.
   */
  readonly type: (typeof TYPES)[number];
  readonly body: Buffer;
};

/** Marks the start of the first frame. Anything before it is output of the Machine's login scripts. */
export const FRAMES_BEGIN = 'slipway-frames-1\n';

const TYPES = ['d', 'o', 'e', 'h', 'r', 'x'] as const;
const HEADER = /^([a-z]) ([0-9]{1,9})$/;
const LONGEST_HEADER = 16;
/** Maximum length of a frame's body. durable-script.ts never sends more and skips output that would exceed it. */
const LONGEST_BODY = 16 * OUTPUT_LIMIT;
const LONGEST_PREAMBLE = 64 * 1024;

/** The Machine's output is not in the frame format of Slipway's script for durable commands, so another program answered. */
export class FrameError extends Error {
  override readonly name = 'FrameError';
}

/**
 * Returns a function that takes bytes in chunks of any size and returns the complete frames. A frame is a header line
 * "TYPE LENGTH" followed by LENGTH bytes. Throws FrameError for anything else.
 */
export function createFrameReader(): (chunk: Buffer) => readonly DurableFrame[] {
  let pending = Buffer.alloc(0);
  let begun = false;

  const takeFrame = (): DurableFrame | undefined => {
    const lineEnd = pending.indexOf('\n');
    if (lineEnd === -1 && pending.length <= LONGEST_HEADER) {
      return undefined;
    }
    const header = HEADER.exec(pending.toString('latin1', 0, lineEnd === -1 ? LONGEST_HEADER : lineEnd));
    const [, letter, length] = header ?? [];
    const type = TYPES.find((known) => known === letter);
    if (type === undefined) {
      throw new FrameError("the Machine's answer has an unexpected format");
    }
    if (Number(length) > LONGEST_BODY) {
      throw new FrameError(`the Machine's answer has a part of ${length} bytes; the limit is ${LONGEST_BODY}`);
    }
    const bodyEnd = lineEnd + 1 + Number(length);
    if (pending.length < bodyEnd) {
      return undefined;
    }
    const body = Buffer.from(pending.subarray(lineEnd + 1, bodyEnd));
    pending = pending.subarray(bodyEnd);
    return { type, body };
  };

  return (chunk) => {
    pending = Buffer.concat([pending, chunk]);
    if (!begun) {
      const start = pending.indexOf(FRAMES_BEGIN);
      if (start === -1) {
        if (pending.length > LONGEST_PREAMBLE) {
          throw new FrameError("the Machine sent more than 64 KiB of other text instead of the command's output");
        }
        return [];
      }
      begun = true;
      pending = pending.subarray(start + FRAMES_BEGIN.length);
    }
    const frames: DurableFrame[] = [];
    for (let frame = takeFrame(); frame !== undefined; frame = takeFrame()) {
      frames.push(frame);
    }
    return frames;
  };
}
