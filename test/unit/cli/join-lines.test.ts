import { expect, test } from 'vitest';
import { joinLines } from '../../../cli/program.ts';

test.each([
  ['lines of one sentence are joined', 'Starts a server\nand a worker.', 'Starts a server and a worker.'],
  ['a sentence that begins a line stays there', 'It starts.\nIt ends.', 'It starts.\nIt ends.'],
  [
    'a list keeps its lines',
    'One of:\n  first   here\n  second  there\nThe rest\nfollows.',
    'One of:\n  first   here\n  second  there\nThe rest follows.',
  ],
  ['an empty line stays', 'One\n\ntwo', 'One\n\ntwo'],
])('the CLI joins wrapped lines of its help texts: %s', (_what, text, expected) => {
  expect(joinLines(text)).toBe(expected);
});
