import { rm } from 'node:fs/promises';
import { isRecord } from '@radondb/api';
import { originalOf } from '../data-folder/identity.ts';
import type { DataFolderLayout } from '../data-folder/layout.ts';
import { readJson } from '../files/read-json.ts';
import { writeFileAtomic } from '../files/write-file-atomic.ts';

/**
 * How the command line reaches the local runtime. It is a Unix socket in the data folder if the
 * path fits the kernel's limit of 108 bytes. Otherwise it is a loopback port, with a token that
 * only the folder's owner can read.
 */
export type ControlAddress =
  | { readonly kind: 'socket'; readonly path: string }
  | { readonly kind: 'port'; readonly port: number; readonly token: string };

const LONGEST_SOCKET_PATH = 100;

export function mayUseSocket(layout: DataFolderLayout): boolean {
  return Buffer.byteLength(layout.controlSocket) <= LONGEST_SOCKET_PATH;
}

export async function writeControlAddress(
  layout: DataFolderLayout,
  address: ControlAddress,
): Promise<void> {
  await writeFileAtomic(layout.controlFile, `${JSON.stringify(address)}\n`, { mode: 0o600 });
}

/** @returns null if the address file is missing, invalid, or copied from another folder */
export async function readControlAddress(layout: DataFolderLayout): Promise<ControlAddress | null> {
  const value = await readJson(layout.controlFile).catch(() => null);
  if (!isRecord(value) || (await originalOf(layout.root)) !== null) return null;
  const { kind, path, port, token } = value;
  if (kind === 'socket' && typeof path === 'string') return { kind, path };
  if (kind === 'port' && typeof port === 'number' && typeof token === 'string') {
    return { kind, port, token };
  }
  return null;
}

export async function removeControlAddress(layout: DataFolderLayout): Promise<void> {
  await rm(layout.controlFile, { force: true });
  await rm(layout.controlSocket, { force: true });
}
