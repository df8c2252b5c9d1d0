import { readFile } from 'node:fs/promises';
import type { Login } from '@radondb/api';
import { ByteConnection } from '@radondb/mysql/client';
import { NotDoneError } from '../exit-codes.ts';

/** @throws NotDoneError */
export async function connectToPrimary(
  login: Login,
  signal?: AbortSignal,
): Promise<ByteConnection> {
  const ca = login.caFile === null ? undefined : await readFile(login.caFile, 'utf8');
  const tls = { mode: ca === undefined ? 'Required' : 'VerifyCA', ca } as const;
  try {
    return await ByteConnection.open({ ...login, tls }, signal);
  } catch (error) {
    throw new NotDoneError(
      `Cannot connect to the primary at ${login.host}:${login.port}: ${(error as Error).message}. Check that the cluster is running and has a primary.`,
      { cause: error },
    );
  }
}
