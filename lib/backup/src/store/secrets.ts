/** Reads the Secrets of a store, from their mounts or from the contents that a request carries. */
import { readFile } from 'node:fs/promises';
import { join } from 'node:path';
import type { StoreAccess } from '@radondb/api/backup';
import { codeOf } from '@radondb/runtime';
import { decodeText } from '@radondb/runtime/text';
import { StoreError } from './store.ts';

/** A key's value without the byte order mark and line ending that editors add; empty if absent. */
export type Secret = (key: string) => Promise<string>;

/** Null if the store is to use workload identity. @throws StoreError */
export function credentialsOf(
  settings: { readonly credentialsSecret?: unknown },
  access: StoreAccess,
): Secret | null {
  const secret = secretOf(access.credentials, access.credentialsDir);
  // Falling back to another identity would hide the mistake.
  if (settings.credentialsSecret !== undefined && secret === null) {
    throw new StoreError('STORE_CREDENTIALS', 'The credentialsSecret is not mounted in this pod');
  }
  return secret;
}

export function badKey(name: string, problem: string): StoreError {
  return new StoreError('STORE_CREDENTIALS', `The key ${name} of the credentialsSecret ${problem}`);
}

export function secretOf(
  contents: StoreAccess['credentials'],
  folder: string | undefined,
): Secret | null {
  if (contents !== undefined) return async (key) => contents[key]?.trim() ?? '';
  return folder === undefined ? null : (key) => readSecretKey(folder, key);
}

async function readSecretKey(folder: string, name: string): Promise<string> {
  try {
    return decodeText(await readFile(join(folder, name))).trim();
  } catch (cause) {
    if (codeOf(cause) === 'ENOENT') return '';
    const problem = `Cannot read ${join(folder, name)}: ${codeOf(cause)}`;
    throw new StoreError('STORE_MISCONFIGURED', problem, { cause });
  }
}
