/** A process that only writes to its log stays below this amount. */
const PROGRESS_BYTES = 4 * 1024 ** 2;

/** Calls `onStalled` after each period in which a byte counter has hardly changed. */
export function whenStalled(
  periodMs: number,
  readBytes: () => Promise<number>,
  onStalled: () => void,
): NodeJS.Timeout {
  let last = readBytes();
  const check = async (): Promise<void> => {
    const before = last;
    last = readBytes();
    if (Math.abs((await last) - (await before)) < PROGRESS_BYTES) onStalled();
  };
  return setInterval(() => void check(), periodMs);
}
