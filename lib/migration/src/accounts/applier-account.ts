/**
 * The account under which the lead applies a source whose schemas are selected or renamed. It has
 * no access to the operator's schema: MySQL's filters let routines through, and do not rewrite
 * qualified names, so DROP DATABASE radondb would otherwise drop that schema.
 */
import { OPERATOR_SCHEMA, type SchemaSelection, selectionKey } from '@radondb/api/v1';
import type { WriteSession } from '@radondb/mysql/accounts';
import { quote, quoteAccount } from '@radondb/mysql/client';
import type { SourceAccount } from './account-sync.ts';

const NAME = { user: 'radondb_migration_applier', host: 'localhost' };
export const APPLIER = quoteAccount(NAME.user, NAME.host);

/**
 * It is imported with the copy's accounts. Clones therefore have it, and the cutover drops it like
 * any account that the source lacks. It also records the selection that the copy was made with.
 */
export function applierAccounts(selection: SchemaSelection | undefined): SourceAccount[] {
  if (selection === undefined) return [];
  const password = quote(`${crypto.randomUUID()}Aa`);
  const record = quote(JSON.stringify({ schemas: selectionKey(selection) }));
  const statements = [
    `DROP USER IF EXISTS ${APPLIER}`,
    `CREATE USER ${APPLIER} IDENTIFIED BY ${password} PASSWORD EXPIRE NEVER ACCOUNT LOCK ATTRIBUTE ${record}`,
    // MySQL checks the privileges for an account statement before it filters that statement.
    `GRANT ALL ON *.* TO ${APPLIER} WITH GRANT OPTION`,
    `REVOKE ALL ON ${OPERATOR_SCHEMA}.* FROM ${APPLIER}`,
  ];
  return [{ ...NAME, statements }];
}

/** The `selectionKey` of the server's copy. */
export async function readCopiedSelection(session: Pick<WriteSession, 'rows'>): Promise<string> {
  const [row] = await session.rows(
    `SELECT User_attributes->>'$.metadata.schemas' AS recorded FROM mysql.user
      WHERE User = ${quote(NAME.user)} AND Host = ${quote(NAME.host)}`,
  );
  return String(row?.['recorded'] ?? '');
}
