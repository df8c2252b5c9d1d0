/** Views and stored programs run with the privileges of their definers, so those never change. */
import type { ByteConnection } from '@radondb/mysql/client';
import { printable, quoteName } from '@radondb/mysql/sql';
import { NotDoneError } from '@radondb/runtime/command';
import type { Definition } from '../dump/definitions.ts';
import { resetSession } from './live.ts';
import { programOf } from './rewrite.ts';

/** Resolves to a session that may name any definer, or to what the user must do to get one. */
export type OpenDefiner = () => Promise<ByteConnection | string>;

/**
 * Runs `work` in a session that can create the definitions. If there is no such session, the
 * application's own can still create those of which it is the definer.
 *
 * @throws NotDoneError
 */
export async function withDefiners(
  live: ByteConnection,
  open: OpenDefiner,
  definitions: readonly Definition[],
  work: (session: ByteConnection) => Promise<void>,
): Promise<void> {
  const session = await open();
  if (typeof session !== 'string') {
    await using definer = session;
    await resetSession(definer);
    return await work(definer);
  }
  const account = await live.value('SELECT CURRENT_USER()');
  const foreign = definitions.find((it) => programOf(it).definer !== account);
  if (foreign === undefined) return await work(live);
  throw new NotDoneError(
    printable(
      `The ${foreign.kind.toLowerCase()} ${quoteName(foreign.name)} has the definer ${programOf(foreign).definer}. Keeping it requires ${session}`,
    ),
  );
}
