/** The part of pino's destination, a SonicBoom, that is used here. */
interface LogOutput {
  on(event: 'error' | 'drop', listener: () => void): unknown;
  write(text: string): unknown;
  flushSync: () => void;
}

/**
 * Drops log lines that cannot be written. By default, sonic-boom crashes the process when the disk
 * is full. On exit or after a fatal error, it retries forever and blocks the event loop.
 */
export function dropUnwritable<T extends LogOutput>(output: T): T {
  output.on('error', () => undefined);
  // Once its buffer is full, sonic-boom does not retry unless a write triggers that.
  output.on('drop', () => output.write(''));
  // Buffered lines are written asynchronously instead. process.exit() does not wait for them.
  output.flushSync = () => undefined;
  return output;
}
