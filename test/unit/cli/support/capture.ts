import { onTestFinished, vi } from 'vitest';

/** Collects what is written to a stream, until `restore` is called or the test ends. */
export function capture(stream: NodeJS.WriteStream): { readonly text: () => string; readonly restore: () => void } {
  let written = '';
  const spy = vi.spyOn(stream, 'write').mockImplementation((chunk) => {
    written += String(chunk);
    return true;
  });
  const restore = (): void => spy.mockRestore();
  onTestFinished(restore);
  return { text: () => written, restore };
}
