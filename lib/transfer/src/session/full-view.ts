/** Opens a session that sees every object, also after the application account has been restricted. */
import type { ByteConnection } from '@radondb/mysql/client';
import { printable } from '@radondb/mysql/sql';
import { messageOf } from '@radondb/runtime';
import { NotDoneError } from '@radondb/runtime/command';
import { Grants, type Scope } from './grants.ts';

export const READING = [
  'SELECT',
  'SHOW VIEW',
  'TRIGGER',
  'EVENT',
  'EXECUTE',
  'CREATE TEMPORARY TABLES',
];
export const WRITING = [
  ...READING,
  'INSERT',
  'CREATE',
  'DROP',
  'ALTER',
  'REFERENCES',
  'LOCK TABLES',
];
const ACCOUNT_LOCKED = /MySQL error 3118:/;

export interface ViewRequest {
  readonly openApplication: () => Promise<ByteConnection>;
  /** Resolves to a session of the internal account, or to what the user needs for one. */
  readonly openInternal: () => Promise<ByteConnection | string>;
  /** The internal account is preferred if the application lacks one of them in any schema. */
  readonly privileges: readonly string[];
  /** What the application must see if the internal account is not available. */
  readonly scopes: (session: ByteConnection) => Promise<readonly Scope[]>;
}

export interface FullView {
  readonly session: ByteConnection;
  readonly isInternal: boolean;
}

/** @throws NotDoneError */
export async function openFullView(request: ViewRequest): Promise<FullView> {
  const own = await request.openApplication().catch((error: unknown) => {
    if (!ACCOUNT_LOCKED.test(messageOf(error))) throw error;
    return null;
  });
  try {
    await own?.run("SET sql_mode = '', sql_quote_show_create = 1");
    const grants = new Grants((await own?.rows('SHOW GRANTS'))?.flat() ?? []);
    if (own !== null && request.privileges.every((it) => grants.has(it)))
      return { session: own, isInternal: false };
    const internal = await request.openInternal();
    if (typeof internal !== 'string') {
      await own?.end();
      return { session: internal, isInternal: true };
    }
    const advice = `Using the internal account instead requires ${internal}`;
    if (own === null) throw new NotDoneError(`The application account is locked. ${advice}`);
    const missing = new Set((await request.scopes(own)).flatMap((it) => grants.hiding(it)));
    if (missing.size === 0) return { session: own, isInternal: false };
    throw new NotDoneError(
      printable(
        `The application account cannot see every object, because it lacks ${[...missing].join(', ')}. ${advice}`,
      ),
    );
  } catch (error) {
    own?.close();
    throw error;
  }
}
