/** Views and stored programs run with the privileges of their definers, so those never change. */
import { internalSecretName, recordOf } from '@radondb/api';
import type { Login } from '@radondb/box';
import { isForbidden, unless } from '@radondb/kube';
import { SECRETS } from '@radondb/kube/resources';
import { definerAccount } from '@radondb/mysql/accounts';
import type { ByteConnection } from '@radondb/mysql/client';
import { printable, quoteName } from '@radondb/mysql/sql';
import type { Definition } from '../../dump/definitions.ts';
import { NotDoneError } from '../../exit-codes.ts';
import { getIfExists } from '../../kube/agent.ts';
import type { KubeAccess } from '../../kube/connect.ts';
import { connectToPrimary } from '../../transfer/connection.ts';
import { resetSession } from './live.ts';
import { programOf } from './rewrite.ts';
import { isDenied } from './scratch.ts';

/** Resolves to a session that may name any definer, or to what the user must do to get one. */
export type OpenDefiner = () => Promise<ByteConnection | string>;

export function definerOpener(access: KubeAccess, cluster: string, login: Login): OpenDefiner {
  return async () => {
    const name = internalSecretName(cluster);
    const secret = await getIfExists(access, SECRETS, name).catch(unless(isForbidden));
    const encoded = recordOf(secret?.['data'])['agent'];
    if (typeof encoded !== 'string') return `permission to read the Secret ${name}`;
    const account = definerAccount(Buffer.from(encoded, 'base64').toString());
    return await connectToPrimary({ ...login, ...account }).catch((error: unknown) => {
      if (!isDenied(error)) throw error;
      return `a newer agent. Upgrade the operator, and run: ${access.command} restart ${cluster}${access.place}`;
    });
  };
}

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
    try {
      await resetSession(session);
      return await work(session);
    } finally {
      await session.end();
    }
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
