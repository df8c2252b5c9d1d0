import { closeSync, openSync, readFileSync, readSync } from 'node:fs';

const BUFFER = Buffer.alloc(2_048);

/**
 * Returns a function that reads a small file of /proc, or returns null if it cannot. The last file
 * stays open, because opening it costs several times as much as reading it.
 */
export function procFileReader(): (path: string) => string | null {
  let open: { readonly path: string; readonly fd: number } | null = null;
  const close = (): void => {
    if (open !== null) closeSync(open.fd);
    open = null;
  };
  return (path) => {
    if (open?.path !== path) close();
    try {
      open ??= { path, fd: openSync(path, 'r') };
      return BUFFER.toString('latin1', 0, readSync(open.fd, BUFFER, 0, BUFFER.length, 0));
    } catch {
      close();
      return null;
    }
  };
}

/** Empty if it is unreadable. /proc and /sys never wait for the disk, whereas all libuv threads may. */
export function readOrEmpty(file: string): string {
  try {
    return readFileSync(file, 'utf8');
  } catch {
    return '';
  }
}
